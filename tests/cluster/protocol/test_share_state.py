"""The share coordinator, through Kafka's APIs 83 to 87."""

import base64

from tests.cluster.conftest import OPEN_AND_SECURE
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.wire import Body

NOT_COORDINATOR, INVALID_REQUEST, UNKNOWN_TOPIC, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH = 16, 42, 3, 74, 124
ACKNOWLEDGED = 2
STATE = "__share_group_state"
PARTITIONS = range(6)
SETTINGS = ["--set=share.coordinator.state.topic.num.partitions=3", "--set=balancer.enable=false"]


def create_topic(cluster):
    cluster("topic", "create", "jobs", "-p", len(PARTITIONS))
    return cluster("topic", "describe", "jobs", "-o", "json").json[0]["id"]


def call(connection, api, topic, write, read=lambda response: (), version=0):
    """Sends the same request for all partitions. Returns the distinct results: (error, fields of `read`...)."""
    body = Body(api, version).string("workers").length(1).raw(base64.urlsafe_b64decode(topic + "=="))
    body.array(PARTITIONS, lambda b, partition: write(b.i32(partition)).tags()).tags().tags()
    response = connection.call(body)
    assert response.length() == 1
    response.take(16)

    def result(a):
        _, error, _, fields, _ = a.i32(), a.i16(), a.string(), read(a), a.tags()
        return (error,) if error else (error, *fields)
    return set(response.array(result))


def initialize(connection, topic, state_epoch, start):
    return call(connection, "InitializeShareGroupState", topic, lambda b: b.i32(state_epoch).i64(start))


def read_state(connection, topic, leader_epoch):
    def batch(a):
        return (a.i64(), a.i64(), a.i8(), a.i16(), a.tags())[:-1]
    return call(connection, "ReadShareGroupState", topic, lambda b: b.i32(leader_epoch),
                lambda a: (a.i32(), a.i64(), tuple(a.array(batch))))


def accept(connection, topic, offset, leader_epoch=5, state_epoch=1):
    def write(body):
        body.i32(state_epoch, leader_epoch).i64(-1).i32(1)
        return body.length(1).i64(offset, offset).i8(ACKNOWLEDGED).i16(1).tags()
    return call(connection, "WriteShareGroupState", topic, write, version=1)


def summary(connection, topic):
    return call(connection, "ReadShareGroupStateSummary", topic, lambda b: b.i32(-1),
                lambda a: (a.i32(), a.i32(), a.i64(), a.i32()), version=1)


def find_coordinator(connection, key):
    """(error, broker)"""
    response = connection.call(Body("FindCoordinator", 6).i8(2).array([key], Body.string).tags())
    response.i32(), response.length()
    _, broker, _, _, error = response.string(), response.i32(), response.string(), response.i32(), response.i16()
    return error, broker


def test_a_client_finds_the_coordinator(cluster):
    cluster.start(*SETTINGS)
    topic = create_topic(cluster)
    with cluster.connect() as connection:
        assert initialize(connection, topic, 1, 10) == {(NOT_COORDINATOR,)}
        assert find_coordinator(connection, "workers") == (INVALID_REQUEST, -1)
        wait_until(lambda: find_coordinator(connection, f"workers:{topic}:0") == (0, 0), "there is a coordinator")
        wait_until(lambda: initialize(connection, topic, 1, 10) == {(0,)}, "the coordinators serve")
        assert summary(connection, topic) == {(0, 1, -1, 10, 0)}
        assert call(connection, "DeleteShareGroupState", topic, lambda b: b) == {(0,)}
        assert read_state(connection, topic, 5) == {(INVALID_REQUEST,)}
        cluster("topic", "delete", "jobs")
        assert initialize(connection, topic, 1, 10) == {(UNKNOWN_TOPIC,)}


@OPEN_AND_SECURE
def test_the_state_survives_pruning_and_the_loss_of_a_coordinator(three):
    """Behind one address a broker passes these requests on as it does its own."""
    three.start(*SETTINGS, f"--set=single.endpoint={three.address()}",
                "--set=share.coordinator.write.timeout.ms=50000",
                "--set=share.coordinator.state.topic.prune.interval.ms=100",
                "--set=share.coordinator.cold.partition.snapshot.interval.ms=100")
    topic = create_topic(three)

    def rows():
        return three("topic", "describe", STATE, "-o", "json").json[0]["partitions"]
    with three.connect() as connection:
        assert initialize(connection, topic, 1, 10) == {(0,)}
        assert read_state(connection, topic, 5) == {(0, 1, 10, ())}
    for broker in ALL:
        with three.connect(broker) as connection:
            assert accept(connection, topic, 11 + broker) == {(0,)}
    wait_until(lambda: all(row["high_watermark"] - row["start"] <= len(PARTITIONS) for row in rows()),
               "the updates are pruned")
    victim = max(rows(), key=lambda row: (row["leader"] != 0, row["high_watermark"]))["leader"]
    with three.connect() as connection:
        assert accept(connection, topic, 14) == {(0,)}
        three.local("kill", victim)
        assert read_state(connection, topic, 6) == {(0, 1, 10, ((11, 14, ACKNOWLEDGED, 1),))}
        assert accept(connection, topic, 15) == {(FENCED_LEADER_EPOCH,)}
        assert accept(connection, topic, 15, leader_epoch=6, state_epoch=0) == {(FENCED_STATE_EPOCH,)}
        assert summary(connection, topic) == {(0, 1, 6, 10, 1)}
