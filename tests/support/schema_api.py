"""Calls the schema registry of a local cluster."""

import base64
import http.client
import json
import pathlib
import ssl
import urllib.parse
from typing import Any

from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS


def basic(user: str, password: str) -> str:
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


def fixed(size: int) -> dict[str, str]:
    """The body that registers an Avro schema, a different one for each size."""
    return {"schema": json.dumps({"type": "fixed", "name": "F", "size": size})}


class SchemaApi:
    """One keep-alive connection to one broker. Each call returns the status and the parsed body."""

    def __init__(self, cluster: Cluster, broker: int = 0, authorization: str | None = None,
                 certificate: pathlib.Path | None = None) -> None:
        url = urllib.parse.urlsplit(cluster.broker(broker)["schema_registry"])
        self.headers = {"Authorization": authorization} if authorization else {}
        self.connection = http.client.HTTPConnection(url.netloc, timeout=TIMEOUT_SECONDS)
        if url.scheme == "https":
            context = ssl.create_default_context(cafile=cluster.folder / "ca.pem")
            if certificate:
                context.load_cert_chain(certificate)
            self.connection = http.client.HTTPSConnection(url.netloc, timeout=TIMEOUT_SECONDS, context=context)

    def __del__(self) -> None:
        self.connection.close()

    def __call__(self, method: str, path: str, body: Any = None, **headers: str) -> tuple[int, Any]:
        self.connection.request(method, path, body if body is None else json.dumps(body), {**self.headers, **headers})
        response = self.connection.getresponse()
        return response.status, json.loads(response.read())

    def register(self, subject: str, size: int) -> int:
        status, body = self("POST", f"/subjects/{subject}/versions", fixed(size))
        assert status == 200, body
        return body["id"]
