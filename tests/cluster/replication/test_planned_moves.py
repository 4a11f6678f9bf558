"""Producers that are still connected to the previous leader after a planned move."""

import contextlib

from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import as_librdkafka, create_on, end_offset, leaders, produce
from tests.support.cluster_state import ALL

TOPIC = "moving"
NOT_LEADER = 6


def wait_until_led_by(cluster, leader):
    for broker in ALL:
        with cluster.connect(broker) as connection:
            wait_until(lambda c=connection: leaders(c, TOPIC) == {0: leader}, f"broker {broker} knows the leader")
    with cluster.connect(leader) as connection:
        wait_until(lambda: end_offset(connection, TOPIC)[0] == 0, "the leader serves")


def test_an_idle_connection_closes_once_all_its_partitions_have_moved(three):
    three.start()
    with three.connect(0) as connection:
        create_on(connection, TOPIC, ALL)
        create_on(connection, "staying", [0])
    wait_until_led_by(three, 0)
    with contextlib.ExitStack() as stack:
        moved, partly_moved, idempotent, librdkafka = (stack.enter_context(three.connect(0)) for _ in range(4))
        for connection in (moved, partly_moved, as_librdkafka(librdkafka)):
            assert produce(connection, TOPIC, batch(b"before"))[0] == 0
        assert produce(idempotent, TOPIC, batch(b"before", producer=(7, 0, 0)))[0] == 0
        assert produce(partly_moved, "staying", batch(b"before"))[0] == 0
        three("broker", "drain", 0)
        assert moved.closed()

        # The others stay open. A forwarded batch could land behind a later one, so each is rejected.
        for connection in (partly_moved, idempotent, librdkafka):
            assert produce(connection, TOPIC, batch(b"after"))[0] == NOT_LEADER
        assert produce(partly_moved, "staying", batch(b"after")) == (0, 1)
    wait_until_led_by(three, 1)
    assert three.consume(TOPIC) == ["before"] * 4
