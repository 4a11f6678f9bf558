"""moldau schema, and the schema options of produce and consume."""

import base64
import http.server
import json
import pathlib
import threading
from collections.abc import Iterator
from typing import Any

import pytest

from tests.harness.command import ERROR, OK, UNMET, USAGE, moldau
from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.support.schema_registry import avro_record, framed, registry_of

SETTINGS = ["group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1"]
ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}
CUSTOMER_PROTO = 'syntax = "proto3";\nmessage Customer { string name = 1; }\n'
ORDER_PROTO = ('syntax = "proto3";\nimport "customer.proto";\n'
               "message First { int32 n = 1; }\n// Comments are not stored.\nmessage Order { Customer by = 1; }\n")


def order_with(*fields: dict[str, Any]) -> str:
    return json.dumps({**ORDER, "fields": [*ORDER["fields"], *fields]})


def register(cluster: Cluster, subject: str, text: str, *options: str) -> Any:
    return cluster("schema", "register", subject, "-", "-o", "json", *options, stdin=text).json


def raw_values(cluster: Cluster, topic: str) -> list[bytes]:
    return [base64.b64decode(line["value_base64"]) if "value_base64" in line else line["value"].encode()
            for line in cluster("consume", topic, "-e", "-o", "json").json_lines]


def test_the_life_of_a_subject(broker: Cluster, tmp_path: pathlib.Path) -> None:
    subject, file = "shop/orders 100%", tmp_path / "order.avsc"
    file.write_bytes(json.dumps(ORDER, indent=2).replace("\n", "\r\n").encode("utf-16"))
    assert "has no versions" in broker("schema", "check", subject, file).err
    assert broker("schema", "register", subject, file).out.startswith(f"registered {subject} version 1 with id ")
    first = register(broker, subject, order_with())
    assert (first["version"], first["created"]) == (1, False)

    file.write_text(order_with({"name": "note", "type": "string"}), encoding="utf-8-sig")
    for verb in ("check", "register"):
        refused = broker("schema", verb, subject, file, code=UNMET)
        assert "Order.note" in refused.err and "default" in refused.err
    assert broker("schema", "check", subject, file, "-o", "json", code=UNMET).json["compatible"] is False
    file.write_text(order_with({"name": "note", "type": "string", "default": ""}), encoding="utf-8")
    added = '+    {"name": "note", "type": "string", "default": ""}'
    assert added in broker("schema", "diff", subject, "--file", file).out.splitlines()
    assert broker("schema", "check", subject, file).err == ""
    second = broker("schema", "register", subject, file, "-o", "json").json
    assert [line for line in broker("schema", "diff", subject, "-o", "json").json["lines"] if line[0] != " "] == [added]
    assert broker("schema", "list", "--prefix", "shop/", "-o", "json").json == [
        {"subject": subject, "type": "AVRO", "version": 2, "id": second["id"], "deleted": False}]
    assert json.loads(broker("schema", "show", subject, "--version", 1, "--raw").out) == ORDER
    assert broker("schema", "show", "--id", first["id"], "-o", "json").json["used_by"] == [
        {"subject": subject, "version": 1}]
    assert moldau("__complete", "schema", "show", "-b", broker.address(), "shop").out == f"words\n{subject}\t\n"

    assert "--yes" in broker("schema", "delete", subject, code=USAGE).err
    assert broker("schema", "delete", subject, "--version", "latest", "--yes", "-o", "json").json["deleted"] == [2]
    shown = broker("schema", "show", subject, "--deleted", "-o", "json").json
    assert (shown["versions"], shown["version"], shown["deleted"]) == ([1, 2], 2, True)
    broker("schema", "delete", subject, "--yes")
    assert broker("schema", "list", "--prefix", "shop/", "--deleted", "-o", "json").json[0]["deleted"]
    broker("schema", "show", "--id", second["id"])
    assert broker("schema", "delete", subject, "--permanent", "--yes", "-o", "json").json["deleted"] == [1, 2]
    broker("schema", "show", "--id", second["id"], code=ERROR)
    assert "moldau schema list" in broker("schema", "show", subject, code=ERROR).err


def test_levels_and_modes(broker: Cluster) -> None:
    def config(*options: str) -> tuple[Any, ...]:
        return tuple(broker("schema", "config", "locked", "-o", "json", *options).json.values())[1:]

    register(broker, "locked", order_with())
    assert config() == ("BACKWARD", True, "READWRITE", True, "STRICT", True)
    assert config("--compatibility", "NONE", "--mode", "readonly")[:4] == ("NONE", False, "READONLY", False)
    assert "moldau schema config" in broker("schema", "register", "locked", "-", stdin='"int"', code=ERROR).err
    assert config("--compatibility", "default", "--mode", "default")[:4] == ("BACKWARD", True, "READWRITE", True)
    assert config("--policy", "lenient") == ("BACKWARD", True, "READWRITE", True, "LENIENT", False)
    broker("schema", "config", "", "--compatibility", "none", code=USAGE)


def test_a_pattern_that_cannot_run_gets_a_warning(broker: Cluster) -> None:
    text = '{"type": "string", "pattern": "^(?=.*[0-9])"}'
    for verb in ("check", "register"):
        result = broker("schema", verb, "passwords-value", "-", "--type", "json", "-o", "json", stdin=text)
        assert "warning: RE2 can't run the pattern" in result.err


def test_a_format_gets_a_warning(broker: Cluster) -> None:
    text = '{"properties": {"at": {"type": "string", "format": "date-time"}}}'
    for verb in ("check", "register"):
        result = broker("schema", verb, "times-value", "-", "--type", "json", stdin=text)
        assert 'warning: #/properties/at: "format" is not checked' in result.err


def test_avro_keys_and_values(broker: Cluster) -> None:
    broker("topic", "create", "avro", "avro-copy", "-p", 1)
    value_id = register(broker, "avro-value", order_with())["id"]
    key_id = register(broker, "avro-key", '"string"')["id"]
    large = 2**62 + 1
    broker("produce", "avro", "-K", "|", "-Z", "--value-schema", "latest", "--key-schema", "1",
           stdin=f'"ann"|{{"id": 1}}\n"bob"|{{"id": {large}}}\n"ann"|\n')
    assert broker("consume", "avro", "-n", 1).out.encode() == framed(value_id, b"\2") + b"\n"
    decoded = broker("consume", "avro", "-e", "--decode", "all", "-o", "json")
    assert [(m["key"], m["key_schema_id"], m["value"], m.get("value_schema_id")) for m in decoded.json_lines] == [
        ("ann", key_id, {"id": 1}, value_id), ("bob", key_id, {"id": large}, value_id), ("ann", key_id, None, None)]
    assert broker.consume("avro", "--decode", "value", "--grep", '"id":1}') == ['{"id":1}']

    broker("produce", "avro-copy", "--input", "json", stdin=decoded.out)
    original, copy = (broker("consume", topic, "-e", "-o", "json").out for topic in ("avro", "avro-copy"))
    assert copy.replace("avro-copy", "avro") == original
    refused = broker("produce", "avro", "--value-schema", "latest", stdin='{"id": 3}\n{"id": "x"}\n', code=ERROR)
    assert "line 2: can't encode the value" in refused.err and "produced 1 message" in refused.out


def test_avro_logical_types(broker: Cluster) -> None:
    broker("topic", "create", "pay", "-p", 1)
    broker("topic", "alter", "pay", "--set", "value.schema.validation.strict=true")
    money = {"type": "bytes", "logicalType": "decimal", "precision": 20, "scale": 2}
    misplaced = order_with({"name": "sum", **money})
    assert "move it into the field's type" in broker("schema", "check", "pay-value", "-", stdin=misplaced).err
    schema_id = register(broker, "pay-value", order_with({"name": "sum", "type": money}))["id"]
    lines = ['{"id":1,"sum":12.50}', '{"id":2,"sum":123456789012345678.90}']
    broker("produce", "pay", "--value-schema", "latest", stdin="\n".join(lines))
    assert raw_values(broker, "pay")[0] == framed(schema_id, b"\2\4\4\xe2")
    decoded = broker("consume", "pay", "-e", "--decode", "value", "-o", "json")
    broker("produce", "pay", "--input", "json", stdin=decoded.out)
    assert broker.consume("pay", "--decode", "value") == lines * 2

    too_large = base64.b64encode(framed(schema_id, b"\2\x14" + b"\1" * 10)).decode()
    for value, cause in ((f'"value": {{"id": 1, "id": 2}}, "value_schema_id": {schema_id}', '"id" twice'),
                         (f'"value_base64": "{too_large}"', "schema validation")):
        assert cause in broker("produce", "pay", "--input", "json", stdin=f"{{{value}}}", code=ERROR).err


def test_protobuf_with_a_reference_and_json_schema(broker: Cluster) -> None:
    broker("topic", "create", "mixed", "mixed-copy", "-p", 1)
    register(broker, "customer", CUSTOMER_PROTO)
    assert "--reference" in broker("schema", "check", "orders-proto", "-", stdin=ORDER_PROTO, code=ERROR).err
    proto_id = register(broker, "orders-proto", ORDER_PROTO, "--reference", "customer.proto=customer")["id"]
    assert "are the same" in broker("schema", "diff", "orders-proto", "--file", "-", stdin=ORDER_PROTO).out
    json_id = register(broker, "mixed-value", '{"type": "object", "required": ["n"]}')["id"]
    broker("produce", "mixed", "--value-schema", "latest", "--value-subject", "orders-proto",
           "--value-message", "Order", stdin='{"by": {"name": "ann"}}\n')
    broker("produce", "mixed", "--value-schema", f"id:{json_id}", "--input", "json",
           stdin='{"value": {"n":1}}\n{"value": "{\\"n\\":2}"}\n{"value": {}}\n', code=ERROR)
    expected = [framed(proto_id, b"\2\2\n\5\n\3ann"), framed(json_id, b'{"n":1}'), framed(json_id, b'{"n":2}')]
    assert raw_values(broker, "mixed") == expected
    decoded = broker("consume", "mixed", "-e", "--decode", "value", "-o", "json")
    assert [line["value"] for line in decoded.json_lines] == [{"by": {"name": "ann"}}, {"n": 1}, {"n": 2}]
    broker("produce", "mixed-copy", "--input", "json", stdin=decoded.out)
    assert raw_values(broker, "mixed-copy") == expected


def test_messages_that_cannot_be_decoded(broker: Cluster) -> None:
    broker("topic", "create", "odd", "-p", 1)
    schema_id = register(broker, "odd-value", order_with())["id"]
    values = [b"plain", framed(schema_id, b"\2"), framed(99999, b""), framed(schema_id, b"")]
    broker("produce", "odd", "--input", "json",
           stdin="".join(json.dumps({"value_base64": base64.b64encode(value).decode()}) + "\n" for value in values))
    result = broker("consume", "odd", "-e", "--decode", "value", "-o", "json", code=ERROR)
    assert [line.get("value_schema_id") for line in result.json_lines] == [None, schema_id, None, None]
    assert "offset 2 of odd-0 with schema 99999" in result.err and "2 messages could not be decoded" in result.err

    # A group does not pass a message whose schema it could not fetch.
    result = broker("consume", "odd", "-e", "--decode", "value", "-g", "readers",
                    "--registry", f"http://localhost:{free_port()}", code=ERROR)
    assert result.out == "plain\n" and "can't reach the schema registry" in result.err
    assert broker("group", "list", "-o", "json").json[0]["lag"] == len(values) - 1


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", secure=True)
    cluster.start()
    yield cluster
    cluster.close()


def test_a_user_needs_no_right_on_the_cluster(secured: Cluster) -> None:
    for subject in ("public", "private"):
        register(secured, subject, avro_record(subject))
    secured("user", "create", "ann", stdin="a secret\n")
    secured("acl", "allow", "ann", "--operation", "read", "--subject", "public")
    ann = {"MOLDAU_SASL_USERNAME": "ann", "MOLDAU_SASL_PASSWORD": "a secret"}
    assert [row["subject"] for row in secured("schema", "list", "-o", "json", env=ann).json] == ["public"]
    assert "READ on subject private" in secured("schema", "diff", "private", env=ann, code=ERROR).err
    url = secured.broker()["schema_registry"]
    assert "ssl.ca.location" in moldau("schema", "list", "--registry", url).err
    trusting = {"MOLDAU_SSL_CA_LOCATION": str(secured.folder / "ca.pem")}
    assert "can't log in" in moldau("schema", "list", "--registry", url, env=trusting).err


class OldRegistry(http.server.BaseHTTPRequestHandler):
    """Has neither contexts, modes, paging nor maxId, and records the credentials that it gets."""

    protocol_version = "HTTP/1.1"
    wbufsize = -1
    credentials: list[str | None]
    ROUTES = (("/subjects", ["legacy"]), ("/subjects/legacy/versions", [3]),
              ("/config", {"compatibilityLevel": "FULL"}),
              ("/subjects/legacy/versions/3", {"subject": "legacy", "version": 3, "id": 4000, "schema": '"bytes"'}))

    def do_GET(self) -> None:
        self.credentials.append(self.headers["Authorization"])
        found = dict(self.ROUTES).get(self.path.partition("?")[0])
        body = json.dumps(found or {"error_code": 404, "message": "Not Found"}).encode()
        self.send_response(200 if found else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def old_registry() -> Iterator[str]:
    OldRegistry.credentials = []
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), OldRegistry) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def test_the_clusters_password_goes_to_no_other_registry(secured: Cluster, old_registry: str,
                                                         tmp_path: pathlib.Path) -> None:
    secured("schema", "import", old_registry, "--dry-run")
    secured("schema", "list", "--registry", old_registry)  # without TLS
    home = {"XDG_CONFIG_HOME": str(tmp_path)}
    assert moldau("profile", "create", "prod", "--use", "-b", secured.address(), *secured.login, env=home).code == OK
    assert moldau("schema", "list", env=home).code == OK
    assert "--profile none" in moldau("schema", "list", "--registry", old_registry, env=home).err
    assert set(OldRegistry.credentials) == {None}

    (tmp_path / "old.properties").write_text("basic.auth.user.info=bob:b\n", encoding="utf-8")
    secured("schema", "import", old_registry, "--dry-run", "--source-config", tmp_path / "old.properties")
    assert OldRegistry.credentials[-1] == "Basic " + base64.b64encode(b"bob:b").decode()


def test_the_global_scope_is_set_and_imported(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    def level(of: Cluster, *scope: str) -> str:
        return str(of("schema", "config", *scope, "-o", "json").json["compatibility"])

    cluster.start()
    cluster("schema", "config", ":.__GLOBAL:", "--compatibility", "full")
    assert ":.__GLOBAL:" in cluster("schema", "config", "--compatibility", "backward").err
    target = Cluster(tmp_path / "target")
    try:
        target.start()
        assert target("schema", "import", cluster.broker()["schema_registry"], "-o", "json").json["verified"]
        assert (level(target), level(target, ":.eu:orders")) == ("BACKWARD", "FULL")
    finally:
        target.close()


def test_import(secured: Cluster, old_registry: str, tmp_path: pathlib.Path) -> None:
    register(secured, "customer", CUSTOMER_PROTO)
    register(secured, "a-order", ORDER_PROTO, "--reference", "customer.proto=customer:1")
    for fields in ([], ["a"], ["a", "b"]):
        register(secured, ":.eu:orders", avro_record("Order", *fields))
    secured("schema", "delete", ":.eu:orders", "--version", 1, "--yes")
    secured("schema", "delete", ":.eu:orders", "--version", 3, "--permanent", "--yes")
    secured("schema", "config", "customer", "--compatibility", "full", "--mode", "readonly")
    source = ["schema", "import", secured.broker()["schema_registry"], "--source-config", secured.login[1]]
    target = Cluster(tmp_path / "target")
    try:
        target.start()
        assert "would copy a-order version 1 with id" in target(*source, "--dry-run").out
        assert target("schema", "list", "-o", "json").json == []
        assert target(*source, "-o", "json").json["verified"]
        for path in ("/schemas?subjectPrefix=:*:&deleted=true", "/config/customer", "/mode/customer", "/mode"):
            found, expected = (registry_of(cluster).call("GET", path) for cluster in (target, secured))
            assert found == expected, path
        assert target(*source, "-o", "json").json["steps"] == []
        assert register(target, ":.eu:new", '"int"')["id"] == 4  # not that of the permanently deleted version

        assert "--yes" in target("schema", "import", old_registry, code=USAGE).err
        imported = target("schema", "import", old_registry, "--yes")
        assert imported.out == "copied 1 version; verified 1 version of 1 subject\n"
        assert target("schema", "show", "legacy").out.startswith("legacy version 3  id 4000  AVRO\n")
        assert target("schema", "config", "-o", "json").json["compatibility"] == "FULL"

        register(secured, ":.eu:late", '"long"')
        assert "its id 4 belongs to another schema" in target(*source, "--yes", code=UNMET).err
        target(*source, "--yes", "--exclude", ":.eu:late")
    finally:
        target.close()
