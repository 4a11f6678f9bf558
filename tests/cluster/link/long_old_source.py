"""The oldest supported source, Kafka 2.1: no topic ids, no flexible versions, no quota API, old record formats.

SOURCE_KAFKA_RELEASE selects another release before 4.0."""

import os
from collections.abc import Iterator

import confluent_kafka
import pytest

from tests.harness.command import OK, CommandResult, moldau
from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.harness.zookeeper_kafka import BROKER, ZooKeeperKafka, install_zookeeper_kafka
from tests.support.link import KAFKA_SETTINGS, wait_for_end, wait_for_failure, wait_for_syncs
from tests.support.registries import Skip

RELEASE = os.environ.get("SOURCE_KAFKA_RELEASE", "2.1.1")


@pytest.fixture(scope="module")
def old_nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ZooKeeperKafka]:
    try:
        libraries = install_zookeeper_kafka(RELEASE)
    except Skip as error:
        pytest.skip(f"Apache Kafka {RELEASE} can't be installed: {error}")
    with ZooKeeperKafka(libraries, tmp_path_factory.mktemp("old") / "nodes", free_port(2)) as nodes:
        nodes.make()
        # Since 3.0 a broker writes old record formats only with an old protocol version.
        nodes.add_properties(BROKER, KAFKA_SETTINGS + "inter.broker.protocol.version=2.8\n" * RELEASE.startswith("3."))
        nodes.start()
        wait_until_serving(nodes)
        yield nodes


@pytest.fixture
def old(old_nodes: ZooKeeperKafka) -> str:
    return old_nodes.addresses()


def wait_until_serving(nodes: ZooKeeperKafka) -> None:
    def serves() -> bool:
        nodes.check()
        return moldau("topic", "create", "ready", "-p", 1, "-r", 1, "--if-not-exists", "-b",
                      nodes.addresses()).code == OK

    wait_until(serves, f"Apache Kafka {RELEASE} serves")


def run(address: str, *arguments: object, stdin: str = "") -> CommandResult:
    result = moldau(*arguments, "-b", address, stdin=stdin)
    assert result.code == OK, result
    return result


def committed_records(address: str, topic: str) -> list[tuple[int, int, bytes]]:
    """The offset, timestamp and value of each record that read_committed sees."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": "unused", "fetch.wait.max.ms": 10,
                                         "enable.auto.commit": False, "enable.partition.eof": True})
    consumer.assign([confluent_kafka.TopicPartition(topic, 0, confluent_kafka.OFFSET_BEGINNING)])
    records = []
    while not (message := consumer.poll(TIMEOUT_SECONDS)).error():
        records.append((message.offset(), message.timestamp()[1], message.value()))
    consumer.close()
    return records


def test_records_transactions_options_and_positions_move(old: str, destination: Cluster) -> None:
    run(old, "topic", "create", "orders", "-p", 1, "-r", 1, "-c", "retention.ms=31536000000")
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        run(old, "produce", "orders", "--compression", codec, stdin=f"{codec * 100}\n" * 2)
    run(old, "group", "seek", "billing", "orders", "--to", 3, "--yes")
    destination("link", "create", "old", "--source", old, "--topic", "orders",
                "--set", "promote.quiet.ms=0")
    wait_for_end(destination, "orders", 10)

    producer = confluent_kafka.Producer({"bootstrap.servers": old, "transactional.id": "shop"})
    producer.init_transactions(TIMEOUT_SECONDS)
    for value, end in ((b"aborted", producer.abort_transaction), (b"committed", producer.commit_transaction)):
        producer.begin_transaction()
        producer.produce("orders", value)
        producer.flush()
        end()
    wait_for_end(destination, "orders", 14)
    wait_for_syncs(destination, "old", "topics", "options", "groups", "acls")
    destination("link", "promote", "old")

    copied = committed_records(destination.address(0), "orders")
    assert [offset for offset, _, _ in copied] == [*range(10), 12]
    assert copied == committed_records(old, "orders")
    assert "31536000000" in destination("topic", "describe", "orders").out
    positions = destination("group", "describe", "billing", "-o", "json").json[0]["partitions"]
    assert [position["committed"] for position in positions] == [3]


def test_an_old_record_format_stops_its_partition_with_the_reason(old: str, destination: Cluster) -> None:
    run(old, "topic", "create", "legacy", "-p", 1, "-r", 1, "-c", "message.format.version=0.10.2")
    producer = confluent_kafka.Producer({"bootstrap.servers": old})
    producer.produce("legacy", b"x")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    destination("link", "create", "legacy", "--source", old, "--topic", "legacy")
    assert wait_for_failure(destination, "legacy", "legacy")["failure"] == "old_format"


def test_a_truncated_source_is_detected_without_the_epoch_in_fetch(old_nodes: ZooKeeperKafka, old: str,
                                                                   destination: Cluster) -> None:
    run(old, "topic", "create", "cut", "-p", 1, "-r", 1)
    run(old, "produce", "cut", stdin="kept\n")
    segment, = (old_nodes.home(BROKER) / "data/cut-0").glob("*.log")
    kept_bytes = segment.stat().st_size
    run(old, "produce", "cut", stdin="lost\n")
    destination("link", "create", "cut", "--source", old, "--topic", "cut")
    wait_for_end(destination, "cut", 2)
    destination("link", "pause", "cut")

    old_nodes.stop_one(BROKER)
    os.truncate(segment, kept_bytes)
    (old_nodes.home(BROKER) / "data/.kafka_cleanshutdown").unlink()
    old_nodes.start(BROKER)
    wait_until_serving(old_nodes)
    for value in ("other", "later"):
        run(old, "produce", "cut", stdin=value)
    destination("link", "resume", "cut")

    assert wait_for_failure(destination, "cut", "cut")["failure"] == "diverged"
    assert destination.consume("cut") == ["kept", "lost"]
