"""Moving in from a real Apache Kafka."""

import concurrent.futures
import itertools
import threading
from typing import Any

from confluent_kafka import Consumer, Producer, TopicPartition

from tests.harness.command import UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.link import (
    NO_TRANSACTION_TIMEOUT,
    SourceKafka,
    create_link,
    log_start,
    stored_batches,
    wait_for_end,
    wait_for_note,
)

Record = tuple[int, int, bytes]  # partition, offset, value
PARTITIONS = 3


def produce_until(stop: threading.Event, address: str, topic: str, acknowledged: list[Record]) -> None:
    """Writes at least one round of records."""
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True})
    errors = []

    def on_delivery(error: Any, message: Any) -> None:
        if error:
            errors.append(error)
        else:
            acknowledged.append((message.partition(), message.offset(), message.value()))

    for number in itertools.count():
        for partition in range(PARTITIONS):
            producer.produce(topic, f"{address} {number}".encode(), partition=partition, on_delivery=on_delivery)
        producer.poll(0)
        if stop.wait(0.005):
            break
    assert producer.flush(TIMEOUT_SECONDS) == 0 and not errors


def consume(address: str, topic: str, count: int) -> list[Record]:
    """Reads as a member of a group, and commits exactly what it returns."""
    consumer = Consumer({"bootstrap.servers": address, "group.id": f"{topic}-readers",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([topic])
    records: list[Record] = []

    def has_read_all() -> bool:
        for message in consumer.consume(count - len(records), 0.05):
            assert not message.error()
            records.append((message.partition(), message.offset(), message.value()))
        return len(records) == count

    wait_until(has_read_all, f"the group reads {count} records")
    positions = {partition: offset + 1 for partition, offset, _ in records}
    consumer.commit(offsets=[TopicPartition(topic, *position) for position in positions.items()], asynchronous=False)
    consumer.close()
    return records


def read_all(address: str, topic: str, isolation: str) -> list[tuple[int, bytes | None, bytes | None]]:
    consumer = Consumer({"bootstrap.servers": address, "group.id": "unused", "enable.auto.commit": False,
                         "enable.partition.eof": True, "isolation.level": isolation, "fetch.wait.max.ms": 10})
    consumer.assign([TopicPartition(topic, 0, -2)])
    records = []
    while not (message := consumer.poll(TIMEOUT_SECONDS)).error():
        records.append((message.offset(), message.key(), message.value()))
    assert message.error().name() == "_PARTITION_EOF"
    consumer.close()
    return records


def wait_for_start(cluster: Cluster, topic: str, start: int) -> None:
    with cluster.connect() as connection:
        wait_until(lambda: log_start(connection, topic) == start, f"{topic}-0 starts at {start}")


def test_the_same_programs_continue_after_a_promotion(kafka: SourceKafka, destination: Cluster) -> None:
    kafka.create_topic("orders", partitions=PARTITIONS)
    written: list[Record] = []
    stop = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        producing = pool.submit(produce_until, stop, kafka.addresses(), "orders", written)
        try:
            read = consume(kafka.addresses(), "orders", 50)
            # No stall of the producer is long enough to pass for its end.
            create_link(destination, "old", kafka.addresses(), "orders", "--wait", "--set", "promote.quiet.ms=600000")
            promoting = pool.submit(destination, "link", "promote", "old", "--timeout", TIMEOUT_SECONDS, code=UNMET)
            read += consume(kafka.addresses(), "orders", 50)
            wait_for_note(destination, "old", "promotion", "still written at the source: orders-")
            destination("link", "resume", "old")
            assert "Copying continues" in promoting.result().err
        finally:
            stop.set()
        producing.result()
    assert "moldau link" in destination("produce", "orders", stdin="early\n", code=1).err

    destination("link", "alter", "old", "--set", "promote.quiet.ms=100")
    destination("link", "promote", "old")
    # The new producer has the id of the old one, as both clusters count from 0.
    produce_until(stop, destination.address(), "orders", written)
    read += consume(destination.address(), "orders", len(written) - len(read))
    assert sorted(read) == sorted(written)


def test_batches_are_copied_unchanged(kafka: SourceKafka, destination: Cluster) -> None:
    kafka.create_topic("mixed", "-c", "message.timestamp.type=LogAppendTime")
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        producer = Producer({"bootstrap.servers": kafka.addresses(), "compression.type": codec})
        for number in range(20):
            producer.produce("mixed", f"{codec} {number} " * 20, key=str(number), headers={"codec": codec})
        assert producer.flush(TIMEOUT_SECONDS) == 0
    kafka("topic", "trim", "mixed", "--to", 7, "--yes")  # inside a batch
    create_link(destination, "mixed", kafka.addresses(), "mixed")
    producer = Producer({"bootstrap.servers": kafka.addresses(), "transactional.id": "mixed", **NO_TRANSACTION_TIMEOUT})
    producer.init_transactions(TIMEOUT_SECONDS)
    for value, finish in (("committed", producer.commit_transaction), ("aborted", producer.abort_transaction),
                          ("open", producer.flush)):
        producer.begin_transaction()
        producer.produce("mixed", value)
        assert producer.flush(TIMEOUT_SECONDS) == 0
        finish(TIMEOUT_SECONDS)

    wait_for_end(destination, "mixed", 105)
    wait_for_start(destination, "mixed", 7)
    assert stored_batches(destination.port, "mixed") == stored_batches(kafka.port(0), "mixed")
    for isolation, count in (("read_uncommitted", 96), ("read_committed", 94)):
        records = read_all(destination.address(), "mixed", isolation)
        assert len(records) == count and records == read_all(kafka.addresses(), "mixed", isolation)
    kafka("topic", "trim", "mixed", "--to", 55, "--yes")
    wait_for_start(destination, "mixed", 55)  # although no record arrives


def test_a_compacted_log_keeps_its_gaps(kafka: SourceKafka, destination: Cluster) -> None:
    kafka.create_topic("keys", "-c", "cleanup.policy=compact", "-c", "segment.ms=1",
                       "-c", "min.cleanable.dirty.ratio=0")
    producer = Producer({"bootstrap.servers": kafka.addresses()})
    for number, keys in enumerate(("ab", "a", "cde", "b", "d", "a", "z")):
        for key in keys:
            producer.produce("keys", None if number == 5 else str(number), key=key, timestamp=10**12 + number * 10)
        assert producer.flush(TIMEOUT_SECONDS) == 0
    compacted = [(3, b"c", b"2"), (5, b"e", b"2"), (6, b"b", b"3"), (7, b"d", b"4"), (8, b"a", None), (9, b"z", b"6")]
    wait_until(lambda: read_all(kafka.addresses(), "keys", "read_committed") == compacted, "Kafka compacts the log")

    create_link(destination, "keys", kafka.addresses(), "keys")
    wait_for_end(destination, "keys", 10)
    destination.local("restart", 0)
    wait_for_end(destination, "keys", 10)
    assert read_all(destination.address(), "keys", "read_committed") == compacted
    producer.produce("keys", "later", key="y")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    wait_for_end(destination, "keys", 11)
