"""The costliest requests of each route of the schema registry and the console."""

import base64
import functools
import http.client
import json
import re
import ssl
import urllib.parse
from collections.abc import Iterator

from bench.broker.costly import tenant
from bench.broker.costly.tenant import Case
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import http_port
from tests.support.schema_registry import basic

MAX_REGISTRY_BODY_BYTES, MAX_CONSOLE_BODY_BYTES = 4 << 20, 1 << 20
LARGE_VERSIONS = 20
QUERY = {"topic": tenant.TOPIC, "group": tenant.USER, "subject": "noisy-large", "limit": "500"}
SCAN = {**QUERY, "ranges": ",".join(f"{index}:0:400000" for index in range(tenant.PARTITIONS))}


def send(cluster: Cluster, url: str, method: str, path: str, body: bytes | None) -> str:
    context = ssl.create_default_context(cafile=tenant.authority(cluster))
    scheme, address, *_ = urllib.parse.urlsplit(url)
    connection = (http.client.HTTPSConnection(address, timeout=60, context=context) if scheme == "https"
                  else http.client.HTTPConnection(address, timeout=60))
    headers = {"Authorization": basic(tenant.USER, tenant.PASSWORD), "X-Requested-With": "moldau-console",
               "Content-Type": "application/json"}
    try:
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        if response.status == http.HTTPStatus.UNAUTHORIZED:
            raise ConnectionError("the user can't log in")
        return f"HTTP {response.status}, {len(response.read()):,} bytes"
    finally:
        connection.close()


def hostile_json(max_bytes: int) -> dict[str, bytes]:
    return {"many values": b"[" + b"0," * (max_bytes // 2 - 2) + b"0]", "deep nesting": b"[" * max_bytes,
            "many keys": json.dumps({f"{n:06}": 0 for n in range(max_bytes // 14)}).encode()}


def large_schema(version: int) -> dict[str, object]:
    fields = [{"name": f"f{n}", "type": "int", "default": 0} for n in range(version, version + 12_000)]
    return {"schema": json.dumps({"type": "record", "name": "R", "fields": fields}, separators=(",", ":"))}


@functools.cache
def schema_bodies() -> dict[str, bytes]:
    def of_json(schema: object) -> dict[str, object]:
        return {"schemaType": "JSON", "schema": json.dumps(schema)}
    messages = 'syntax="proto3";' + "".join(f"message M{n}{{M{n + 1} a=1;}}" for n in range(15_000))
    bodies = {
        "12,000 Avro fields": large_schema(LARGE_VERSIONS),
        "15,000 Protobuf messages": {"schemaType": "PROTOBUF", "schema": messages + "message M15000{}"},
        "40 Unicode patterns": of_json({"allOf": [{"pattern": rf"^{n}\p{{L}}{{1,255}}$"} for n in range(40)]}),
        "200 long patterns": of_json({"allOf": [{"pattern": str(n) + "a{0,1000}" * 450} for n in range(200)]}),
        "10,000 alternatives": of_json({"oneOf": [{"required": [f"p{n}"]} for n in range(10_000)]}),
        "large metadata": {"schema": '"int"', "metadata": {"properties": {f"k{n}": "v" for n in range(50_000)}}}}
    return {name: json.dumps(body).encode() for name, body in bodies.items()} | hostile_json(MAX_REGISTRY_BODY_BYTES)


def registry_routes() -> list[tuple[str, str]]:
    """From the router's own table, so that none is missed. Those that delete come last."""
    rows = re.findall(r'^ +\{(get|post|put|del), +"([^"]+)"',
                      (ROOT / "services/registry/api/api.cc").read_text("utf-8"), re.M)
    return sorted(((method.replace("del", "delete").upper(), path) for method, path in rows),
                  key=lambda row: row[0] == "DELETE")


def registry_cases(cluster: Cluster) -> Iterator[Case]:
    to_registry = functools.partial(send, cluster, cluster.broker()["schema_registry"])

    def case(method: str, route: str, shape: str, path: str, body: bytes | None) -> Case:
        return Case(f"{method} {route}", shape, functools.partial(to_registry, method, path, body))
    yield case("PUT", "/config/{scope}", "transitive", "/config/noisy-large", b'{"compatibility":"FULL_TRANSITIVE"}')
    for version in range(LARGE_VERSIONS):
        yield case("POST", "/subjects/{subject}/versions", f"version {version + 1}", "/subjects/noisy-large/versions",
                   json.dumps(large_schema(version)).encode())
    for method, route in registry_routes():
        path = route.format(subject="noisy-large", scope="noisy-large", item="3") + "?format=resolved&normalize=true"
        for shape, body in schema_bodies().items() if method in ("POST", "PUT") else [("large schemas", None)]:
            yield case(method, route, shape, path, body)


def console_requests(route: str, is_post: bool) -> Iterator[tuple[str, str, bytes | None]]:
    """The description, query and body of each."""
    if route == "messages":
        for offset in tenant.BATCH_OFFSETS:
            yield f"from offset {offset}", f"topic={tenant.TOPIC}&partition=0&offset={offset}&limit=500", None
    elif route == "scan":
        yield "a pattern", urllib.parse.urlencode({**SCAN, "search": "/(a|b)*a(a|b){900}/"}), None
    elif not is_post:
        yield "plain", urllib.parse.urlencode(QUERY), None
    else:
        valid = {**QUERY, "partition": 0, "offset": 0, "to_topic": tenant.TOPIC,
                 "value": base64.b64encode(bytes(100_000)).decode(), "headers": [{"key": "k"}] * 50_000}
        for shape, body in {"valid": json.dumps(valid).encode(), **hostile_json(MAX_CONSOLE_BODY_BYTES)}.items():
            yield shape, "", body


def console_cases(cluster: Cluster) -> Iterator[Case]:
    to_console = functools.partial(send, cluster, f"http://localhost:{http_port(cluster.port)}")
    table = (ROOT / "broker/console/console.cc").read_text(encoding="utf-8")
    for route, rest in re.findall(r'^ +\{"([a-z-]+)", Route::(.*)', table, re.M):
        method = "POST" if "Method::post" in rest else "GET"
        for shape, query, body in console_requests(route, method == "POST"):
            path = f"/console/api/{route}"
            yield Case(f"{method} {path}", shape, functools.partial(to_console, method, f"{path}?{query}", body))
