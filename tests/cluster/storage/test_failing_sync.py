"""A node whose syncs fail: without its metadata log it ends, and others take over."""

import pathlib

import pytest

from tests.cluster.replication.test_replication import others, partitions, wait_until_in_sync
from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import produce
from tests.support.wire import Connection

SHIM = pathlib.Path(BINARY).resolve().parent / "libmoldau_disk_shim.so"
TOPIC = "events"


def leader_of(cluster, to=0):
    found = partitions(cluster, to, TOPIC)
    return found[0]["leader"] if found else -1


@pytest.fixture
def failing(three, tmp_path):
    """A cluster, the leader of its partition, and the file by which that one's syncs fail."""
    fault = tmp_path / "fault"
    three.start()
    three("topic", "create", TOPIC, "-p", 1, "-r", 3)
    wait_until(lambda: leader_of(three) >= 0, "it is led")
    leader = leader_of(three)
    three.produce(TOPIC, ["before"])
    three.local("kill", leader)
    three.local("start", leader, env={
        "LD_PRELOAD": str(SHIM), "DISK_SHIM_NOTES": str(tmp_path / "notes"),
        "DISK_SHIM_KEPT": str(tmp_path / "kept"), "DISK_SHIM_FAULT": str(fault),
        "ASAN_OPTIONS": "verify_asan_link_order=0"})
    wait_until_in_sync(three, [0, 1, 2], topic=TOPIC)
    three("partition", "elect", TOPIC)
    wait_until(lambda: leader_of(three) == leader, "it leads again")
    return three, leader, fault


def test_who_can_not_write_the_metadata_ends(failing):
    cluster, leader, fault = failing
    left = others(leader)[0]
    fault.write_text("fail", encoding="ascii")
    cluster.run("topic", "create", "another", "-r", 2, to=left)
    wait_until(lambda: cluster.broker(leader)["state"] == "stopped", "it ends by itself")
    log = "".join(p.read_text(encoding="utf-8") for p in cluster.folder.glob(f"broker-{leader}/*.log"))
    assert "metadata log failed" in log
    wait_until(lambda: leader_of(cluster, left) not in (leader, -1), "another one leads")
    with Connection(cluster.port + leader_of(cluster, left)) as new:
        assert produce(new, TOPIC, batch(b"after")) == (0, 1)
    fault.unlink()
    cluster.local("start", leader)
    wait_until_in_sync(cluster, [0, 1, 2], topic=TOPIC)
