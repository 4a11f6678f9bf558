"""Topics that validate their records against the schema registry."""

import gzip
import json
from collections.abc import Iterator
from typing import Any, NamedTuple

import pytest

from tests.cluster.grpc.test_grpc import connect, moldau_pb, stubs  # noqa: F401
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls, wire
from tests.support.batches import GZIP, batch, record
from tests.support.schema_registry import avro_record, framed, leader_of_schemas, registry_of

NOT_ENOUGH_REPLICAS, INVALID_RECORD = 19, 87
BY_ID = "confluent.value.schema.validation=true"
STRICT = "value.schema.validation.strict=true"
ORDER = avro_record("Order", "item")
TEA = b"\x06tea"


class Outcome(NamedTuple):
    error: int
    offset: int
    record_errors: dict[int, str]
    message: str | None


def outcome_of(response: wire.Answer) -> Outcome:
    response.i32(), response.string(), response.i32(), response.i32()
    error, offset, _, _ = response.i16(), response.i64(), response.i64(), response.i64()
    return Outcome(error, offset, dict(response.array(lambda row: (row.i32(), row.string()))), response.string())


class Topic:
    """One partition with one replica."""

    def __init__(self, cluster: Cluster, name: str, *configs: str, leader: int = 0) -> None:
        self.cluster, self.name, self.leader = cluster, name, leader
        self.connection = cluster.connect(leader)
        calls.create_on(self.connection, name, [leader])
        wait_until(lambda: calls.end_offset(self.connection, name)[0] == 0, "the partition is open")
        if configs:
            self.configure(*configs)

    def configure(self, *configs: str) -> None:
        self.cluster("topic", "alter", self.name, *(f"--set={config}" for config in configs), to=self.leader)

    def produce(self, records: bytes) -> Outcome:
        return outcome_of(self.connection.call(calls.produce_body(self.name, records, version=8)))

    def pipeline(self, *batches: bytes) -> list[Outcome]:
        """Sends all batches before it reads the first response."""
        self.connection.send(b"".join(wire.request(calls.produce_body(self.name, one, version=8)) for one in batches))
        return [outcome_of(wire.Answer(self.connection.receive()[4:])) for _ in batches]

    def end_offset(self) -> int:
        return int(calls.end_offset(self.connection, self.name)[1])


@pytest.fixture(scope="module")
def brokers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """`_schemas` has one replica, so that a test can take the registry away from the other brokers."""
    cluster = Cluster(tmp_path_factory.mktemp("validation") / "cluster", brokers=3)
    cluster.start("--set=offsets.topic.replication.factor=1", "--set=balancer.enable=false")
    yield cluster
    cluster.close()


def test_the_first_schema_of_a_cluster_is_accepted_at_once(brokers: Cluster) -> None:
    topic = Topic(brokers, "first", BY_ID)
    assert topic.produce(batch(framed(1_000_000, TEA))).error == INVALID_RECORD
    assert topic.produce(batch(framed(registry_of(brokers, 1).register("first-value", ORDER), TEA))).error == 0


@pytest.mark.parametrize("compressed", [False, True], ids=["plain", "gzip"])
def test_records_with_a_wrong_id_are_named_and_their_batch_is_rejected(brokers: Cluster, compressed: bool) -> None:
    topic = Topic(brokers, f"ids-{compressed}", BY_ID)
    registry = registry_of(brokers)
    good = framed(registry.register(f"{topic.name}-value", ORDER), b"not decoded")
    foreign = registry.register("another-value", avro_record("Another"))

    def produce(*values: bytes | None) -> Outcome:
        records = b"".join(record(index, value, key=b"any key") for index, value in enumerate(values))
        return topic.produce(batch(count=len(values), records=gzip.compress(records) if compressed else records,
                                   attributes=GZIP if compressed else 0))

    assert produce(good, None, good)[:2] == (0, 0)
    unframed = produce(good, b'{"item": "tea"}', good, b"")
    assert (unframed.error, list(unframed.record_errors)) == (INVALID_RECORD, [1, 3])
    assert "produce it with a schema registry serializer" in unframed.record_errors[1]
    unregistered = produce(good, good, framed(foreign, b""))
    assert (unregistered.error, list(unregistered.record_errors)) == (INVALID_RECORD, [2])
    assert f"schema id {foreign}, which is not registered under subject '{topic.name}-value'" in unregistered.message
    assert topic.end_offset() == 3


def test_options_take_effect_on_a_running_topic(brokers: Cluster) -> None:
    topic = Topic(brokers, "changed")
    schema_id = registry_of(brokers).register("changed-value", ORDER)
    values = (b"text", framed(schema_id, b"\x08tea"), framed(schema_id, TEA))
    for configs, errors in (([BY_ID], [INVALID_RECORD, 0, 0]), ([STRICT], [INVALID_RECORD, INVALID_RECORD, 0]),
                            ([BY_ID.replace("true", "false"), STRICT.replace("true", "false")], [0, 0, 0])):
        topic.configure(*configs)
        assert [topic.produce(batch(value)).error for value in values] == errors, configs


def test_keys_with_a_record_name_strategy(brokers: Cluster) -> None:
    topic = Topic(brokers, "named", "confluent.key.schema.validation=true",
                  "confluent.key.subject.name.strategy=io.confluent.kafka.serializers.subject.TopicRecordNameStrategy")
    registry = registry_of(brokers)
    good, bad = registry.register("named-Order", ORDER), registry.register("named-key", avro_record("Refund"))
    accepted, rejected = (topic.produce(batch(count=1, records=record(0, b"any value", key=framed(schema_id, TEA))))
                          for schema_id in (good, bad))
    assert (accepted.error, rejected.error) == (0, INVALID_RECORD)
    assert "key has schema id" in rejected.message and "'named-Refund'" in rejected.message


def test_a_deleted_version_is_rejected(brokers: Cluster) -> None:
    topic = Topic(brokers, "deleted", BY_ID)
    registry = registry_of(brokers, topic.leader)
    records = batch(framed(registry.register("deleted-value", ORDER), TEA))
    assert topic.produce(records).error == 0
    registry.call("DELETE", "/subjects/deleted-value")
    assert registry.call("GET", "/subjects?subjectPrefix=deleted") == []
    assert "was deleted from subject 'deleted-value'" in topic.produce(records).message
    registry.register("deleted-value", ORDER)
    assert topic.produce(records).error == 0


@pytest.mark.parametrize("mode", [BY_ID, STRICT], ids=["by id", "strict"])
def test_an_id_from_another_broker_is_accepted_at_once_and_in_order(brokers: Cluster, mode: str) -> None:
    registry_of(brokers).register("any-value", ORDER)
    home = leader_of_schemas(brokers.port)
    topic = Topic(brokers, f"fresh-{mode[0]}", mode, leader=(home + 1) % 3)
    registry = registry_of(brokers, home)
    known = batch(framed(registry.register(f"{topic.name}-value", ORDER), TEA))
    for number in range(20):
        fresh = registry.register(f"{topic.name}-value", avro_record("Order", f"{mode[0]}{number}"))
        outcomes = topic.pipeline(batch(framed(fresh, TEA)), known, known)
        assert [outcome[:2] for outcome in outcomes] == [(0, 3 * number + place) for place in range(3)]


def test_a_pattern_that_cannot_run_is_not_blamed_on_the_record(brokers: Cluster) -> None:
    topic = Topic(brokers, "passwords", STRICT)
    schema_id = registry_of(brokers).register("passwords-value", '{"pattern": "^(?=.*[0-9])"}', "JSON")
    outcome, = topic.pipeline(batch(framed(schema_id, b'"a1"')))
    assert outcome.error == INVALID_RECORD
    assert "RE2 can't run the pattern" in outcome.record_errors[0]
    assert outcome.record_errors[0].endswith("simplify it in the schema, or validate by id only")


def test_a_batch_has_one_limit_on_its_time(brokers: Cluster) -> None:
    topic = Topic(brokers, "costly", STRICT)
    doubling = [{"allOf": [{"$ref": f"#/x/{level + 1}"}] * 2} for level in range(15)]
    schema = json.dumps({"$ref": "#/x/0", "x": [*doubling, {}]})
    schema_id = registry_of(brokers).register("costly-value", schema, "JSON")
    value = framed(schema_id, b"1")
    assert topic.produce(batch(value)).error == 0
    outcome = topic.produce(batch(*[value] * 5000))
    assert outcome.error == INVALID_RECORD
    assert "s of CPU time to validate; send smaller batches" in outcome.message


@pytest.mark.parametrize("broker", [0, 1], ids=["at the leader", "forwarded"])
def test_over_grpc(brokers: Cluster, broker: int, connect: Any, moldau_pb: Any) -> None:  # noqa: F811
    topic = Topic(brokers, f"called-{broker}", STRICT, leader=0)
    wait_until(lambda: topic.name in brokers("topic", "list", to=broker).out, "the broker knows the topic")
    schema_id = registry_of(brokers).register(f"{topic.name}-value", ORDER)
    stub = connect(brokers, broker)

    def produce(**fields: object) -> Any:
        return stub.Produce(moldau_pb.ProduceRequest(topic=topic.name, partition=0, **fields), timeout=TIMEOUT_SECONDS)

    good, cut = (moldau_pb.Record(value=framed(schema_id, data)) for data in (TEA, TEA[:-1]))
    # Long enough to arrive in several of gRPC's buffers.
    long_value = framed(schema_id, wire.varint(100_000) + b"x" * 100_000)
    assert produce(records=[good, moldau_pb.Record(key=b"tombstone")]).error_code == 0
    assert produce(batch=batch(long_value)).error_code == 0
    for reply in (produce(records=[good, cut]), produce(batch=batch(long_value, long_value + b"!"))):
        assert (reply.error_code, [error.index for error in reply.record_errors]) == (INVALID_RECORD, [1])
        assert f"does not match its schema, id {schema_id}" in reply.record_errors[0].message
    assert topic.end_offset() == 3


def test_without_the_registry_known_ids_pass_and_others_are_retried_in_order(brokers: Cluster) -> None:
    registry = registry_of(brokers)
    known = framed(registry.register("cut-off-value", ORDER), TEA)
    home = leader_of_schemas(brokers.port)
    topic = Topic(brokers, "cut-off", BY_ID, leader=(home + 1) % 3)
    assert topic.produce(batch(known)).error == 0
    future_id = registry.register("cut-off-probe", avro_record("Probe")) + 1
    unknown = framed(future_id, TEA)
    idempotent = [batch(value, producer=(7, 0, sequence)) for sequence, value in enumerate((unknown, known, known))]

    brokers.local("kill", home)
    wait_until(lambda: leader_of_schemas(brokers.port + topic.leader) == -1, "a controller has fenced it")
    assert topic.produce(batch(known)).error == 0
    outcomes = topic.pipeline(batch(unknown), batch(known), *idempotent[:2])
    assert [outcome.error for outcome in outcomes] == [NOT_ENOUGH_REPLICAS] * 4
    assert "the schema registry is unavailable" in outcomes[0].message
    assert topic.produce(idempotent[2]).error == NOT_ENOUGH_REPLICAS, "it was on its way behind the rejected ones"
    assert topic.end_offset() == 2

    brokers.local("start", home)
    assert registry_of(brokers, home).register("cut-off-value", avro_record("Order", "name")) == future_id
    assert [outcome[:2] for outcome in topic.pipeline(*idempotent)] == [(0, 2), (0, 3), (0, 4)]
