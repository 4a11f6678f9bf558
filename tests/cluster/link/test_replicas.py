"""Every replica of a copy takes part in a cut-over."""

import pathlib
from collections.abc import Iterator

import pytest

from tests.cluster.transactions.test_transactions import producer, read
from tests.harness.command import moldau
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.batches import batch
from tests.support.calls import leaders, produce
from tests.support.link import create_link, partition_status, running_moldau, stored_batches, wait_for_end

PRODUCER = 4000
POLICY_VIOLATION = 44


@pytest.fixture(scope="module")
def three(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with running_moldau(tmp_path_factory.mktemp("three") / "cluster", brokers=3) as cluster:
        yield cluster


def leader_of(cluster: Cluster, topic: str) -> int:
    with cluster.connect() as connection:
        return int(leaders(connection, topic)[0])


def append(cluster: Cluster, topic: str, records: bytes) -> tuple[int, int]:
    """The error and the offset."""
    with cluster.connect(leader_of(cluster, topic)) as connection:
        error, offset = produce(connection, topic, records)
    return error, offset


def wait_until_in_sync(cluster: Cluster) -> None:
    cluster("wait", "ready", "--brokers", cluster.brokers)
    cluster("wait", "isr")


def test_a_failover_aborts_open_transactions_and_forgets_producers(source: Cluster, three: Cluster) -> None:
    source("topic", "create", "paid", "-p", 1)
    for sequence in range(2):
        assert append(source, "paid", batch(b"old %d" % sequence, producer=(PRODUCER, 0, sequence))) == (0, sequence)
    unfinished = producer(source, "payer")
    unfinished.begin_transaction()
    unfinished.produce("paid", "open")
    assert unfinished.flush(TIMEOUT_SECONDS) == 0
    create_link(three, "paid", source.address(), "paid")
    wait_for_end(three, "paid", "paid", 3)
    own = [batch(b"own %d" % sequence, producer=(PRODUCER, 0, sequence)) for sequence in range(2)]
    assert append(three, "paid", own[0])[0] == POLICY_VIOLATION

    three("link", "failover", "paid", "--yes")
    status = partition_status(three, "paid", "paid")
    assert (status["promoted_at"], [one["first_offset"] for one in status["aborted_transactions"]]) == (3, [2])
    wait_until(lambda: append(three, "paid", own[0]) == (0, 4), "the batch is no duplicate of the source's")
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
    wait_until(lambda: read(three, "paid") == ["old 0", "old 1", "own 0", "own 1", "paid"], "all is committed")


def test_a_reversal_cuts_every_replica(destination: Cluster, three: Cluster) -> None:
    primary, standby = three, destination
    primary("topic", "create", "orders", "-p", 1, "-r", 3)
    primary.produce("orders", ["a", "b"])
    create_link(standby, "dr", primary.address(), "orders")
    wait_for_end(standby, "dr", "orders", 2)
    standby("link", "failover", "dr", "--yes")
    unfinished = producer(primary, "orderer")
    unfinished.begin_transaction()
    unfinished.produce("orders", "lost")
    assert unfinished.flush(TIMEOUT_SECONDS) == 0
    standby.produce("orders", ["c", "d"])

    primary.local("kill", 2)
    primary("link", "reverse", "dr", "--source", standby.address(), "--yes")
    wait_for_end(primary, "dr", "orders", 4)
    unfinished.abort_transaction(TIMEOUT_SECONDS)  # its marker must not reach the copy
    primary.local("restart", 2)
    wait_until_in_sync(primary)
    standby.produce("orders", ["e"])
    wait_for_end(primary, "dr", "orders", 5)
    assert stored_batches(primary.port + leader_of(primary, "orders"), "orders") == stored_batches(
        standby.port, "orders")
    assert read(primary, "orders") == list("abcde")
    for broker in range(3):
        assert set_aside(primary.folder / f"broker-{broker}/data") == ["lost"]


def set_aside(folder: pathlib.Path) -> list[str]:
    shown = moldau("partition", "set-aside", "show", "orders", "-p", 0, "--dir", folder, "-o", "json")
    return [record["value"] for record in shown.json_lines]
