"""All nodes go down, and one of them stays down or returns damaged. No acknowledged record is lost."""

import os
import signal

import pytest

from tests.harness.command import TIMEOUT
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import web
from tests.support.cluster_state import health, wait_until_healthy

VALUES = [f"value {n}" for n in range(20)]


@pytest.fixture
def loaded(three):
    three.start()
    three("topic", "create", "orders", "-p", 1, "-r", 3)
    three("wait", "isr")
    for value in VALUES[:2]:
        three.produce("orders", [value])
    three.produce("orders", VALUES[2:])
    return three


def partition(cluster, to=0):
    return cluster("topic", "describe", "orders", "-o", "json", to=to).json[0]["partitions"][0]


def segment(cluster, broker):
    return next(cluster.folder.glob(f"broker-{broker}/**/*.0/*.log"))


def logs(cluster):
    return "".join(p.read_text(encoding="utf-8") for p in cluster.folder.glob("broker-*/broker.log"))


@pytest.fixture
def dark(loaded):
    """All nodes are down: 0 and 1 are killed, and 2 is frozen, so that connections to it are not refused."""
    pids = [row["pid"] for row in loaded.status()]
    for pid in pids:
        os.killpg(pid, signal.SIGSTOP)
    try:
        for broker in (0, 1):
            loaded.local("kill", broker)
        yield loaded
    finally:
        if loaded.broker(2)["pid"] == pids[2]:
            loaded.local("kill", 2)


def start_both(cluster):
    cluster.local("start", 0, "--timeout", 0.001, code=TIMEOUT)  # it can't serve until the second node runs
    cluster.local("start", 1, "--timeout", TIMEOUT_SECONDS)


def test_two_nodes_serve_while_the_third_stays_dark(dark):
    start_both(dark)
    wait_until(lambda: sorted(partition(dark)["isr"]) == [0, 1], "both are in sync")
    assert dark.consume("orders") == VALUES
    assert "may be lost" not in logs(dark)


def test_a_log_that_lost_its_tail_does_not_truncate_the_other(dark):
    os.truncate(segment(dark, 1), segment(dark, 1).stat().st_size - 1)
    start_both(dark)
    dark.local("kill", 2)
    dark.local("start", 2)
    wait_until_healthy(dark)
    assert dark.consume("orders") == VALUES


def test_a_broker_that_cannot_open_its_log_lets_others_lead(loaded):
    leader = partition(loaded)["leader"]
    loaded.local("stop")
    segment(loaded, leader).unlink()
    loaded.start()
    wait_until_healthy(loaded)
    assert loaded.consume("orders") == VALUES


def test_a_sole_replica_without_its_log_is_reported_everywhere(cluster):
    cluster.start()
    cluster("topic", "create", "orders", "-p", 1)
    cluster.produce("orders", VALUES)
    cluster.local("stop")
    lost = segment(cluster, 0)
    kept = lost.rename(cluster.folder / "kept")
    cluster.start()
    wait_until(lambda: health(cluster)["offline_partitions"] == ["orders-0"], "it is offline")
    assert not health(cluster)["healthy"]
    assert health(cluster)["offline_replicas"] == [{"partition": "orders-0", "broker": 0}]
    status, text = web.get(cluster, "/readyz")
    assert status == 503
    assert "orders-0" in text
    cluster.local("stop")
    kept.rename(lost)
    cluster.start()
    wait_until(lambda: health(cluster)["healthy"], "it leads again")
    assert cluster.consume("orders") == VALUES
