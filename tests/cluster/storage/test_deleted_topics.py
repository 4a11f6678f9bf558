"""A topic that is erased while a broker is down leaves nothing there."""

import os
import signal

import pytest

from tests.harness.waiting import wait_until


def partitions(cluster, broker):
    """The directories of partitions that the broker has."""
    return sorted(p.name for p in (cluster.folder / f"broker-{broker}" / "data").glob("*.[0-9]*"))


@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGTERM])
def test_what_was_deleted_meanwhile_goes_at_the_start(three, how):
    three.start()
    for topic in ("kept", "gone"):
        three("topic", "create", topic, "--partitions", 2, "--replication-factor", 3)
        for partition in (0, 1):
            three.produce(topic, ["a", "b"], "--partition", partition)
    wait_until(lambda: len(partitions(three, 1)) == 4, "broker 1 has them all")
    os.kill(three.broker(1)["pid"], how)
    wait_until(lambda: three.broker(1)["state"] != "running", "it is down")
    foreign = three.folder / "broker-1" / "data" / "AAAAAAAAAAEAAAAAAAAAAg.0"
    foreign.mkdir()
    three("topic", "delete", "gone", "--erase")
    wait_until(lambda: len(partitions(three, 0)) == 2, "broker 0 has deleted its part")
    three.local("start", 1, "--detach")
    wait_until(lambda: len(partitions(three, 1)) == 3, "broker 1 deletes what it had")
    assert set(partitions(three, 1)) == {*partitions(three, 0), foreign.name}
    log = (three.folder / "broker-1" / "broker.log").read_text(encoding="utf-8")
    assert f"{foreign.name} belongs to no topic of this cluster" in log
