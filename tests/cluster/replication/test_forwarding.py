"""Produces that still reach the previous leader after a planned move."""

import concurrent.futures
import contextlib
import threading

import kafka
import pytest

from tests.cluster.conftest import OPEN_AND_SECURE
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import as_librdkafka, create_on, end_offset, leaders, produce, produce_body
from tests.support.cluster_state import ALL
from tests.support.wire import request

TOPIC = "moving"
NOT_LEADER = 6


@pytest.fixture
def replicated(three):
    """Broker 0 leads the topic's only partition."""
    three.start()
    with three.connect(0) as connection:
        create_on(connection, TOPIC, ALL)
    wait_until_led_by(three, 0)
    return three


def wait_until_led_by(cluster, leader):
    for broker in ALL:
        with cluster.connect(broker) as connection:
            wait_until(lambda c=connection: leaders(c, TOPIC) == {0: leader}, f"broker {broker} knows the leader")
    with cluster.connect(leader) as connection:
        wait_until(lambda: end_offset(connection, TOPIC)[0] == 0, "the leader serves")


def send_during(producer, first, action):
    """Sends numbers in pipelined bursts before, during and after the action. Returns the next number."""
    producer.send(TOPIC, b"%d" % first).get(60)  # connects to the leader
    done = threading.Event()

    def send():
        number, is_last = first + 1, False
        while not is_last:
            is_last = done.is_set()
            for future in [producer.send(TOPIC, b"%d" % n) for n in range(number, number + 10)]:
                future.get(60)
            number += 10
        return number

    with concurrent.futures.ThreadPoolExecutor() as pool:
        sending = pool.submit(send)
        try:
            action()
        finally:
            done.set()
        return sending.result()


def test_a_producer_without_retries_sees_no_error(replicated):
    def move(verb, broker, leader):
        replicated("broker", verb, broker)
        wait_until_led_by(replicated, leader)

    def move_around():
        move("drain", 0, leader=1)
        move("drain", 1, leader=2)
        move("undrain", 0, leader=0)
        move("drain", 0, leader=2)

    # With batch_size=0 each record is a request, of which five are in flight.
    producer = kafka.KafkaProducer(bootstrap_servers=replicated.address(2), acks=1, retries=0, batch_size=0)
    with contextlib.closing(producer):
        count = send_during(producer, 0, move_around)
        # The producer still writes to broker 0. It pauses, because a request that crosses the close would fail.
        replicated.local("restart", 0)
        replicated("wait", "isr")
        count = send_during(producer, count, lambda: move("drain", 2, leader=0))
    assert replicated.consume(TOPIC) == [str(number) for number in range(count)]


@OPEN_AND_SECURE
def test_batches_are_forwarded_in_order_until_their_client_writes_to_the_new_leader(replicated):
    with replicated.connect(0) as connection:
        create_on(connection, "staying", [0])
    replicated("broker", "drain", 0)
    wait_until_led_by(replicated, 1)
    with as_librdkafka(replicated.connect(0)) as librdkafka:
        assert produce(librdkafka, TOPIC, batch(b"rejected"))[0] == NOT_LEADER
    with replicated.connect(0) as idempotent:
        assert produce(idempotent, TOPIC, batch(b"rejected", producer=(7, 0, 0)))[0] == NOT_LEADER
    values = [str(number) for number in range(20)]
    with replicated.connect(0) as previous, replicated.connect(1) as new:
        # The first waits for its sync, so the others queue up behind it before any is forwarded.
        bodies = [produce_body("staying", batch(b"local")),
                  *(produce_body(TOPIC, batch(value.encode())) for value in values)]
        previous.send(b"".join(map(request, bodies)))
        for _ in bodies:
            previous.receive()
        assert produce(previous, TOPIC, batch(b"forwarded")) == (0, 20)
        assert produce(new, TOPIC, batch(b"direct")) == (0, 21)
        assert produce(previous, TOPIC, batch(b"overtaken"))[0] == NOT_LEADER
    assert replicated.consume(TOPIC) == [*values, "forwarded", "direct"]
