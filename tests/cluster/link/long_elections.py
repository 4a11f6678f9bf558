"""Elections and open transactions at a source of three Apache Kafka nodes."""

import subprocess
from collections.abc import Iterator

import pytest
from confluent_kafka import Producer

from tests.harness.local import Cluster
from tests.harness.nodes import ALL, healthy
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.programs import java
from tests.support.link import (
    NO_TRANSACTION_TIMEOUT,
    SourceKafka,
    create_link,
    link_status,
    partition_status,
    running_kafka,
    wait_for_end,
)


@pytest.fixture(scope="module")
def three(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SourceKafka]:
    with running_kafka(tmp_path_factory.mktemp("three") / "nodes", "auto.leader.rebalance.enable=false\n",
                       ids=ALL) as nodes:
        yield nodes


def write(source: SourceKafka, topic: str, *values: object) -> None:
    source("produce", topic, stdin="".join(f"{value}\n" for value in values))


def read_in_group(address: str, topic: str, count: int) -> list[tuple[int, ...]]:
    """The offsets and leader epochs that a Java consumer gets."""
    command = [str(word) for word in java.command("moldau.GroupReader", address, topic, f"{topic}-readers", count)]
    lines = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=True).stdout
    return [tuple(map(int, line.split())) for line in lines.splitlines()]


def test_a_java_group_continues_although_the_sources_epoch_is_higher(three: SourceKafka, destination: Cluster) -> None:
    java.install()
    three.create_topic("epochs", "-r", 1)
    for move in range(50):
        three("partition", "move", "epochs:0", "--to", move % 2, "--wait")
    write(three, "epochs", *range(6))
    before = read_in_group(three.addresses(), "epochs", 3)
    assert [offset for offset, epoch in before if epoch >= 49] == [0, 1, 2]
    create_link(destination, "epochs", three.addresses(), "epochs")
    destination("link", "promote", "epochs")
    assert [offset for offset, _ in read_in_group(destination.address(), "epochs", 3)] == [3, 4, 5]


def test_new_producers_after_a_failover_with_an_open_transaction(three: SourceKafka, destination: Cluster) -> None:
    three.create_topic("torn")
    old = [f"old {number}" for number in range(5)]
    for value in old:
        write(three, "torn", value)
    unfinished = Producer({"bootstrap.servers": three.addresses(), "transactional.id": "torn",
                           **NO_TRANSACTION_TIMEOUT})
    unfinished.init_transactions(TIMEOUT_SECONDS)
    unfinished.begin_transaction()
    unfinished.produce("torn", b"never committed")
    assert unfinished.flush(TIMEOUT_SECONDS) == 0
    create_link(destination, "torn", three.addresses(), "torn")
    wait_for_end(destination, "torn", 6)
    assert "open since offset 5" in destination("link", "failover", "torn", "--yes").err
    unfinished.abort_transaction(TIMEOUT_SECONDS)
    new = [f"new {number}" for number in range(10)]
    for value in new:
        destination.produce("torn", [value])
    assert destination("consume", "torn", "--exit").out.splitlines() == old + new


def test_an_unclean_election_stops_only_the_partitions_that_diverge(three: SourceKafka, destination: Cluster) -> None:
    lossy = ("unclean", "unclean-paused")
    for topic in lossy:
        three.create_topic(topic, "-r", 2, "-c", "unclean.leader.election.enable=true")
        three("partition", "move", f"{topic}:0", "--to", "0,1", "--wait")
        write(three, topic, "shared")
    three.create_topic("unclean-safe", "-r", 3)
    create_link(destination, "unclean", three.addresses(), "unclean*")
    for topic in lossy:
        wait_for_end(destination, topic, 1)
    three.stop_one(1)
    for topic in lossy:
        write(three, topic, "lost at the source")
        wait_for_end(destination, topic, 2)
    destination("link", "pause", "unclean", "--topic", "unclean-paused")
    three.kill(0)
    three.start(1)
    for topic in lossy:
        three("produce", topic, "--timeout", TIMEOUT_SECONDS, stdin="other\nlonger\n")
    three.start(0)
    healthy(three)
    destination("link", "resume", "unclean", "--topic", "unclean-paused")

    wait_until(lambda: link_status(destination, "unclean")["failed"] == 2, "both partitions have stopped")
    for topic in lossy:
        status = partition_status(destination, "unclean", topic)
        assert (status["failure"], status["failure_offset"]) == ("diverged", 1)
        assert destination("consume", topic, "--exit").out.splitlines() == ["shared", "lost at the source"]
    write(three, "unclean-safe", "still copied")
    wait_for_end(destination, "unclean-safe", 1)
