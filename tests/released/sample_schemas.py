"""The schema registry in a sample: all three formats, a reference, a context, settings and both kinds of deletion."""

import json

from tests.harness.waiting import wait_until
from tests.support.schema_registry import SchemaApi, avro_record, basic

USER, PASSWORD = "registrar", "the-password-of-registrar"
PATHS = ("/schemas", "/subjects?deleted=true", "/subjects/order/versions?deleted=true", "/subjects/order/versions",
         "/subjects/:.north:order/versions/1", "/subjects/address/versions/1/referencedby", "/contexts", "/config",
         "/config/order", "/mode/address")


def registry_of(cluster):
    return SchemaApi(cluster, authorization=basic(USER, PASSWORD))


def listed(cluster):
    registry = registry_of(cluster)
    return {path: registry.call("GET", path) for path in PATHS}


def write(cluster):
    cluster("user", "create", USER, stdin=PASSWORD + "\n")
    for resource in (["--subject", "*"], ["--cluster"]):
        cluster("acl", "allow", USER, "--operation", "all", *resource)
    registry = registry_of(cluster)
    wait_until(lambda: registry("PUT", "/config", {"compatibility": "FORWARD"})[0] == 200, "the ACLs apply")
    registry.register("order", avro_record("Order", "item"))
    registry.register("order", avro_record("Order", "item", "note"))
    registry.register(":.north:order", avro_record("Order", "region"))
    registry.register("payment", json.dumps({"type": "object", "properties": {"cents": {"type": "integer"}}}), "JSON")
    registry.register("address", 'syntax = "proto3"; message Address { string city = 1; }', "PROTOBUF")
    registry.call("POST", "/subjects/customer/versions", {
        "schemaType": "PROTOBUF", "references": [{"name": "address.proto", "subject": "address", "version": 1}],
        "schema": 'syntax = "proto3"; import "address.proto"; message Customer { Address home = 1; }'})
    registry.call("PUT", "/config/order", {"compatibility": "FULL"})
    registry.call("PUT", "/mode/address", {"mode": "READONLY"})
    registry.call("DELETE", "/subjects/order/versions/1")
    highest_id = registry.register("erased", 1)
    registry.call("DELETE", "/subjects/erased")
    registry.call("DELETE", "/subjects/erased?permanent=true")
    return {"listed": listed(cluster), "highest_id": highest_id}


def check_ids(cluster, written):
    """A stored schema keeps its id, and the id of an erased one is not used again."""
    registry = registry_of(cluster)
    order, = (row for row in written["listed"]["/schemas"] if row["subject"] == "order")
    assert registry.register("order", order["schema"]) == order["id"]
    assert registry.register("new", 2) > written["highest_id"]
