"""A leader that was deposed, and does not know it: it says nothing that is wrong by now."""

import time

import pytest

from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import fetch, leaders, produce

TOPIC = "events"
PARTITIONS = 3
NOT_LEADER = 6


@pytest.fixture
def replicated(three):
    three.start()
    three("topic", "create", TOPIC, "-p", PARTITIONS, "-r", 3)
    return three


def leaders_by(cluster, broker):
    with cluster.connect(broker) as connection:
        return leaders(connection, TOPIC)


def end_of_more(cluster, leader, partition):
    """Writes; connections end where clients were told of a leader that is lost."""
    try:
        with cluster.connect(leader) as connection:
            if produce(connection, TOPIC, batch(b"b"), partition=partition)[0] != 0:
                return None
            error, end, _ = fetch(connection, TOPIC, 0, partition=partition)
            return end if error == 0 and end > 10 else None
    except ConnectionError:
        return None


@pytest.mark.parametrize("of_the_controller", [True, False])
def test_what_others_have_is_not_past_the_end(replicated, of_the_controller):
    active = replicated("controller", "status", "-o", "json").json["leader"]
    stopped = active if of_the_controller else (active + 1) % 3
    living = (stopped + 1) % 3
    partition = next(p for p, who in leaders_by(replicated, living).items() if who == stopped)
    consumers = [replicated.connect(stopped) for _ in range(4)]
    assert produce(consumers[0], TOPIC, batch(b"a"), partition=partition) == (0, 0)
    assert all(leaders(connection, TOPIC)[partition] == stopped for connection in consumers)

    def led_by_another():
        leader = leaders_by(replicated, living)[partition]
        return (leader,) if leader not in (stopped, -1) else None

    replicated.local("pause", stopped, "--machine")
    leader, = wait_until(led_by_another, "another leads")
    end = wait_until(lambda: end_of_more(replicated, leader, partition), "more is written")

    # As consumers ask that have read to the end, and take the one that was stopped for the leader:
    # at once, when it still does so itself, while it learns better, and while it lags.
    replicated.local("resume", stopped)
    told = []
    until = time.monotonic() + 3
    while time.monotonic() < until:
        for connection in consumers:
            told.append(fetch(connection, TOPIC, end, partition=partition)[0])
    assert set(told) <= {0, NOT_LEADER}
    wait_until(lambda: fetch(consumers[0], TOPIC, end, partition=partition)[0] == 0, "it follows")
    for connection in consumers:
        connection.socket.close()
