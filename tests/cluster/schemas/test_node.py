"""The schema registry as a part of the broker: its port, its topic, and what happens when brokers fail."""

import concurrent.futures
import http.client
import json
import socket
from collections.abc import Iterator
from typing import Any

import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.command import ERROR
from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls, web
from tests.support.batches import batch
from tests.support.cluster_state import ALL, others
from tests.support.schema_registry import SchemaApi, fixed, leader_of_schemas

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect
TOPIC = "_schemas"
INVALID_TOPIC = 17
STALE = "moldau_schema_registry_stale_responses_total"


@pytest.fixture(scope="module")
def trio(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("trio") / "cluster", brokers=3)
    cluster.start()
    assert SchemaApi(cluster)("GET", "/subjects") == (200, [])
    with cluster.connect() as connection:
        assert calls.metadata(connection, TOPIC, create=True) != [0], "only a change creates the topic"
    assert SchemaApi(cluster, 1).register("first", 1) == 1
    yield cluster
    cluster.close()


def leader_of(cluster: Cluster, to: int = 0) -> int:
    return leader_of_schemas(cluster.port + to)


def wait_for_new_leader(cluster: Cluster, old: int, to: int) -> None:
    wait_until(lambda: leader_of(cluster, to) not in (old, -1), "another broker leads")


def test_a_change_is_visible_at_every_broker_at_once(trio: Cluster) -> None:
    apis = [SchemaApi(trio, broker) for broker in ALL]
    for n in range(15):
        schema_id = apis[n % 3].register(f"a/{n}", 100 + n)
        assert apis[(n + 1) % 3]("GET", f"/schemas/ids/{schema_id}")[0] == 200
        assert apis[(n + 2) % 3]("DELETE", f"/subjects/a%2F{n}") == (200, [1])
        assert apis[n % 3]("GET", f"/subjects/a%2F{n}/versions")[0] == 404


def test_concurrent_registrations_at_all_brokers(trio: Cluster) -> None:
    def register(client: int) -> list[tuple[int, int]]:
        api = SchemaApi(trio, client % 3)
        return [(api.register(f"own-{client}-{n}", 1000 + client * 10 + n), api.register(f"shared-{n}", 2000 + n))
                for n in range(10)]

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        results = list(pool.map(register, range(6)))
    assert len({own for result in results for own, _ in result}) == 60
    assert len({tuple(shared for _, shared in result) for result in results}) == 1
    assert SchemaApi(trio)("GET", "/subjects/shared-0/versions") == (200, [1])


def test_clients_can_only_read_its_topic(trio: Cluster, moldau_pb: Any, connect: Any) -> None:
    with trio.connect(leader_of(trio)) as connection:
        assert calls.produce(connection, TOPIC, batch(b"forged"))[0] == INVALID_TOPIC
        assert sorted(calls.in_sync(connection, TOPIC)[0]) == ALL
    for broker in ALL:
        forged = test_grpc.record(moldau_pb, TOPIC, b"forged", partition=0)
        assert connect(trio, broker).Produce(forged, timeout=TIMEOUT_SECONDS).error_code == INVALID_TOPIC
    assert "internal topics" in trio.run("topic", "delete", TOPIC).err
    assert "can't be changed" in trio.run("topic", "alter", TOPIC, "-c", "cleanup.policy=delete").err
    assert "only brokers" in trio.run("topic", "create", "mine", "-c", "schema.registry.store=true").err
    assert "has schemas" in trio("cluster", "features", "downgrade", "-f", "metadata.version=10", code=ERROR).err
    assert json.loads(trio.consume(TOPIC)[0])["subject"] == "first"


def test_the_forms_of_requests(trio: Cluster) -> None:
    api = SchemaApi(trio)
    text = json.dumps(fixed(1)).encode()
    api.connection.request("POST", "/subjects/first", iter([text[:9], text[9:]]))
    assert json.loads(api.connection.getresponse().read())["id"] == 1, "a chunked body"
    assert api("PUT", "/config", {"compatibility": "NONE"}, Origin="http://elsewhere.example")[0] == 403
    assert api("GET", "/config") == (200, {"compatibilityLevel": "BACKWARD"})
    status, body = api("POST", "/subjects/large/versions", None, **{"Content-Length": str(5 << 20)})
    assert (status, body["error_code"]) == (413, 41301)


def test_hundreds_of_connections_stay_open(trio: Cluster) -> None:
    first = SchemaApi(trio).connection
    connections = [http.client.HTTPConnection(first.host, first.port, timeout=TIMEOUT_SECONDS) for _ in range(200)]
    for _ in range(2):
        for connection in connections:
            connection.request("GET", "/schemas/ids/1")
            assert b"fixed" in connection.getresponse().read()
    for connection in connections:
        connection.close()


def test_metrics(trio: Cluster) -> None:
    before = web.Metrics(trio, 2)
    api = SchemaApi(trio, 2)
    schemas = api.register("measured", 3000)
    assert api("GET", "/nothing")[0] == 404
    wait_until(lambda: web.Metrics(trio, 2)("moldau_schema_registry_schemas") == schemas, "it is replayed")
    rejected = ("moldau_schema_registry_requests_total", {"operation": "none", "result": "rejected"})
    assert web.Metrics(trio, 2)(rejected[0], **rejected[1]) == before(rejected[0], **rejected[1]) + 1


def test_the_leader_is_killed_and_then_the_majority(trio: Cluster) -> None:
    killed = leader_of(trio)
    second, last = others(killed)
    api = SchemaApi(trio, last)
    before = api.register("before", 4000)
    trio.local("kill", killed)
    wait_for_new_leader(trio, killed, to=last)
    assert api.register("after", 4001) == before + 1
    trio.local("start", killed)
    assert SchemaApi(trio, killed)("GET", "/subjects/after/versions") == (200, [1])

    trio.local("kill", killed)
    trio.local("kill", second)
    stale = web.Metrics(trio, last)(STALE)
    assert api("GET", f"/schemas/ids/{before}")[0] == 200
    requests = [("POST", "/subjects/before/versions", fixed(4000)), ("POST", "/subjects/before", fixed(4000)),
                ("GET", "/subjects/before/versions/latest", None), ("GET", "/subjects/before/versions/2", None),
                ("POST", "/subjects/before", fixed(4002)), ("POST", "/subjects/new/versions", fixed(4000))]
    wait_until(lambda: api(*requests[0])[0] == 200 and web.Metrics(trio, last)(STALE) > stale, "no leader responds")
    with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool:
        responses = list(pool.map(lambda request: SchemaApi(trio, last)(*request), requests))
    assert [(status, body.get("id")) for status, body in responses] == [(200, before)] * 3 + [(500, None)] * 3


def test_a_topic_of_another_registry_is_left_alone(cluster: Cluster) -> None:
    cluster.start()
    cluster("topic", "create", TOPIC)
    for method, path, body in (("GET", "/subjects", None), ("POST", "/subjects/a/versions", fixed(1))):
        status, error = SchemaApi(cluster)(method, path, body)
        assert status == 500 and "schema.registry.topic" in error["message"]
    cluster.produce(TOPIC, ["theirs"])
    cluster.local("stop")

    cluster.start("--set", "schema.registry.topic=_ours")
    assert SchemaApi(cluster).register("a", 1) == 1
    assert cluster.consume(TOPIC) == ["theirs"]
    cluster("topic", "delete", TOPIC)
    cluster.local("stop")

    cluster.start()
    assert SchemaApi(cluster)("GET", "/subjects") == (200, ["a"]), "the option only names a new topic"


def test_the_memory_limits_are_options(cluster: Cluster) -> None:
    cluster.start("--set=schema.registry.subject.max.bytes=1000", "--set=schema.registry.max.bytes=1500")
    api = SchemaApi(cluster)
    api.register("a", 1)
    assert "schema.registry.subject.max.bytes" in api("POST", "/subjects/a/versions?force=true", fixed(2))[1]["message"]
    api.register("b", 2)
    assert "schema.registry.max.bytes" in api("POST", "/subjects/c/versions", fixed(3))[1]["message"]
    assert 1000 < web.Metrics(cluster)("moldau_schema_registry_memory_bytes") <= 1500


def test_it_needs_its_metadata_version_and_no_replica_of_its_topic(cluster: Cluster) -> None:
    cluster.port = free_port(2)  # `local add` takes the next one
    cluster.start("--set=balancer.enable=false", "--set=offsets.topic.replication.factor=1")
    cluster("cluster", "features", "downgrade", "-f", "metadata.version=10")
    api = SchemaApi(cluster)
    status, error = api("POST", "/subjects/a/versions", fixed(1))
    assert status == 500 and "moldau cluster features upgrade" in error["message"]
    cluster("cluster", "features", "upgrade")
    assert api.register("a", 1) == 1

    cluster.local("add")
    assert SchemaApi(cluster, 1).register("b", 2) == 2
    with cluster.connect() as connection:
        assert calls.in_sync(connection, TOPIC)[0] == [0]


def test_the_ports_of_a_local_cluster(cluster: Cluster) -> None:
    usual = cluster.port - (9092 - 8081)
    with socket.create_server(("127.0.0.1", usual)):
        assert "--registry-port" in cluster.start("--registry-port", usual, code=ERROR).err
        assert f"registry   http://localhost:{usual + 100}\n" in cluster.start().out
        assert SchemaApi(cluster)("GET", "/") == (200, {})
    cluster.local("stop")
    assert "registry" not in cluster.start("--registry-port", 0).out.split("data")[0]
    assert cluster.broker()["schema_registry"] is None
