"""python/moldau_broker, with the program on PATH. `./dev release wheel` tries it as installed."""

import json
import os
import pathlib
import signal
import subprocess
import sys

import pytest
from moldau_broker import Cluster, ClusterError

from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls, wire

KILLED_TEST = """
import json, os, pathlib, signal, pytest

@pytest.mark.moldau(brokers=3, options={"auto.create.topics.enable": False})
def test(moldau_cluster):
    moldau_cluster.kill(0)
    moldau_cluster.start(0)
    moldau_cluster.pause(1)
    pathlib.Path("status.json").write_text(json.dumps(moldau_cluster.status()))
    os.killpg(0, signal.SIGKILL)
"""


@pytest.fixture(autouse=True)
def program_on_path(tmp_path, monkeypatch):
    (tmp_path / "moldau").symlink_to(pathlib.Path(BINARY).resolve())
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))


def are_gone(nodes):
    return not any(os.path.exists(f"/proc/{node['pid']}/exe") or os.path.exists(node["data"]) for node in nodes)


def test_faults_and_their_inverses(monkeypatch):
    monkeypatch.setenv("KAFKA_NODE_ID", "of the application")
    monkeypatch.setenv("CLUSTER_ID", "of the application")
    with Cluster() as cluster:
        cluster.create_topic("orders", partitions=3, configs={"cleanup.policy": "compact,delete"})
        assert {cluster.leader("orders", partition) for partition in range(3)} == {0, 1, 2}
        cluster.cut(0, 1)
        cluster.pause(1)
        cluster.kill(2)
        assert [(node["state"], node["cut_from"]) for node in cluster.status()] == [
            ("running", [1]), ("paused", [0]), ("stopped", [])]
        cluster.resume(1)
        cluster.heal()
        cluster.start(2)
        nodes = cluster.status()
        assert [(node["state"], node["cut_from"]) for node in nodes] == [("running", [])] * 3
        with pytest.raises(ClusterError, match="broker 7"):
            cluster.kill(7)
    assert are_gone(nodes)
    with pytest.raises(ClusterError, match="is closed"):
        cluster.start(0)


def test_a_second_failover_and_an_outage():
    with Cluster(secure=True) as cluster:
        cluster.create_topic("orders", replication_factor=3)
        cluster.restart(cluster.leader("orders"))
        cluster.wait_until_in_sync()
        first = cluster.leader("orders")
        cluster.kill(first)
        wait_until(lambda: cluster.leader("orders") != -1, "another broker leads")
        cluster.kill(cluster.leader("orders"))
        assert cluster.leader("orders") == -1
        cluster.kill(next(node["broker"] for node in cluster.status() if node["state"] == "running"))
        assert cluster.leader("orders") == -1


def test_disk_faults_need_to_be_enabled():
    with Cluster(brokers=1) as cluster, pytest.raises(ClusterError, match="without disk faults.*disk_faults=True"):
        cluster.lose_power(0)
    with Cluster(brokers=1, disk_faults=True) as cluster:
        for inject, fault in ((cluster.slow_disk, "slow"), (cluster.fill_disk, "full"), (cluster.fail_disk, "failed")):
            inject(0)
            assert cluster.status()[0]["disk_fault"] == fault
        cluster.heal()
        for end in (cluster.stop, cluster.lose_power, cluster.lose_disk):
            end(0)
            assert cluster.status()[0]["state"] == "stopped"
            cluster.start(0)


def test_an_aimed_fault_must_hit():
    with Cluster(brokers=1) as cluster:
        port = int(cluster.bootstrap_servers.split(":")[1])
        with cluster.aim("close before Metadata") as fault, wire.Connection(port) as connection:
            with pytest.raises(ConnectionError):
                calls.metadata(connection, "orders")
            fault.wait_for_hit()
        with pytest.raises(ClusterError, match="no request has hit"), cluster.aim("hold after EndTxn"):
            pass
        assert cluster.status()[0]["aimed_faults"] == []


def test_a_killed_pytest_leaves_nothing_behind(tmp_path):
    (tmp_path / "test_killed.py").write_text(KILLED_TEST, encoding="ascii")
    done = subprocess.run([sys.executable, "-B", "-m", "pytest", "-p", "moldau_broker.pytest_plugin"], cwd=tmp_path,
                          env={**os.environ, "PYTHONPATH": str(ROOT / "python")}, start_new_session=True,
                          timeout=TIMEOUT_SECONDS, check=False)
    assert done.returncode == -signal.SIGKILL
    nodes = json.loads((tmp_path / "status.json").read_bytes())
    wait_until(lambda: are_gone(nodes), "the brokers and their data are gone")


def test_a_failed_start_says_why_and_leaves_nothing_behind(tmp_path):
    with pytest.raises(ClusterError, match=r"num\.partitions"):
        Cluster(brokers=1, options={"num.partitons": 2})
    (tmp_path / "moldau").unlink()
    with pytest.raises(ClusterError, match="no `moldau` on PATH"):
        Cluster()
    assert not list(tmp_path.iterdir())
