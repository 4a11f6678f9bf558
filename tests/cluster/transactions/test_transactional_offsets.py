"""Offsets that are committed in transactions, request by request."""

import confluent_kafka
import pytest

from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.calls import create_topics
from tests.support.moved_coordinator import at_coordinator
from tests.support.wire import Body

NONE, UNKNOWN_TOPIC, INVALID_STATE, CONCURRENT, UNSTABLE, UNKNOWN_ID, ABORTABLE = 0, 3, 48, 51, 88, 100, 120
GROUP, TRANSACTION = 0, 1  # FindCoordinator key types
ABSENT = b"\1" * 16


def find_coordinator(connection, name, kind):
    """(error, port)"""
    response = connection.call(Body("FindCoordinator", 2).string(name).i8(kind))
    response.i32()
    error = response.i16()
    response.string(), response.i32(), response.string()
    return error, response.i32()


def init(connection, name):
    """(error, producer id, epoch)"""
    response = connection.call(Body("InitProducerId", 4).string(name).i32(60_000).i64(-1).i16(-1).tags())
    response.i32()
    return response.i16(), response.i64(), response.i16()


def end(connection, producer, commit):
    """Ends the transaction with transaction.version 2. Returns the producer with its new epoch."""
    response = connection.call(
        Body("EndTxn", 5).string(producer[0]).i64(producer[1]).i16(producer[2]).i8(commit).tags())
    response.i32()
    assert response.i16() == NONE
    return producer[0], response.i64(), response.i16()


def commit(connection, producer, topic, offset, version=5):
    """The error of partition 0."""
    def partition(body, value):
        body.i32(0).i64(value).i32(-1).string("").tags()

    def encode_topic(body, value):
        (body.string(value) if version < 6 else body.raw(value)).array([offset], partition).tags()
    name, producer_id, epoch = producer
    response = connection.call(
        Body("TxnOffsetCommit", version).string(name, "splitter").i64(producer_id).i16(epoch)
        .i32(-1).string("", None).array([topic], encode_topic).tags())
    response.i32()
    (_, ((_, error, _),), _), = response.array(
        lambda a: (a.string() if version < 6 else a.take(16),
                   a.array(lambda a: (a.i32(), a.i16(), a.tags())), a.tags()))
    return error


def position(connection, topic, stable=False):
    """(error, offset) of partition 0."""
    def encode_topic(body, value):
        body.string(value).array([0], Body.i32).tags()
    response = connection.call(
        Body("OffsetFetch", 7).string("splitter").array([topic], encode_topic).i8(stable).tags())
    response.i32()
    (_, ((_, offset, _, _, error, _),), _), = response.array(
        lambda a: (a.string(), a.array(lambda a: (a.i32(), a.i64(), a.i32(), a.string(), a.i16(), a.tags())),
                   a.tags()))
    assert response.i16() == NONE
    return error, offset


@pytest.fixture
def connection(running):
    with running.connect() as out:
        for kind in (GROUP, TRANSACTION):
            wait_until(lambda k=kind: find_coordinator(out, "splitter", k)[0] == NONE, "there is a coordinator")
        create_topics(out, "lines")
        wait_until(lambda: position(out, "lines")[0] == NONE, "the group's coordinator serves")
        yield out


def begin(connection, name):
    """Waits for the coordinator, and returns the producer: (transactional id, producer id, epoch)."""
    error, *producer = wait_until(
        lambda: (found := init(connection, name))[0] in (NONE, CONCURRENT) and found, "the coordinator serves")
    assert error == NONE
    return name, *producer


def test_offsets_count_once_their_transaction_is_committed(connection):
    producer = begin(connection, "splitter")
    assert commit(connection, producer, "lines", 5) == NONE
    assert position(connection, "lines") == (NONE, -1)
    assert position(connection, "lines", stable=True) == (UNSTABLE, -1)
    producer = end(connection, producer, commit=True)
    wait_until(lambda: position(connection, "lines", stable=True) == (NONE, 5), "the offset is committed")
    assert commit(connection, producer, "lines", 6) == NONE
    end(connection, producer, commit=False)
    wait_until(lambda: position(connection, "lines", stable=True) == (NONE, 5), "the transaction is aborted")


def test_offsets_of_no_transaction_are_refused(connection):
    producer = begin(connection, "without-a-transaction")
    assert commit(connection, producer, "lines", 9, version=3) == INVALID_STATE
    assert commit(connection, producer, "lines", 9, version=4) == ABORTABLE


def test_a_refusal_says_what_is_wrong(connection):
    producer = begin(connection, "refused")
    assert commit(connection, producer, "missing", 9) == UNKNOWN_TOPIC
    assert commit(connection, producer, ABSENT, 9, version=6) == UNKNOWN_ID
    end(connection, producer, commit=False)


def test_the_next_coordinator_knows_the_offsets_of_an_open_transaction(three):
    three.start()
    three("topic", "create", "lines", "-r", 3)
    offset = confluent_kafka.TopicPartition("lines", 0, 5)
    options = {"bootstrap.servers": ",".join(map(three.address, range(3)))}
    reader = confluent_kafka.Consumer({**options, "group.id": "splitter"})
    writer = confluent_kafka.Producer({**options, "transactional.id": "splitter"})
    writer.init_transactions(TIMEOUT_SECONDS)
    writer.begin_transaction()
    writer.send_offsets_to_transaction([offset], reader.consumer_group_metadata(), TIMEOUT_SECONDS)
    with three.connect() as connection:
        _, port = find_coordinator(connection, "splitter", GROUP)
    three.local("kill", port - three.port)
    writer.commit_transaction(TIMEOUT_SECONDS)
    at_coordinator(lambda: reader.committed([offset], TIMEOUT_SECONDS)[0].offset == 5)
    reader.close()
