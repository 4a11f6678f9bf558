"""Records acknowledged under one log.sync.method are found after a restart with another."""

import pytest

from tests.harness.waiting import wait_until

METHODS = ["journal", "partition", "filesystem", "journal"]
MANY = 1000


@pytest.mark.parametrize("killed", [True, False], ids=["killed", "stopped"])
def test_each_method_continues_where_another_stopped(cluster, killed):
    values = []
    journal = cluster.folder / "broker-0/data/journal"

    def produce_many():
        """Uses keys, so that all partitions sync."""
        more = [str(len(values) + i) for i in range(MANY)]
        cluster.produce("orders", [f"{value}:{value}" for value in more], "--batch", 1, "--key-separator", ":")
        values.extend(more)

    for number, method in enumerate(METHODS):
        cluster.start(f"--set=log.sync.method={method}")
        wait_until(lambda: cluster.run("topic", "list").code == 0, "the broker serves")
        if number == 0:
            cluster("topic", "create", "orders", "--partitions", 50)
        # Overlayfs, which containers use, can't have a journal; there the option has no effect.
        possible = "log.sync.method has no effect" not in cluster.log()
        produce_many()
        # The journal is created once there are many syncs per second, and holds only later records.
        if method == "journal" and possible:
            wait_until(lambda: journal.exists() or produce_many(), "there is a journal")
        produce_many()
        assert journal.exists() == (method == "journal" and possible)
        assert sorted(cluster.consume("orders")) == sorted(values)
        if killed:
            cluster.local("kill", 0)
        cluster.local("stop")
        if not killed:
            assert not journal.exists()
