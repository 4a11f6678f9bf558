"""Cut-overs and lag that take seconds of real time to show."""

import concurrent.futures
import pathlib
import re
from typing import Any

from tests.harness.children import spawn
from tests.harness.command import UNMET, environment
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, poll, wait_until
from tests.support.link import create_link, leader_of, link_status, running_moldau, sync_status, wait_for_end


def test_a_failover_ends_after_every_process_was_killed(source: Cluster, tmp_path: pathlib.Path) -> None:
    source("topic", "create", "held", "-p", 3)
    for partition in range(3):
        source.produce("held", [f"old {partition}"], "-p", partition)
    with running_moldau(tmp_path / "cluster", brokers=3) as cluster:
        create_link(cluster, "held", source.address(), "held", "--set", "replication.factor=1")
        for partition in range(3):
            wait_for_end(cluster, "held", 1, partition)
        leaders = [leader_of(cluster, "held", partition) for partition in range(3)]
        assert 2 in leaders
        # Its partition has no other replica, so the topic can't leave `stopping`.
        cluster.local("kill", 2)

        def status() -> Any:
            return link_status(cluster, "held")["topics"][0]

        def ended() -> list[bool]:
            return [row["promoted_at"] == 1 for row in status()["partitions"]]

        failover = spawn([cluster.program, "link", "failover", "held", "--yes", "-b", cluster.address(), "--timeout",
                          TIMEOUT_SECONDS], env=environment())
        try:
            wait_until(lambda: ended() == [leader != 2 for leader in leaders], "the other partitions have ended")
        finally:
            failover.kill()
            failover.wait()
        assert status()["state"] == "stopping"
        for broker in (0, 1):
            cluster.local("kill", broker)
        cluster.start()
        wait_until(lambda: status()["state"] == "writable", "the cut-over has ended")
        for partition in range(3):
            cluster.produce("held", ["new"], "-p", partition)
            assert cluster.consume("held", "-p", partition) == [f"old {partition}", "new"]


def test_by_default_a_promotion_waits_for_a_slow_producer(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "rare", "rare-taken", "-p", 1)
    destination("topic", "create", "rare-taken", "-p", 1)  # so that no stall of this test ends the promotion
    create_link(destination, "rare", source.address(), "rare*")
    destination("link", "alter", "rare", "--delete", "promote.quiet.ms")

    def names_the_pauses() -> bool:
        obstacles = sync_status(destination, "rare", "promotion").get("error") or ""
        return bool(re.search(r"written at the source with pauses of about \d+ s: rare\b", obstacles))

    def write_and_pause() -> bool | None:
        source.produce("rare", ["a"])
        return poll(names_the_pauses, seconds=2, interval=0.1)

    wait_for_end(destination, "rare", 0)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        promoting = pool.submit(destination, "link", "promote", "rare", "--timeout", TIMEOUT_SECONDS, code=UNMET)
        wait_until(write_and_pause, "the promotion waits for the producer")
        destination("link", "resume", "rare")
        promoting.result()


def test_a_frozen_source_is_not_caught_up_with(source: Cluster, destination: Cluster) -> None:
    """The last test of this file, as the source may fence itself when it wakes up."""
    source("topic", "create", "frozen", "-p", 1)
    create_link(destination, "frozen", source.address(), "frozen", "--wait")
    source.local("pause", 0, "--machine")
    try:
        wait_until(lambda: (link_status(destination, "frozen")["lag_ms"] or 0) > 1000, "the lag grows")
        assert not link_status(destination, "frozen")["caught_up"]
    finally:
        source.local("resume", 0)
    destination("link", "status", "frozen", "--wait")
