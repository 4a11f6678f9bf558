"""Sources for cluster links, and comparisons of a source with its copy."""

import contextlib
import pathlib
import struct
import subprocess
from collections.abc import Iterator, Sequence
from typing import Any

import pytest

from tests.harness.apache_kafka import Kafka, install_kafka
from tests.harness.command import OK, CommandResult, moldau
from tests.harness.local import Cluster
from tests.harness.nodes import healthy
from tests.harness.ports import free_port
from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.wire import Body, Connection

KAFKA_SETTINGS = ("group.initial.rebalance.delay.ms=0\noffsets.topic.num.partitions=2\n"
                  "transaction.state.log.num.partitions=2\nlog.cleaner.backoff.ms=100\n"
                  "auto.create.topics.enable=false\n")
BATCH_HEADER_BYTES = 61


class SourceKafka(Kafka):
    """Apache Kafka with a JVM that starts quickly. Calling it runs a `moldau` client command against it."""

    jvm = ("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.awt.headless=true")

    def storage_tool(self, node: int) -> list[str]:
        return [*self.jvm, *super().storage_tool(node)]

    def __call__(self, *arguments: object, code: int = OK, **how: Any) -> CommandResult:
        result = moldau(*arguments, "-b", self.addresses(), **how)
        assert result.code == code, result
        return result


@contextlib.contextmanager
def running_kafka(folder: pathlib.Path, settings: str = "", ids: Sequence[int] = (0,),
                  port: int | None = None) -> Iterator[SourceKafka]:
    """A running Apache Kafka. Skips the test if it can't be downloaded."""
    try:
        libraries = install_kafka()
    except (OSError, subprocess.CalledProcessError) as error:
        pytest.skip(f"Apache Kafka can't be installed: {error}")
    with SourceKafka(libraries, folder, port or free_port(len(ids)), ids=ids) as kafka:
        kafka.make(KAFKA_SETTINGS + settings)
        kafka.start()
        healthy(kafka)
        yield kafka


@contextlib.contextmanager
def running_moldau(folder: pathlib.Path, *settings: str, brokers: int = 1) -> Iterator[Cluster]:
    """A running cluster."""
    with contextlib.closing(Cluster(folder, brokers=brokers)) as cluster:
        cluster.start("--set=group.initial.rebalance.delay.ms=0", *(f"--set={setting}" for setting in settings))
        yield cluster


def create_link(cluster: Cluster, link: str, source: str, topics: str, *arguments: object) -> None:
    """A link that syncs often. It copies only the groups whose names begin like its topics."""
    cluster("link", "create", link, "--source", source, "--topic", topics, "--group", f"{topics}*",
            "--set", "sync.interval.ms=200", *arguments)


def link_status(cluster: Cluster, link: str, to: int = 0) -> Any:
    return cluster("link", "status", link, "-o", "json", to=to).json


def partition_status(cluster: Cluster, link: str, topic: str, partition: int = 0, to: int = 0) -> Any:
    """An empty dict until the link has created the partition."""
    rows = [row for found in link_status(cluster, link, to)["topics"] if found["name"] == topic
            for row in found["partitions"] if row["partition"] == partition]
    return rows[0] if rows else {}


def wait_for_end(cluster: Cluster, link: str, topic: str, end: int, partition: int = 0, to: int = 0) -> None:
    """Waits until the copy has committed exactly the offsets below `end`."""
    wait_until(lambda: partition_status(cluster, link, topic, partition, to).get("end_offset") == end,
               f"{topic}-{partition} is copied up to {end}")


def log_start(connection: Connection, topic: str, partition: int = 0) -> int:
    answer = connection.call(Body("ListOffsets", 2).i32(-1).i8(0).array(
        [topic], lambda b, t: b.string(t).array([partition], lambda b, p: b.i32(p).i64(-2))))
    answer.i32()
    (_, ((_, error, _, offset),)), = answer.array(lambda a: (a.string(), a.array(
        lambda a: (a.i32(), a.i16(), a.i64(), a.i64()))))
    assert error == 0
    return int(offset)


def stored_batches(port: int, topic: str, partition: int = 0) -> list[bytes]:
    """The batches with records that the leader on `port` serves, without the leader epoch, which a copy replaces."""
    batches = []
    with Connection(port) as connection:
        offset = log_start(connection, topic, partition)
        while True:
            error, high_watermark, data = calls.fetch(connection, topic, offset, partition=partition)
            assert error == 0
            if offset >= high_watermark or not data:
                return batches
            while len(data) >= BATCH_HEADER_BYTES:
                base_offset, length = struct.unpack_from(">qi", data)
                if len(data) < 12 + length:
                    break
                (last_delta,), (count,) = struct.unpack_from(">i", data, 23), struct.unpack_from(">i", data, 57)
                if count > 0:
                    batches.append(data[:12] + data[16:12 + length])
                offset, data = base_offset + last_delta + 1, data[12 + length:]
