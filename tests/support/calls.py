"""Calls of the protocol that several tests make, at one version each."""

from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.wire import Body, Connection

STORAGE_ERROR = 56


def produce_body(topic, records, partition=0, acks=-1, version=7, transactional_id=None, timeout_ms=30_000):
    def topics(body, name):
        body.string(name).array([partition], lambda b, p: b.i32(p).blob(records))
    return Body("Produce", version).string(transactional_id).i16(acks).i32(timeout_ms).array([topic], topics)


def produce(connection, topic, records, partition=0, acks=-1, **how):
    """(error, base offset)"""
    answer = connection.call(produce_body(topic, records, partition, acks, **how))
    assert answer.i32() == 1 and answer.string() == topic
    assert answer.i32() == 1 and answer.i32() == partition
    return answer.i16(), answer.i64()


def fetch_body(topic, offset, partition=0, max_bytes=1 << 20, partition_max_bytes=1 << 20,
               replica=-1, wait_ms=0):
    def topics(body, name):
        body.string(name).array([partition], lambda b, p: b.i32(p, -1).i64(offset, -1).i32(
            partition_max_bytes))
    return (Body("Fetch", 11).i32(replica, wait_ms, 1, max_bytes).i8(0).i32(0, -1).array(
        [topic], topics).array([]).string(""))


def fetch(connection, topic, offset, **how):
    """(error, high watermark, records)"""
    answer = connection.call(fetch_body(topic, offset, **how))
    answer.i32()
    assert answer.i16() == 0 and answer.i32() == 0
    assert answer.i32() == 1 and answer.string() == topic
    assert answer.i32() == 1
    answer.i32()
    error, high_watermark = answer.i16(), answer.i64()
    answer.i64(), answer.i64()
    answer.array(lambda a: (a.i64(), a.i64()))
    answer.i32()
    return error, high_watermark, answer.blob()


def commit(connection: Connection, group: str, topic: str, offset: int, epoch: int = -1, metadata: str = "") -> bool:
    """Whether the broker accepted this offset for partition 0, sent without group membership."""
    response = connection.call(Body("OffsetCommit", 6).string(group).i32(-1).string("").array(
        [topic], lambda b, t: b.string(t).array([0], lambda b, p: b.i32(p).i64(offset).i32(epoch).string(metadata))))
    response.i32()
    results = response.array(lambda a: (a.string(), a.array(lambda a: (a.i32(), a.i16()))))
    return bool(results == [(topic, [(0, 0)])])


def create_topics(connection, *names, partitions=1):
    """The error of each."""
    body = Body("CreateTopics", 2).array(
        names, lambda b, n: b.string(n).i32(partitions).i16(1).i32(0, 0)).i32(30_000).i8(0)
    answer = connection.call(body)
    answer.i32()
    return [error for _, error, _ in answer.array(lambda a: (a.string(), a.i16(), a.string()))]


def create_on(connection, name, replicas):
    """A topic of one partition on these brokers; the first leads."""
    body = Body("CreateTopics", 2).array([name], lambda b, n: b.string(n).i32(-1).i16(-1).array(
        [0], lambda b, p: b.i32(p).array(replicas, Body.i32)).i32(0)).i32(30_000).i8(0)
    answer = connection.call(body)
    answer.i32()
    assert answer.array(lambda a: (a.string(), a.i16(), a.string())) == [(name, 0, None)]


def as_librdkafka(connection):
    """The connection, after it has named its client's software."""
    assert connection.call(Body("ApiVersions", 3).string("librdkafka", "2.0.2").tags()).i16() == 0
    return connection


def expect_broker(connection, cluster_id, node_id):
    """The error of an ApiVersions request that names the broker it is meant for (KIP-1242)."""
    return connection.call(Body("ApiVersions", 5).string("tester", "1", cluster_id).i32(node_id).tags()).i16()


def cluster_id(connection):
    answer = connection.call(Body("DescribeCluster", 0).i8(0).tags())
    answer.i32(), answer.i16(), answer.string()
    return answer.string()


def metadata(connection, *names, create=True):
    """The error of each topic."""
    return [error for error, *_ in _metadata_topics(connection, names, create)]


def wait_for_metadata(connection, topic):
    """Waits until this broker knows a topic, which may have been created through another one."""
    wait_until(lambda: metadata(connection, topic, create=False) == [0], f"the broker knows {topic}")


def end_offset(connection, topic, partition=0):
    """(error, offset)"""
    answer = connection.call(Body("ListOffsets", 2).i32(-1).i8(0).array(
        [topic], lambda b, t: b.string(t).array([partition], lambda b, p: b.i32(p).i64(-1))))
    answer.i32()
    (_, ((_, error, _, offset),)), = answer.array(lambda a: (a.string(), a.array(
        lambda a: (a.i32(), a.i16(), a.i64(), a.i64()))))
    return error, offset


def leaders(connection, topic):
    """The leader of each partition, as this broker knows."""
    (_, _, _, partitions), = _metadata_topics(connection, [topic])
    return {partition: leader for _, partition, leader, *_ in partitions}


def in_sync(connection, topic):
    """The in-sync replicas of each partition, as this broker knows."""
    (_, _, _, partitions), = _metadata_topics(connection, [topic])
    return [isr for *_, isr in partitions]


def _metadata_topics(connection, names, create=True):
    answer = connection.call(Body("Metadata", 4).array(names, Body.string).i8(create))
    answer.i32()
    answer.array(lambda a: (a.i32(), a.string(), a.i32(), a.string()))
    answer.string(), answer.i32()
    return answer.array(_metadata_topic)


def _metadata_topic(answer):
    def partition(a):
        return (a.i16(), a.i32(), a.i32(), a.array(type(a).i32), a.array(type(a).i32))
    return (answer.i16(), answer.string(), answer.i8(), answer.array(partition))


def serves(port, topic="bystander"):
    """A client of its own writes a message and reads it back."""
    with Connection(port) as connection:
        assert metadata(connection, topic) == [0]
        error, offset = produce(connection, topic, batch(b"good"))
        assert error == 0
        error, _, records = fetch(connection, topic, offset)
        assert error == 0 and records.endswith(b"good\0")
    return True
