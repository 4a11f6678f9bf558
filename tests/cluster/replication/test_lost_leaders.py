"""A frozen leader: librdkafka is made to refresh its metadata, and no other client notices."""

import time

import confluent_kafka
import pytest

from tests.cluster.conftest import OPEN_AND_SECURE
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import as_librdkafka, create_on, end_offset, fetch_body, metadata, produce, produce_body
from tests.support.cluster_state import others
from tests.support.wire import Answer, Body, request

TOPIC = "events"
PARTITIONS = 3
NOT_LEADER = 6
# Longer than the last broker waits for its turn to close connections.
TURNS_SECONDS = 1.5


@pytest.fixture
def replicated(three):
    three.start()
    three("topic", "create", TOPIC, "-p", PARTITIONS, "-r", 3)
    return three


def leaders(cluster, to=0, topic=TOPIC):
    answer = cluster("topic", "describe", topic, "-o", "json", to=to)
    return {p["partition"]: p["leader"] for p in answer.json[0]["partitions"]}


def one_that_hangs(cluster):
    """The broker to freeze, a healthy one, and a partition that the healthy one leads."""
    leader_of = leaders(cluster)
    living = others(leader_of[0])[0]
    return leader_of[0], living, next(p for p, leader in leader_of.items() if leader == living)


def wait_until_replaced(cluster, frozen):
    for broker in others(frozen):
        wait_until(lambda b=broker: frozen not in leaders(cluster, b).values(), "others lead")
    time.sleep(TURNS_SECONDS)


def still_serves(connection):
    return metadata(connection, TOPIC) == [0]


def test_librdkafka_leaves_a_frozen_leader(replicated):
    """Its own timeouts would take five minutes."""
    frozen, living, _ = one_that_hangs(replicated)
    producer = confluent_kafka.Producer({"bootstrap.servers": replicated.address(living),
                                         "socket.timeout.ms": 300_000, "log_level": 0})
    delivered, failed = [], []

    def report(error, message):
        (failed if error else delivered).append(message.partition())

    def delivers_to_the_frozen_partition():
        for partition in range(PARTITIONS):
            producer.produce(TOPIC, b"x", partition=partition, on_delivery=report)
        producer.poll(0)
        return 0 in delivered

    wait_until(delivers_to_the_frozen_partition, "it delivers")
    assert producer.flush(60) == 0
    replicated.local("pause", frozen, "--machine")
    delivered.clear()
    wait_until(delivers_to_the_frozen_partition, "it delivers to the new leader")
    assert not failed
    replicated.local("resume", frozen)
    producer.purge()


@OPEN_AND_SECURE
def test_only_librdkafka_connections_that_named_the_frozen_leader_close(replicated):
    frozen, living, mine = one_that_hangs(replicated)
    named = [as_librdkafka(replicated.connect(b)) for b in others(frozen)]
    idle, member = (as_librdkafka(replicated.connect(living)) for _ in range(2))
    other_client = replicated.connect(living)
    member.call(Body("Heartbeat", 0).string("group").i32(1).string("member"))
    for connection in [*named, member, other_client]:
        assert metadata(connection, TOPIC) == [0]
    replicated.local("pause", frozen, "--machine")
    assert all(connection.closed() for connection in named)
    wait_until_replaced(replicated, frozen)
    assert produce(other_client, TOPIC, batch(b"x"), partition=mine) == (0, 0)
    assert all(still_serves(connection) for connection in (idle, member, other_client))
    replicated.local("resume", frozen)
    for connection in [*named, idle, member, other_client]:
        connection.socket.close()


def test_a_connection_that_never_asked_closes_only_if_it_uses_an_affected_topic(replicated):
    frozen, living, mine = one_that_hangs(replicated)
    with as_librdkafka(replicated.connect(living)) as connection:
        create_on(connection, "elsewhere", [living])
        replicated.local("pause", frozen, "--machine")
        wait_until_replaced(replicated, frozen)
        assert produce(connection, "elsewhere", batch(b"x")) == (0, 0)
        wait_until(lambda: produce(connection, TOPIC, batch(b"x"), partition=mine)[0] == NOT_LEADER,
                   "it is redirected")
        assert connection.closed()
    replicated.local("resume", frozen)


def test_the_option_keeps_librdkafka_connections_open(three):
    three.start("--set", "disabled.differences=refresh-on-lost-leader")
    three("topic", "create", TOPIC, "-p", PARTITIONS, "-r", 3)
    frozen, living, mine = one_that_hangs(three)
    with as_librdkafka(three.connect(living)) as connection:
        assert metadata(connection, TOPIC) == [0]
        three.local("pause", frozen, "--machine")
        wait_until_replaced(three, frozen)
        assert produce(connection, TOPIC, batch(b"x"), partition=mine) == (0, 0)
    three.local("resume", frozen)


@OPEN_AND_SECURE
def test_every_produce_is_answered_and_only_acknowledged_ones_are_stored(replicated):
    frozen, living, mine = one_that_hangs(replicated)
    with as_librdkafka(replicated.connect(living)) as connection:
        assert metadata(connection, TOPIC) == [0]
        replicated.local("pause", frozen, "--machine")
        # The first waits until the frozen broker is out of the in-sync replicas.
        count = 0
        try:
            while (outcome := produce(connection, TOPIC, batch(b"x"), partition=mine))[0] == 0:
                assert outcome[1] == count
                count += 1
            assert outcome[0] == NOT_LEADER
            assert connection.closed()
        except ConnectionError:
            pass  # this process was too slow: the broker had closed an idle connection
    assert count > 0
    replicated.local("resume", frozen)
    assert len(replicated.consume(TOPIC)) == count


def test_records_without_acks_are_stored_whatever_happens_to_the_connection(replicated):
    frozen, living, mine = one_that_hangs(replicated)
    unacknowledged = request(produce_body(TOPIC, batch(b"x"), mine, acks=0))
    with as_librdkafka(replicated.connect(living)) as early, as_librdkafka(replicated.connect(living)) as late:
        early.send(unacknowledged)
        assert metadata(early, TOPIC) == metadata(late, TOPIC) == [0]
        replicated.local("pause", frozen, "--machine")
        assert late.closed()
        late.send(unacknowledged)
        early.send(unacknowledged)
        wait_until(lambda: end_offset(early, TOPIC, mine) == (0, 3), "all are stored")
    replicated.local("resume", frozen)


def test_a_waiting_fetch_is_answered_with_nothing_lost(replicated):
    frozen, living, mine = one_that_hangs(replicated)
    with as_librdkafka(replicated.connect(living)) as connection:
        replicated.local("pause", frozen, "--machine")
        with pytest.raises(ConnectionError):
            while True:
                connection.send(request(fetch_body(TOPIC, 0, partition=mine, wait_ms=300), 7))
                assert Answer(connection.receive()).i32() == 7
    replicated.local("resume", frozen)


def sends_away(cluster, broker):
    """Whether it ends the connection after an answer of who leads."""
    with cluster.connect(broker) as connection:
        assert metadata(connection, TOPIC) == [0]
        connection.socket.settimeout(2)
        try:
            return connection.closed()
        except TimeoutError:
            return False


def test_who_is_cut_off_from_all_others_sends_its_clients_to_them(replicated):
    cut_off = leaders(replicated)[0]
    assert not sends_away(replicated, cut_off)
    for other in others(cut_off):
        replicated.local("cut", cut_off, other)
    wait_until(lambda: sends_away(replicated, cut_off), "it knows that it may know nothing")
    # Those who were told by another that it leads are sent to ask again, once, when others lead.
    other = others(cut_off)[0]
    wait_until(lambda: not sends_away(replicated, other), "the others know who leads")
    replicated.local("heal")
    wait_until(lambda: not sends_away(replicated, cut_off), "it is heard again")
