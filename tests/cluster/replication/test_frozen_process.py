"""A frozen process: its watchdog makes it look dead, and it returns without a restart."""

import os
import signal
import time

import pytest

from tests.harness.children import watchdog_of
from tests.harness.ports import refuses
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import end_offset, leaders, metadata, produce, produce_body
from tests.support.cluster_state import ALL, leader, others, wait_until_healthy
from tests.support.wire import request

TOPIC = "events"
NOT_LEADER = 6
# Longer than the watchdog's default timeout, which is two fifths of the session.
FREEZE_SECONDS = 2


def start(cluster, *options):
    cluster.start("--set=balancer.enable=false", *options)
    cluster("topic", "create", TOPIC, "-p", 3, "-r", 3)
    wait_until_healthy(cluster)


def leaders_at(cluster, broker):
    with cluster.connect(broker) as connection:
        return leaders(connection, TOPIC)


@pytest.mark.parametrize("is_controller", [True, False])
def test_a_frozen_leader_looks_dead_until_it_resumes(three, is_controller):
    start(three, "--set=broker.session.timeout.ms=6000")
    active, _ = wait_until(lambda: leader(three), "there is an active controller")
    frozen = active if is_controller else others(active)[0]
    living = others(frozen)[0]
    partition = next(p for p, broker in leaders_at(three, living).items() if broker == frozen)
    pid = three.broker(frozen)["pid"]
    with three.connect(frozen) as connection:
        assert produce(connection, TOPIC, batch(b"a"), partition=partition) == (0, 0)
        three.local("pause", frozen)
        assert connection.closed()
    assert refuses(three.address(frozen))
    wait_until(lambda: leaders_at(three, living)[partition] in others(frozen), "another broker leads")
    wait_until(lambda: any(f"broker {frozen} fenced: connection refused" in three.log(b) for b in others(frozen)),
               "it is fenced as a dead broker")

    # Its session has not timed out, and it can't learn of its successor. Still it must not acknowledge a record.
    for other in others(frozen):
        three.local("cut", frozen, other)
    three.local("resume", frozen)
    wait_until(lambda: not refuses(three.address(frozen)), "it listens again")
    with three.connect(frozen) as connection:
        assert produce(connection, TOPIC, batch(b"b"), partition=partition, acks=1)[0] == NOT_LEADER
    three.local("heal")
    wait_until_healthy(three)
    assert three.broker(frozen)["pid"] == pid
    assert "so its watchdog closed all connections" in three.log(frozen)
    with three.connect(leaders_at(three, living)[partition]) as connection:
        assert end_offset(connection, TOPIC, partition) == (0, 1)


def test_requests_that_arrive_during_a_short_pause_are_served(three):
    """The watchdog waits three seconds."""
    start(three, "--set=broker.session.timeout.ms=7500")
    paused = leaders_at(three, 0)[0]
    pid = three.broker(paused)["pid"]
    with three.connect(paused) as connection:
        assert produce(connection, TOPIC, batch(b"before")) == (0, 0)
        os.kill(pid, signal.SIGSTOP)
        connection.send(request(produce_body(TOPIC, batch(b"during"), acks=0)))
        time.sleep(FREEZE_SECONDS)
        os.kill(pid, signal.SIGCONT)
        assert produce(connection, TOPIC, batch(b"after")) == (0, 2)


def survives_a_freeze(cluster, broker):
    with cluster.connect(broker) as connection:
        assert metadata(connection, TOPIC) == [0]
        cluster.local("pause", broker)
        time.sleep(FREEZE_SECONDS)
        cluster.local("resume", broker)
        return metadata(connection, TOPIC) == [0]


def test_connections_stay_open_if_no_peer_could_take_over(three):
    start(three)
    for broker in others(0):
        three.local("pause", broker, "--machine")
    assert survives_a_freeze(three, 0)


def test_the_option_keeps_connections_open(three):
    start(three, "--set=disabled.differences=close-when-frozen")
    assert watchdog_of(three.broker(0)["pid"]) is None
    assert survives_a_freeze(three, 0)


def test_a_broker_serves_and_warns_after_its_watchdog_is_killed(three):
    start(three)
    os.kill(watchdog_of(three.broker(0)["pid"]), signal.SIGKILL)
    wait_until(lambda: "no watchdog" in three.log(0), "the broker has warned")
    assert survives_a_freeze(three, 0)
    assert three.log(0).count("no watchdog") == 1


def test_the_watchdog_ends_with_its_broker(three):
    start(three)
    pids = [three.broker(broker)["pid"] for broker in ALL]
    assert all(watchdog_of(pid) for pid in pids)
    os.kill(pids[0], signal.SIGKILL)
    wait_until(lambda: watchdog_of(pids[0]) is None, "the watchdog has ended")
    wait_until(lambda: refuses(three.address(0)), "its port is closed")
    three.local("pause", 1, "--machine")
    three.local("stop")
    assert not any(watchdog_of(pid) for pid in pids)
