"""How the leaders of a copy react to their source, which is a Moldau broker here."""

import pathlib
import re
import shutil
import time

from tests.harness.command import UNMET
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.batches import batch, record
from tests.support.link import (
    create_link,
    leader_of,
    log_start,
    partition_status,
    running_moldau,
    stored_batches,
    wait_for_end,
    wait_for_failure,
)
from tests.support.web import Metrics


def numbers(first: int, end: int) -> list[str]:
    return [str(number) for number in range(first, end)]


def test_missed_records_stop_a_partition_until_skipping_is_allowed(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "short", "-p", 1)
    source.produce("short", numbers(0, 10))
    create_link(destination, "short", source.address(), "short", "--set", "follow.log.start=false")
    wait_for_end(destination, "short", 10)
    destination("link", "pause", "short")
    source.produce("short", numbers(10, 25))
    source.produce("short", numbers(25, 30))
    source("topic", "trim", "short", "--to", 25, "--yes")
    destination("link", "resume", "short")
    status = wait_for_failure(destination, "short", "short")
    assert (status["failure"], status["failure_offset"]) == ("records_missed", 10)
    wait_until(lambda: Metrics(destination)("moldau_link_failed_partitions", link="short") == 1, "the metric")

    destination("link", "alter", "short", "--set", "skip.missed.records=true")
    destination("link", "resume", "short")
    wait_for_end(destination, "short", 30)
    assert destination.consume("short") == numbers(0, 10) + numbers(25, 30)
    wait_until(lambda: Metrics(destination)("moldau_link_missed_records_total", link="short") == 15, "the metric")
    documented = set(re.findall(r"`(moldau_link_\w+)", (ROOT / "docs/metrics.md").read_text(encoding="utf-8")))
    assert documented
    wait_until(lambda: documented <= Metrics(destination).names(), "all documented metrics appear")


def test_a_missed_tombstone_stops_a_compacted_copy_until_skipping_is_allowed(source: Cluster,
                                                                             destination: Cluster) -> None:
    source("topic", "create", "keyed", "-p", 1, "-c", "cleanup.policy=compact", "-c", "delete.retention.ms=1",
           "-c", "segment.ms=1", "-c", "min.cleanable.dirty.ratio=0")
    create_link(destination, "keyed", source.address(), "keyed")
    fillers: list[str] = []
    with source.connect() as connection:
        def write(key: bytes, value: bytes | None) -> None:
            assert calls.produce(connection, "keyed", batch(count=1, records=record(0, value, key=key)))[0] == 0

        def tombstone_is_gone() -> bool:
            fillers.append(str(len(fillers)))  # a new segment, so that the earlier ones are compacted
            write(fillers[-1].encode(), fillers[-1].encode())
            return not any(b"deleted key" in stored for stored in stored_batches(source.port, "keyed"))

        write(b"deleted key", b"outdated")
        wait_for_end(destination, "keyed", 1)
        destination("link", "pause", "keyed")
        write(b"deleted key", None)
        time.sleep(2.1)  # a copy counts as behind after at least 2 s
        wait_until(tombstone_is_gone, "the source has compacted the key away")
    destination("link", "resume", "keyed")
    status = wait_for_failure(destination, "keyed", "keyed")
    assert (status["failure"], status["failure_offset"]) == ("records_missed", 1)
    assert "delete.retention.ms" in status["error"]

    destination("link", "alter", "keyed", "--set", "skip.missed.records=true")
    destination("link", "resume", "keyed")
    wait_for_end(destination, "keyed", 2 + len(fillers))
    assert destination.consume("keyed") == ["outdated", *fillers]


def test_a_deleted_or_recreated_source_topic_stops_its_copy_and_keeps_its_records(source: Cluster,
                                                                                  destination: Cluster) -> None:
    topics = ("gone", "gone-and-back")
    source("topic", "create", *topics, "-p", 1)
    create_link(destination, "gone", source.address(), "gone*")
    for topic in topics:
        source.produce(topic, ["old"])
        wait_for_end(destination, topic, 1)
    source("topic", "delete", *topics)
    source("topic", "create", "gone-and-back", "-p", 1)
    source.produce("gone-and-back", ["new", "newer"])
    for topic in topics:
        assert wait_for_failure(destination, "gone", topic)["failure"] == "topic_deleted"
        assert destination.consume(topic) == ["old"]
    assert "gone-0 has failed" in destination("link", "promote", "gone", code=UNMET).err

    destination("link", "failover", "gone", "--topic", "gone", "--yes")
    destination.produce("gone", ["kept"])
    destination("topic", "delete", "gone-and-back")
    wait_for_end(destination, "gone-and-back", 2)
    assert [destination.consume(topic) for topic in topics] == [["old", "kept"], ["new", "newer"]]


def test_a_copy_starts_at_a_time(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "timed", "-p", 2)
    now = int(time.time() * 1000)
    with source.connect() as connection:
        for partition, age in ((0, 9000), (0, 3000), (1, 9000)):
            assert calls.produce(connection, "timed", batch(b"a", b"b", timestamp=now - age), partition)[0] == 0
    create_link(destination, "timed", source.address(), "timed", "--from", f"@{now - 5000}")
    wait_for_end(destination, "timed", 4)
    wait_for_end(destination, "timed", 2, partition=1)
    with destination.connect() as connection:
        wait_until(lambda: [log_start(connection, "timed", p) for p in (0, 1)] == [2, 2], "both start at that time")


def test_the_rate_limit_holds_back_a_copy_until_it_is_removed(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "slow", "-p", 1)
    with source.connect() as connection:
        for _ in range(5):
            assert calls.produce(connection, "slow", batch(b"x" * 10_000))[0] == 0
    create_link(destination, "slow", source.address(), "slow", "--set", "max.bytes.per.second=1")
    wait_for_end(destination, "slow", 1)  # a batch is never split
    wait_until(lambda: Metrics(destination)("moldau_link_lag_records", link="slow") == 4, "the metric")
    wait_until(lambda: partition_status(destination, "slow", "slow")["lag_records"] == 4, "the status")
    wait_until(lambda: partition_status(destination, "slow", "slow")["lag_ms"], "the status shows a lag in time")
    destination("link", "alter", "slow", "--delete", "max.bytes.per.second")
    wait_for_end(destination, "slow", 5)


def test_a_source_that_lost_records_or_is_another_cluster_is_not_copied(destination: Cluster,
                                                                        tmp_path: pathlib.Path) -> None:
    folder, backup = tmp_path / "source", tmp_path / "backup"
    with running_moldau(folder) as source:
        source("topic", "create", "lossy", "lossy-not", "-p", 1)
        source.produce("lossy", numbers(0, 5))
        source.local("stop")
        shutil.copytree(folder, backup)
        source.start()
        source.produce("lossy", numbers(5, 10))
        create_link(destination, "lossy", source.address(), "lossy*")
        wait_for_end(destination, "lossy", 10)
        source.local("stop")

        shutil.rmtree(folder)
        source.start()
        source("topic", "create", "lossy", "-p", 1)
        source.produce("lossy", numbers(100, 120))
        wait_until(lambda: "cluster" in (partition_status(destination, "lossy", "lossy")["error"] or ""),
                   "the status names the other cluster")
        destination("link", "pause", "lossy")
        source.local("stop")

        # The restored source has other records at the same offsets, in the same leader epoch.
        shutil.rmtree(folder)
        backup.rename(folder)
        source.start()
        source.produce("lossy", numbers(200, 210))
        source.produce("lossy-not", numbers(0, 3))
        destination("link", "resume", "lossy")
        assert wait_for_failure(destination, "lossy", "lossy")["failure"] == "diverged"
        wait_for_end(destination, "lossy-not", 3)
        assert destination.consume("lossy") == numbers(0, 10)


def test_a_new_leader_continues_the_copy(source: Cluster, tmp_path: pathlib.Path) -> None:
    source("topic", "create", "moving", "-p", 3)
    with running_moldau(tmp_path / "three", brokers=3) as three, source.connect() as connection:
        create_link(three, "moving", source.address(), "moving")
        for partition in range(3):
            wait_for_end(three, "moving", 0, partition)
        assert 2 in [leader_of(three, "moving", partition) for partition in range(3)]
        for number in range(200):
            if number == 100:
                three.local("kill", 2)
            for partition in range(3):
                assert calls.produce(connection, "moving", batch(b"%d" % number), partition)[0] == 0
        for partition in range(3):
            wait_for_end(three, "moving", 200, partition)
            leader = leader_of(three, "moving", partition)
            assert stored_batches(three.port + leader, "moving", partition) == stored_batches(
                source.port, "moving", partition)
