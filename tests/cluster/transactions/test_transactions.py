"""Transactions: through a client library, and request by request."""

import re

import confluent_kafka
import pytest

from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.calls import create_topics
from tests.support.wire import Body

(NONE, UNKNOWN_TOPIC, TOPIC_AUTHORIZATION, INVALID_REQUEST, OLD_EPOCH, INVALID_STATE, INVALID_MAPPING,
 INVALID_TIMEOUT, CONCURRENT, NOT_ALLOWED, NOT_ATTEMPTED, FENCED, NO_SUCH_ID, ABORTABLE, INVALID_PATTERN) = (
     0, 3, 29, 42, 47, 48, 49, 50, 51, 53, 55, 90, 105, 120, 128)
TRANSACTION = 1  # a FindCoordinator key type


def client(cluster, **options):
    return {"bootstrap.servers": cluster.address(), **options}


def producer(cluster, name, **options):
    out = confluent_kafka.Producer(client(cluster, **{"transactional.id": name, **options}))
    out.init_transactions(TIMEOUT_SECONDS)
    return out


def read(cluster, topic, isolation="read_committed", partitions=1):
    """All values that a consumer with that isolation level can read now, sorted."""
    reader = confluent_kafka.Consumer(client(cluster, **{
        "group.id": "reader", "enable.auto.commit": False, "enable.partition.eof": True,
        "isolation.level": isolation}))
    reader.assign([confluent_kafka.TopicPartition(topic, p, 0) for p in range(partitions)])
    values, ended = [], set()

    def done():
        for message in reader.consume(100, 0.2):
            if not message.error():
                values.append(message.value().decode())
            elif message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF:
                ended.add(message.partition())
        return len(ended) == partitions
    wait_until(done, f"{topic} is read to its end")
    reader.close()
    return sorted(values)


def test_what_is_committed_is_read_and_what_is_aborted_is_not(three):
    three.start()
    for topic in ("orders", "payments"):
        three("topic", "create", topic, "-p", 2, "-r", 3)
    writer = producer(three, "shop")
    for number, end in enumerate((writer.commit_transaction, writer.abort_transaction, writer.commit_transaction)):
        writer.begin_transaction()
        for topic in ("orders", "payments"):
            for partition in (0, 1):
                writer.produce(topic, f"{number}-{partition}", partition=partition)
        writer.flush(TIMEOUT_SECONDS)
        if number == 0:
            assert read(three, "orders", partitions=2) == [], "the transaction is open"
        end(TIMEOUT_SECONDS)
    for topic in ("orders", "payments"):
        committed = ["0-0", "0-1", "2-0", "2-1"]
        wait_until(lambda t=topic, expected=committed: read(three, t, partitions=2) == expected,
                   f"{topic} is committed")
        assert read(three, topic, "read_uncommitted", 2) == sorted([*committed, "1-0", "1-1"])


def test_positions_are_committed_with_the_records_that_they_stand_for(running):
    for topic in ("lines", "words"):
        running("topic", "create", topic)
    running.produce("lines", ["one", "two", "three"])
    reader = confluent_kafka.Consumer(client(running, **{
        "group.id": "splitter", "enable.auto.commit": False, "auto.offset.reset": "earliest",
        "isolation.level": "read_committed"}))
    reader.subscribe(["lines"])
    writer = producer(running, "splitter")

    def position():
        (committed,) = reader.committed([confluent_kafka.TopicPartition("lines", 0)], TIMEOUT_SECONDS)
        return committed.offset

    def split_one(end):
        message = wait_until(lambda: reader.poll(0.2), "a line comes")
        writer.begin_transaction()
        writer.produce("words", message.value())
        writer.send_offsets_to_transaction(reader.position(reader.assignment()),
                                           reader.consumer_group_metadata(), TIMEOUT_SECONDS)
        end(TIMEOUT_SECONDS)

    split_one(writer.commit_transaction)
    wait_until(lambda: position() == 1, "the position is committed")
    split_one(writer.abort_transaction)
    assert position() == 1
    split_one(writer.commit_transaction)
    wait_until(lambda: position() == 3, "the position is committed")
    assert read(running, "words") == ["one", "three"]
    reader.close()


def test_a_new_producer_fences_the_old_one(running):
    running("topic", "create", "fenced")
    old = producer(running, "one-at-a-time")
    old.begin_transaction()
    old.produce("fenced", "old")
    old.flush(TIMEOUT_SECONDS)
    new = producer(running, "one-at-a-time")
    new.begin_transaction()
    new.produce("fenced", "new")
    new.commit_transaction(TIMEOUT_SECONDS)
    with pytest.raises(confluent_kafka.KafkaException) as refused:
        old.commit_transaction(TIMEOUT_SECONDS)
    assert refused.value.args[0].fatal()
    assert read(running, "fenced") == ["new"]


# The tests below check the responses to single requests.

def coordinator(connection, name, version=2):
    """(error, message)"""
    response = connection.call(Body("FindCoordinator", version).string(name).i8(TRANSACTION))
    response.i32()
    return response.i16(), response.string()


def init(connection, name, timeout_ms=60_000, version=4, expected=(-1, -1)):
    """(error, producer id, epoch)"""
    body = Body("InitProducerId", version).string(name).i32(timeout_ms)
    body.since(3).i64(expected[0]).i16(expected[1])
    response = connection.call(body.tags())
    response.i32()
    return response.i16(), response.i64(), response.i16()


def add(connection, name, producer_id, epoch, topics, version=2):
    """The error of partition 0 of each topic."""
    def topic(body, topic_name):
        body.string(topic_name).array([0], Body.i32).tags()
    response = connection.call(
        Body("AddPartitionsToTxn", version).string(name).i64(producer_id).i16(epoch).array(topics, topic).tags())
    response.i32()
    results = response.array(lambda a: (a.string(), a.array(lambda p: (p.i32(), p.i16(), p.tags())), a.tags()))
    assert [topic_name for topic_name, *_ in results] == topics
    return [error for _, ((_, error, _),), _ in results]


def end(connection, name, producer_id, epoch, commit=True, version=2):
    """The error; from version 5 on, also the next producer id and epoch."""
    response = connection.call(
        Body("EndTxn", version).string(name).i64(producer_id).i16(epoch).i8(commit).tags())
    response.i32()
    error = response.i16()
    return (error, response.i64(), response.i16()) if version >= 5 else error


def list_ids(connection, pattern=None, states=()):
    """(error, unknown states, {id: state})"""
    response = connection.call(
        Body("ListTransactions", 2).array(states, Body.string).array([]).i64(-1).string(pattern).tags())
    response.i32()
    error, unknown = response.i16(), response.array(lambda a: a.string())
    found = response.array(lambda a: (a.string(), a.i64(), a.string(), a.tags()))
    return error, unknown, {name: state for name, _, state, _ in found}


def describe(connection, name):
    """(error, state)"""
    response = connection.call(Body("DescribeTransactions", 0).array([name], Body.string).tags())
    response.i32()
    response.length()
    error = response.i16()
    assert response.string() == name
    return error, response.string()


@pytest.fixture
def connection(running):
    with running.connect() as out:
        assert coordinator(out, "any")[0] == NONE
        yield out


def begin(connection, name):
    """Waits for the coordinator, and returns a producer id and epoch."""
    error, producer_id, epoch = wait_until(
        lambda: (found := init(connection, name))[0] in (NONE, CONCURRENT) and found, "the coordinator serves")
    assert error == NONE
    return producer_id, epoch


def test_a_producer_needs_an_id_and_a_timeout_within_the_limit(connection):
    begin(connection, "limits")
    assert init(connection, "")[0] == INVALID_REQUEST
    assert init(connection, "limits", 0)[0] == INVALID_TIMEOUT
    assert init(connection, "limits", 900_001)[0] == INVALID_TIMEOUT
    assert init(connection, "limits", expected=(7, -1))[0] == INVALID_REQUEST


def test_a_fenced_producer_gets_an_error_that_its_version_knows(connection):
    create_topics(connection, "told")
    producer_id, epoch = begin(connection, "zombie")
    assert init(connection, "zombie") == (NONE, producer_id, epoch + 1)
    old = "zombie", producer_id, epoch
    assert init(connection, "zombie", expected=(producer_id, epoch + 9))[0] == FENCED
    assert init(connection, "zombie", version=3, expected=(producer_id, epoch + 9))[0] == OLD_EPOCH
    assert add(connection, *old, ["told"]) == [FENCED]
    assert add(connection, *old, ["told"], version=1) == [OLD_EPOCH]
    assert end(connection, *old) == FENCED
    assert end(connection, *old, version=1) == OLD_EPOCH
    assert end(connection, "zombie", producer_id + 1, epoch) == INVALID_MAPPING


def test_all_partitions_are_added_or_none(connection):
    create_topics(connection, "there")
    transaction = "adds", *begin(connection, "adds")
    assert add(connection, *transaction, ["there", "missing"]) == [NOT_ATTEMPTED, UNKNOWN_TOPIC]
    assert add(connection, *transaction, ["__transaction_state", "there"]) == [TOPIC_AUTHORIZATION, NOT_ATTEMPTED]
    assert end(connection, *transaction) == INVALID_STATE, "none was added"
    assert add(connection, *transaction, ["there"]) == [NONE]
    assert end(connection, *transaction) == NONE


def test_a_client_of_version_2_continues_with_a_new_epoch(connection):
    create_topics(connection, "epochs")
    producer_id, epoch = begin(connection, "epochs")
    assert add(connection, "epochs", producer_id, epoch, ["epochs"]) == [NONE]
    assert end(connection, "epochs", producer_id, epoch, version=5) == (NONE, producer_id, epoch + 1)
    retried = wait_until(lambda: (result := end(connection, "epochs", producer_id, epoch, version=5))[0] != CONCURRENT
                         and result, "every partition has its marker")
    assert retried == (NONE, producer_id, epoch + 1), "the answer was lost"


def test_transactions_are_listed_and_described(connection):
    create_topics(connection, "shown")
    transaction = "shown-1", *begin(connection, "shown-1")
    begin(connection, "shown-2")
    assert add(connection, *transaction, ["shown"]) == [NONE]
    assert list_ids(connection, "shown-.") == (NONE, [], {"shown-1": "Ongoing", "shown-2": "Empty"})
    assert list_ids(connection, "shown") == (NONE, [], {}), "the pattern is of the whole id"
    assert list_ids(connection, "shown-.", ["Ongoing", "Nonsense"]) == (NONE, ["Nonsense"], {"shown-1": "Ongoing"})
    for refused in ("(", "(?i)" + r"\PL" * 2000, "a{0,1000}" * 9):
        assert list_ids(connection, refused)[0] == INVALID_PATTERN
    assert describe(connection, "shown-1") == (NONE, "Ongoing")
    assert describe(connection, "nobody")[0] == NO_SUCH_ID
    assert end(connection, *transaction, commit=False) == NONE


def test_a_cluster_of_an_older_level_says_which_it_needs(cluster):
    cluster.start()
    cluster("cluster", "features", "downgrade", "--feature", "metadata.version=2")
    with cluster.connect() as connection:
        error, message = coordinator(connection, "early")
        assert error == NOT_ALLOWED, "any other has librdkafka search on in silence"
        assert "metadata.version 3" in message and "moldau cluster features upgrade" in message
        assert init(connection, "early")[0] != NONE
        command = re.search("'moldau (.*)'", message)[1]
        cluster(*command.split())
        assert coordinator(connection, "early")[0] == NONE
        begin(connection, "early")
