"""Clusters that grow, heal and shrink by the balancer, and the commands that drive it."""

import collections
import contextlib
import pathlib
import signal
import subprocess
from collections.abc import Iterator
from typing import Any

from tests.harness.command import ERROR, OK, TIMEOUT, USAGE, environment, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.cluster_state import ALL, states
from tests.support.web import Metrics
from tests.support.workload import Workload

TOPIC = "orders"
QUICK = ("--set=balancer.settle.ms=500", "--set=offsets.topic.num.partitions=6")
WAIT = ("--wait", "--timeout", 100)


@contextlib.contextmanager
def started(folder: pathlib.Path, brokers: int, *options: str) -> Iterator[Cluster]:
    """A running cluster with free ports for six brokers."""
    cluster = Cluster(folder / "cluster", brokers=brokers, port=free_port(6))
    with contextlib.closing(cluster):
        cluster.start(*options)
        yield cluster


def partitions(cluster: Cluster, topic: str = TOPIC) -> Any:
    return cluster("topic", "describe", topic, "-o", "json").json[0]["partitions"]


def replica_counts(cluster: Cluster, topic: str = TOPIC) -> collections.Counter[int]:
    return collections.Counter(broker for p in partitions(cluster, topic) for broker in p["replicas"])


def has_three_replicas_in_sync(cluster: Cluster) -> bool:
    return all(len(p["replicas"]) == len(p["isr"]) == 3 for p in partitions(cluster))


def balance_states(cluster: Cluster) -> dict[int, str]:
    return {b["broker"]: b["balance_state"] for b in cluster("broker", "list", "-o", "json").json}


def failed_produces(cluster: Cluster, brokers: range) -> float:
    """Includes those that the clients have retried, such as for too few in-sync replicas."""
    counter = "kafka_server_brokertopicmetrics_failedproducerequests_total"
    return sum(Metrics(cluster, broker)(counter, topic=TOPIC) for broker in brokers)


def grow_to_six(cluster: Cluster) -> None:
    assert cluster.local("add", 3, "-o", "json").json == {"added": [3, 4, 5]}
    brokers = cluster("balance", "status", *WAIT, "-o", "json").json["brokers"]
    assert [b["id"] for b in brokers] == list(range(6))
    for count in ("replicas", "leaders"):
        assert max(b[count] for b in brokers) - min(b[count] for b in brokers) <= 1, brokers
    assert replica_counts(cluster) == dict.fromkeys(range(6), 6)


def test_a_cluster_grows_heals_and_shrinks_under_load(tmp_path: pathlib.Path) -> None:
    with started(tmp_path, 3, *QUICK, "--set=balancer.broker.failure.timeout.ms=2000") as cluster:
        cluster("topic", "create", TOPIC, "-p", 12, "-r", 3)
        load = Workload(tmp_path, ",".join(map(cluster.address, ALL)), [TOPIC], "--rate", 200)
        with contextlib.closing(load):
            wait_until(lambda: load.counts()["acknowledged"], "a record is acknowledged")
            grow_to_six(cluster)

            assert failed_produces(cluster, range(6)) == 0
            cluster.local("kill", 5)
            wait_until(lambda: 5 not in replica_counts(cluster) and has_three_replicas_in_sync(cluster),
                       "the dead broker's replicas are replaced")

            resized = cluster("cluster", "resize", 3, *WAIT)
            assert "no replica is left on brokers 3,4,5" in resized.out and "--replicas=3" in resized.out
            assert replica_counts(cluster) == dict.fromkeys(ALL, 12)
            assert failed_produces(cluster, range(3)) == 0
            for broker in (5, 4, 3):
                assert cluster.local("remove").out == f"removed broker {broker}\n"
            assert list(states(cluster)) == [row["broker"] for row in cluster.status()] == ALL
            assert load.end(), load.log.read_text(encoding="utf-8")
        counts = load.counts()
        assert counts["refused"] == counts["fatal"] == 0 and counts["acknowledged"] > 100
        verdict = moldau("lab", "check", load.history, "-o", "json").json
        assert verdict["good"], verdict


def test_a_paused_balancer_only_plans_and_unsafe_resizes_are_refused(tmp_path: pathlib.Path) -> None:
    with started(tmp_path, 3, *QUICK) as cluster:
        cluster("topic", "create", TOPIC, "-p", 4, "-r", 3)
        assert "broker 2 can't leave" in cluster("cluster", "resize", 2, code=ERROR).err
        assert "controller remove 2" in cluster.local("remove", code=ERROR).err
        assert "Start 1 more broker" in cluster("cluster", "resize", 4).out

        cluster("balance", "pause")
        assert "balance resume" in cluster.local("add").err
        plan = wait_until(lambda: cluster("balance", "plan", "-o", "json").json["planned"], "moves are planned")
        assert {move["to"] for move in plan if not move["leadership"]} == {3}
        assert "balance resume" in cluster("balance", "status", *WAIT, code=ERROR).err
        assert "balance resume" in cluster("cluster", "resize", 3, code=ERROR).err
        assert cluster("cluster", "resize", 4, "-o", "json").json["leaving"] == []
        assert 3 not in replica_counts(cluster)

        cluster("balance", "resume")
        assert "the cluster is balanced" in cluster("cluster", "resize", 4, *WAIT).out
        assert replica_counts(cluster) == dict.fromkeys(range(4), 3)
        cluster("topic", "create", "wide", "-p", 1, "-r", 4)
        assert "wide" in cluster("cluster", "resize", 3, "--dry-run", code=ERROR).err
        cluster("topic", "delete", "wide")
        assert cluster("cluster", "resize", 3, "--dry-run", "-o", "json").json["leaving"] == [3]
        assert "broker.leaving" not in cluster("broker", "describe", 3, "-o", "json").json["config"]


def test_a_second_drain_waits_and_a_decommission_outlives_a_restart(tmp_path: pathlib.Path) -> None:
    with started(tmp_path, 3, "--set=balancer.settle.ms=600000") as cluster:
        cluster.local("add", 2)
        cluster("topic", "create", TOPIC, "-p", 10, "-r", 3)
        assert any({3, 4} <= set(p["replicas"]) for p in partitions(cluster))
        cluster("broker", "drain", 3, *WAIT)
        second = cluster("broker", "drain", 4, "--wait", "--timeout", 2, "-o", "json", code=TIMEOUT)
        assert "broker 4 can't stop yet" in second.err and not second.json["can_restart"]
        cluster("broker", "undrain", 3)
        cluster("broker", "drain", 4, *WAIT)

        cluster("broker", "decommission", 4, "--wait")
        cluster.local("restart", 4)
        cluster("topic", "create", "after", "-p", 5, "-r", 3)
        assert 4 not in replica_counts(cluster, "after")
        wait_until(lambda: balance_states(cluster)[4] == "cordoned", "it is listed as cordoned")
        cluster("broker", "decommission", 4, "--cancel")
        cluster("topic", "create", "cancelled", "-p", 5, "-r", 3)
        assert 4 in replica_counts(cluster, "cancelled")

        cluster("cluster", "resize", 4, *WAIT)
        cluster.local("kill", 4)
        wait_until(lambda: states(cluster)[4] == "fenced" and balance_states(cluster)[4] == "left", "it has left")
        assert cluster("cluster", "status").out.endswith("  left 4\n")
        cluster("wait", "ready")
        cluster.local("kill", 3)
        assert "broker 3 still has" in cluster("broker", "unregister", 3).err


def test_a_lost_voter_is_replaced(tmp_path: pathlib.Path) -> None:
    with started(tmp_path, 3) as cluster:
        cluster.local("add")
        cluster.local("kill", 2)
        assert "no running node with the controller role" in cluster("controller", "replace", 2, code=ERROR).err
        cluster("controller", "replace", 2, 2, code=USAGE)
        assert cluster.voters() == ALL
        cluster.local("add", "--controller")
        assert cluster("controller", "replace", 2, "-o", "json").json == {"added": 4, "removed": 2}
        assert cluster.voters() == [0, 1, 4]
        cluster.local("kill", 1)
        cluster("topic", "create", "decided-by-0-and-4", "-r", 1)


def test_the_foreground_and_later_starts_follow_added_and_removed_brokers(tmp_path: pathlib.Path) -> None:
    cluster = Cluster(tmp_path / "cluster", brokers=2, secure=True, port=free_port(3))
    command = [BINARY, "local", "start", "--brokers", 1, "--secure", "--port", cluster.port, "--dir", cluster.folder,
               "--set=offsets.topic.replication.factor=1"]
    with contextlib.closing(cluster), subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True,
                                                       env=environment()) as foreground:
        try:
            assert foreground.stdout and foreground.stdout.readline() == "ready\n"
            cluster.local("add", 2)
            cluster.local("remove", 1)
        finally:
            foreground.send_signal(signal.SIGINT)
        assert foreground.wait(TIMEOUT_SECONDS) == OK
        assert [(row["broker"], row["state"]) for row in cluster.status()] == [(0, "stopped"), (2, "stopped")]
        assert "does not run" in cluster.local("add", code=ERROR).err
        cluster.start()
        assert states(cluster) == {0: "active", 2: "active"}
        assert cluster.voters() == [0]
