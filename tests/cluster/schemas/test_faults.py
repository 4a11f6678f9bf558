"""The schema registry when the leader of its topic is frozen, cut off or replaced, and after compaction."""

import concurrent.futures
import itertools
import json

from tests.cluster.schemas.test_node import TOPIC, leader_of, wait_for_new_leader
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.cluster_state import ALL, others
from tests.support.schema_registry import SchemaApi, fixed


def sizes_by_id(api: SchemaApi) -> dict[int, int]:
    return {row["id"]: json.loads(row["schema"])["size"] for row in api.all_versions()}


def isolate(cluster: Cluster, broker: int) -> None:
    for other in others(broker):
        cluster.local("cut", broker, other)


def in_sync(cluster: Cluster, to: int) -> list[int]:
    with cluster.connect(to) as connection:
        return sorted(calls.in_sync(connection, TOPIC)[0])


def test_a_leader_that_was_frozen_neither_serves_nor_extends_its_old_state(three: Cluster) -> None:
    three.start()
    SchemaApi(three).register("deleted", 1)
    frozen = leader_of(three)
    living = SchemaApi(three, others(frozen)[0])
    reader, writer = SchemaApi(three, frozen), SchemaApi(three, frozen)
    assert reader("GET", "/subjects") == writer("GET", "/subjects") == (200, ["deleted"])

    three.local("pause", frozen, "--machine")
    wait_for_new_leader(three, frozen, to=others(frozen)[0])
    assert living.register("meanwhile", 2) == 2
    assert living("DELETE", "/subjects/deleted")[0] == 200
    # Both are in its sockets when it wakes up and still believes that it leads.
    reader.send("GET", "/subjects/deleted/versions")
    writer.send("POST", "/subjects/thawed/versions", fixed(3))
    three.local("resume", frozen)
    assert reader.receive()[0] == 404
    assert writer.receive()[1]["id"] == 3
    assert sizes_by_id(living) == sizes_by_id(reader) == {2: 2, 3: 3}


def test_a_registration_that_was_never_committed_is_never_served(three: Cluster) -> None:
    three.start()
    SchemaApi(three).register("first", 1)
    isolated = leader_of(three)
    near = others(isolated)[0]
    pending, reader, living = SchemaApi(three, isolated), SchemaApi(three, isolated), SchemaApi(three, near)
    isolate(three, isolated)
    pending.send("POST", "/subjects/pending/versions", fixed(20))
    assert reader("GET", "/schemas/ids/2")[0] != 200
    assert reader("GET", "/schemas/ids/1")[0] == 200

    wait_for_new_leader(three, isolated, to=near)
    assert living.register("committed", 30) == 2
    three.local("heal")
    status, body = pending.receive()
    assert status == 500 or body["id"] == 3
    wait_until(lambda: reader("GET", "/subjects")[0] == 200, "it has caught up")
    assert reader.register("pending", 20) == 3
    assert sizes_by_id(reader) == sizes_by_id(living) == {1: 1, 2: 30, 3: 20}


def test_brokers_agree_after_an_unclean_election(three: Cluster) -> None:
    three.start("--set=offsets.topic.replication.factor=2", "--set=min.insync.replicas=1")
    SchemaApi(three).register("kept", 1)
    leader = leader_of(three)
    behind, = (broker for broker in in_sync(three, leader) if broker != leader)
    bystander, = (broker for broker in ALL if broker not in (leader, behind))
    witness = SchemaApi(three, bystander)
    three.local("kill", behind)
    wait_until(lambda: in_sync(three, leader) == [leader], "the ISR shrinks")
    witness.register("lost", 2)
    assert witness("GET", "/subjects") == (200, ["kept", "lost"])

    three.local("kill", leader)
    three.local("start", behind)
    wait_until(lambda: leader_of(three, behind) == -1, "the topic has no leader")
    three("partition", "elect", TOPIC, "--unclean", to=behind)
    elected = SchemaApi(three, behind)
    first = elected.register("after", 3)
    # A change that is under way while a broker reloads has an unknown outcome.
    wait_until(lambda: witness("GET", "/subjects") == (200, ["after", "kept"]), "the witness has reloaded")
    second = witness.register("later", 4)
    assert sizes_by_id(witness) == sizes_by_id(elected) == {1: 1, first: 3, second: 4}


def test_compaction_keeps_the_schemas_and_frees_no_id(cluster: Cluster) -> None:
    cluster.start("--set=log.cleaner.backoff.ms=100")
    api = SchemaApi(cluster)
    api.register("purged-first", 1)
    cluster("topic", "alter", TOPIC, "-c", "segment.bytes=1024", "-c", "min.cleanable.dirty.ratio=0.01")
    assert (api.register("kept", 2), api.register("purged-last", 3)) == (2, 3)
    for path in ("purged-first", "purged-first?permanent=true", "purged-last", "purged-last?permanent=true"):
        assert api("DELETE", f"/subjects/{path}")[0] == 200
    levels = itertools.cycle(["NONE", "FULL"])

    def is_compacted() -> bool:
        assert api("PUT", "/config", {"compatibility": next(levels)})[0] == 200
        return sum("fixed" in value for value in cluster.consume(TOPIC)) == 1

    wait_until(is_compacted, "only the kept schema is in the topic")
    cluster.local("kill", 0)
    cluster.local("start", 0)
    api = SchemaApi(cluster)
    assert api.register("new", 4) == 4
    assert sizes_by_id(api) == {2: 2, 4: 4}


def test_a_broker_stops_cleanly_with_requests_in_flight(three: Cluster) -> None:
    three.start()
    SchemaApi(three).register("first", 1)
    stopped = leader_of(three)
    apis = [SchemaApi(three, stopped) for _ in range(8)]
    acknowledged: dict[int, int] = {}

    def register_until_stopped(client: int) -> None:
        for size in range(1000 * (client + 1), 1000 * (client + 2)):
            try:
                status, body = apis[client]("POST", f"/subjects/s{size}/versions", fixed(size))
            except ConnectionError:
                return
            assert status in (200, 500, 503), body
            if status == 200:
                assert acknowledged.setdefault(body["id"], size) == size

    with concurrent.futures.ThreadPoolExecutor(len(apis)) as pool:
        clients = [pool.submit(register_until_stopped, client) for client in range(len(apis))]
        wait_until(lambda: len(acknowledged) >= 20, "registrations are under way")
        three.local("restart", stopped)
        for client in clients:
            client.result()
    assert " stopped\n" in three.log(stopped)
    assert acknowledged.items() <= sizes_by_id(SchemaApi(three, stopped)).items()
