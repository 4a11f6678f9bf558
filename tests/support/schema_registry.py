"""A client of the schema registry's REST API, and the frame that serializers put before their data."""

import base64
import http.client
import json
import pathlib
import ssl
import struct
import urllib.parse
from typing import Any

from tests.harness.local import Cluster
from tests.harness.nodes import Nodes
from tests.harness.waiting import TIMEOUT_SECONDS
from tests.support import calls, wire
from tests.support.login import Login

TOPIC = "_schemas"


class RegistryError(RuntimeError):
    def __init__(self, status: int, body: dict[str, Any]) -> None:
        super().__init__(f"HTTP {status}: {body}")
        self.status, self.code, self.message = status, body["error_code"], body["message"]


class Registry:
    """Keeps one connection, so each thread needs its own. A broken connection is an OSError."""

    def __init__(self, url: str, authorization: str | None = None, tls: ssl.SSLContext | None = None) -> None:
        address = urllib.parse.urlsplit(url).netloc
        self.headers = {"Authorization": authorization} if authorization else {}
        self.connection = (http.client.HTTPSConnection(address, timeout=TIMEOUT_SECONDS, context=tls) if tls
                           else http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS))

    def __del__(self) -> None:
        self.connection.close()

    def __call__(self, method: str, path: str, body: object = None, **headers: str) -> tuple[int, Any]:
        """Returns the status and the parsed body."""
        try:
            self.send(method, path, body, **headers)
            return self.receive()
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            raise ConnectionError(f"{method} {path}: {error!r}") from error

    def send(self, method: str, path: str, body: object = None, **headers: str) -> None:
        self.connection.request(method, path, None if body is None else json.dumps(body).encode(),
                                self.headers | headers)

    def receive(self) -> tuple[int, Any]:
        response = self.connection.getresponse()
        return response.status, json.loads(response.read())

    def call(self, method: str, path: str, body: object = None) -> Any:
        """Returns the parsed body, or raises a RegistryError."""
        status, result = self(method, path, body)
        if status != http.HTTPStatus.OK:
            raise RegistryError(status, result)
        return result

    def register(self, subject: str, schema: str | int, schema_type: str = "AVRO") -> int:
        """Returns the id. A number stands for fixed(number)."""
        body = fixed(schema) if isinstance(schema, int) else {"schema": schema, "schemaType": schema_type}
        return int(self.call("POST", f"/subjects/{urllib.parse.quote(subject, safe='')}/versions", body)["id"])

    def all_versions(self) -> list[Any]:
        """The rows of all pages of /schemas."""
        rows: list[Any] = []
        while page := self.call("GET", f"/schemas?offset={len(rows)}"):
            rows += page
        return rows


class SchemaApi(Registry):
    """The registry at one broker of a local cluster."""

    def __init__(self, cluster: Cluster, broker: int = 0, authorization: str | None = None,
                 certificate: pathlib.Path | None = None) -> None:
        url = cluster.broker(broker)["schema_registry"]
        tls = ssl.create_default_context(cafile=cluster.folder / "ca.pem") if url.startswith("https:") else None
        if tls and certificate:
            tls.load_cert_chain(certificate)
        super().__init__(url, authorization, tls)


def basic(user: str, password: str) -> str:
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


def registry_of(cluster: Cluster, broker: int = 0) -> SchemaApi:
    """Logs in to a secured cluster as its administrator."""
    login = Login(cluster.folder / "client.properties") if cluster.secure else None
    return SchemaApi(cluster, broker, basic(login.user, login.password) if login else None)


def add_listeners(nodes: Nodes) -> dict[int, str]:
    """Gives each node a registry, on the ports that follow the nodes' Kafka ports. Returns the URLs."""
    addresses = {node: f"{nodes.host(node)}:{nodes.port(node) + len(nodes.ids)}" for node in nodes.ids}
    for node, address in addresses.items():
        nodes.add_properties(node, f"schema.registry.listener={address}\n")
    return {node: f"http://{address}" for node, address in addresses.items()}


def leader_of_schemas(kafka_port: int) -> int:
    """-1 if it has none. Waits until this broker knows the topic, which another one may have just created."""
    with wire.Connection(kafka_port) as connection:
        calls.wait_for_metadata(connection, TOPIC)
        return int(calls.leaders(connection, TOPIC)[0])


def fixed(size: int) -> dict[str, str]:
    """The body that registers an Avro schema, a different one for each size."""
    return {"schema": json.dumps({"type": "fixed", "name": "F", "size": size})}


def avro_record(name: str, *fields: str) -> str:
    """In the registry's canonical form. The fields are strings with a default, so any two are compatible."""
    return json.dumps({"type": "record", "name": name,
                       "fields": [{"name": field, "type": "string", "default": ""} for field in fields]},
                      separators=(",", ":"))


def framed(schema_id: int, payload: bytes) -> bytes:
    return struct.pack(">bi", 0, schema_id) + payload
