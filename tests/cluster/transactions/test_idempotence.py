"""Batches with sequence numbers, and what a producer is told of those that can't be taken."""

import contextlib

import pytest

from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import as_librdkafka, leaders, produce
from tests.support.wire import Connection

TOPIC = "events"
NONE, UNKNOWN_TOPIC, NOT_LEADER, NOT_ENOUGH_REPLICAS, OUT_OF_ORDER = 0, 3, 6, 19, 45


def numbered(sequence, count=1):
    values = [str(i).encode() for i in range(sequence, sequence + count)]
    return batch(*values, producer=(1000, 0, sequence))


@pytest.fixture
def kept_by_all(three):
    """A topic that is written to only while all three brokers have it."""
    three.start()
    three("topic", "create", TOPIC, "-r", 3, "-c", "min.insync.replicas=3")
    return three


def partition(cluster, to=0):
    return cluster("topic", "describe", TOPIC, "-o", "json", to=to).json[0]["partitions"][0]


def first_answer(client, records):
    """Of a broker that is about to lead."""
    error, = wait_until(lambda: {produce(client, TOPIC, records)[0]} - {UNKNOWN_TOPIC, NOT_LEADER},
                        "it is ready to lead")
    return error


@contextlib.contextmanager
def to_leader(cluster, leader):
    with as_librdkafka(Connection(cluster.port + leader)) as client:
        # Connections whose clients never asked there may be ended when a leader is lost.
        assert leaders(client, TOPIC)[0] == leader
        yield client


def test_what_was_sent_behind_a_refused_batch_is_refused_like_it(kept_by_all):
    leads = partition(kept_by_all)["leader"]
    with Connection(kept_by_all.port + leads) as first:
        assert first_answer(first, numbered(0, 2)) == NONE
    gone = next(b for b in (0, 1, 2) if b != leads)
    kept_by_all.local("kill", gone)
    wait_until(lambda: gone not in partition(kept_by_all, leads)["isr"], "too few are in sync")
    with to_leader(kept_by_all, leads) as client, to_leader(kept_by_all, leads) as other:
        assert produce(client, TOPIC, numbered(2))[0] == NOT_ENOUGH_REPLICAS
        kept_by_all("topic", "alter", TOPIC, "--set", "min.insync.replicas=2", to=leads)
        # What a client that may have five requests under way has sent behind it.
        wait_until(lambda: produce(other, TOPIC, numbered(4))[0] == OUT_OF_ORDER,
                   "the new minimum is known")
        error, _ = produce(client, TOPIC, numbered(4))
        assert error == NOT_ENOUGH_REPLICAS
        assert produce(client, TOPIC, numbered(2, 2)) == (NONE, 2)
        assert produce(client, TOPIC, numbered(4)) == (NONE, 4)
        # A gap that is nobody's fault but the client's.
        assert produce(client, TOPIC, numbered(9))[0] == OUT_OF_ORDER


def with_next_leader(three):
    """Kills the leader; a connection to the one after it."""
    died = partition(three)["leader"]
    three.local("kill", died)

    def leads(broker):
        with Connection(three.port + broker) as asked:
            return leaders(asked, TOPIC)[0] == broker
    leader, = wait_until(lambda: [b for b in (0, 1, 2) if b != died and leads(b)], "another one leads")
    return to_leader(three, leader)


def test_who_comes_to_a_new_leader_out_of_order_sends_the_same_again(three):
    """As librdkafka does now and then. After error 45 it would double records, under a new epoch."""
    three.start()
    three("topic", "create", TOPIC, "-r", 3)
    with Connection(three.port + partition(three)["leader"]) as client:
        assert first_answer(client, numbered(0, 20)) == NONE
    with with_next_leader(three) as client:
        assert first_answer(client, numbered(25)) == NOT_ENOUGH_REPLICAS
        assert produce(client, TOPIC, numbered(20, 5)) == (NONE, 20)
        assert produce(client, TOPIC, numbered(25)) == (NONE, 25)
        assert produce(client, TOPIC, numbered(30))[0] == OUT_OF_ORDER


def test_a_new_leader_takes_no_later_batch_before_the_first(three):
    """The one that died had both alone, and they are sent again in the wrong order."""
    three.start()
    three("topic", "create", TOPIC, "-r", 3)
    with with_next_leader(three) as client:
        assert first_answer(client, numbered(35)) == NOT_ENOUGH_REPLICAS
        assert produce(client, TOPIC, numbered(0, 35)) == (NONE, 0)
        assert produce(client, TOPIC, numbered(35)) == (NONE, 35)


def test_other_clients_are_not_made_to_wait_at_a_new_leader(three):
    """sarama gives up within 0.3 s, and its state may just have expired."""
    three.start()
    three("topic", "create", TOPIC, "-r", 3)
    with with_next_leader(three) as asked, Connection(asked.socket.getpeername()[1]) as client:
        assert first_answer(client, numbered(35)) == NONE
