"""Every replica of a copy takes part in a cut-over."""

import pathlib
from collections.abc import Iterator

import pytest

from tests.cluster.storage.test_scrub import WHOLE, closed_segments, flip
from tests.cluster.transactions.test_transactions import producer
from tests.harness.command import moldau
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls
from tests.support.batches import batch
from tests.support.link import (
    NO_TRANSACTION_TIMEOUT,
    append,
    create_link,
    leader_of,
    partition_status,
    running_moldau,
    stored_batches,
    unfinished_transactions,
    wait_for_end,
)

PRODUCER = 4000
POLICY_VIOLATION = 44
SETTINGS = ("log.scrub.interval.ms=500", "log.scrub.bytes.per.second=100000000")


@pytest.fixture(scope="module")
def three(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with running_moldau(tmp_path_factory.mktemp("three") / "cluster", *SETTINGS, brokers=3) as cluster:
        yield cluster


def wait_until_in_sync(cluster: Cluster) -> None:
    cluster("wait", "ready", "--brokers", cluster.brokers, "--timeout", TIMEOUT_SECONDS)
    cluster("wait", "isr", "--timeout", TIMEOUT_SECONDS)


def test_a_damaged_segment_of_a_copy_is_repaired_from_another_replica(source: Cluster, three: Cluster) -> None:
    source("topic", "create", "worn", "-p", 1, "-c", "segment.bytes=2000")
    with source.connect() as connection:
        for number in range(12):
            assert calls.produce(connection, "worn", batch(b"%d" % number * 500))[0] == 0
    create_link(three, "worn", source.address(), "worn")
    wait_for_end(three, "worn", 12)
    victim = leader_of(three, "worn")
    segment = closed_segments(three, victim)[0]
    intact = segment.read_bytes()
    flip(segment)
    wait_until(lambda: WHOLE in three.log(victim), "the segment is repaired")
    assert segment.read_bytes() == intact
    source.produce("worn", ["later"])
    wait_for_end(three, "worn", 13)
    wait_until_in_sync(three)
    assert three.consume("worn") == source.consume("worn")


def test_a_failover_aborts_open_transactions_and_forgets_producers(source: Cluster, three: Cluster) -> None:
    source("topic", "create", "paid", "-p", 1)
    for sequence in range(2):
        assert append(source, "paid", batch(b"old %d" % sequence, producer=(PRODUCER, 0, sequence))) == (0, sequence)
    unfinished = producer(source, "payer", **NO_TRANSACTION_TIMEOUT)
    unfinished.begin_transaction()
    unfinished.produce("paid", "open")
    assert unfinished.flush(TIMEOUT_SECONDS) == 0
    create_link(three, "paid", source.address(), "paid")
    wait_for_end(three, "paid", 3)
    own = [batch(b"own %d" % sequence, producer=(PRODUCER, 0, sequence)) for sequence in range(2)]
    assert append(three, "paid", own[0])[0] == POLICY_VIOLATION

    three("link", "failover", "paid", "--yes")
    status = partition_status(three, "paid", "paid")
    assert (status["promoted_at"], [one["first_offset"] for one in status["aborted_transactions"]]) == (3, [2])
    assert append(three, "paid", own[0]) == (0, 4), "the batch is no duplicate of the source's"
    for broker in range(3):
        three.local("kill", broker)
    three.start()
    wait_until_in_sync(three)
    assert append(three, "paid", own[0]) == (0, 4), "a retry"
    three.local("restart", leader_of(three, "paid"))
    wait_until_in_sync(three)
    assert [append(three, "paid", one) for one in own] == [(0, 4), (0, 5)]
    successor = producer(three, "payer")
    successor.begin_transaction()
    successor.produce("paid", "paid")
    successor.commit_transaction(TIMEOUT_SECONDS)
    wait_for_end(three, "paid", 8)  # the commit marker
    assert three.consume("paid") == ["old 0", "old 1", "own 0", "own 1", "paid"]


def test_a_reversal_cuts_every_replica(destination: Cluster, three: Cluster) -> None:
    primary, standby = three, destination
    primary("topic", "create", "orders", "-p", 1, "-r", 3)
    primary.produce("orders", ["a", "b"])
    create_link(standby, "dr", primary.address(), "orders")
    wait_for_end(standby, "orders", 2)
    standby("link", "failover", "dr", "--yes")
    unfinished = producer(primary, "orderer", **NO_TRANSACTION_TIMEOUT)
    unfinished.begin_transaction()
    unfinished.produce("orders", "lost")
    assert unfinished.flush(TIMEOUT_SECONDS) == 0
    standby.produce("orders", ["c", "d"])

    primary.local("kill", 2)
    primary("link", "reverse", "dr", "--source", standby.address(), "--yes", "--timeout", TIMEOUT_SECONDS)
    wait_for_end(primary, "orders", 4)
    # The marker must not reach the copy. The producer itself may hang, if broker 2 was its coordinator.
    primary("transaction", "abort", "orderer", "--timeout", TIMEOUT_SECONDS)
    wait_until(lambda: not unfinished_transactions(primary), "the coordinator has sent the marker")
    primary.local("restart", 2)
    wait_until_in_sync(primary)
    standby.produce("orders", ["e"])
    wait_for_end(primary, "orders", 5)
    assert stored_batches(primary.port + leader_of(primary, "orders"), "orders") == stored_batches(
        standby.port, "orders")
    assert primary.consume("orders") == list("abcde")
    for broker in range(3):
        assert set_aside(primary.folder / f"broker-{broker}/data") == ["lost"]


def set_aside(folder: pathlib.Path) -> list[str]:
    shown = moldau("partition", "set-aside", "show", "orders", "-p", 0, "--dir", folder, "-o", "json")
    return [record["value"] for record in shown.json_lines]
