"""Sources for cluster links, and comparisons of a source with its copy."""

import contextlib
import itertools
import pathlib
import struct
from collections.abc import Iterator, Sequence
from typing import Any

import pytest

from tests.harness.apache_kafka import Kafka, install_kafka
from tests.harness.command import OK, CommandResult, moldau
from tests.harness.local import Cluster
from tests.harness.nodes import healthy
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls
from tests.support.login import Login
from tests.support.registries import Skip
from tests.support.wire import Body, Connection

KAFKA_SETTINGS = ("group.initial.rebalance.delay.ms=0\noffsets.topic.num.partitions=2\n"
                  "transaction.state.log.num.partitions=2\nlog.cleaner.backoff.ms=100\n"
                  "auto.create.topics.enable=false\n")
# Leaders move only when a test stops a broker.
MOLDAU_SETTINGS = ("group.initial.rebalance.delay.ms=0", "balancer.enable=false", "auto.leader.rebalance.enable=false")
QUICK = ("--set", "sync.interval.ms=100", "--set", "sync.groups.interval.ms=100", "--set", "promote.quiet.ms=100")
# For a transaction that must stay open until its test ends it.
NO_TRANSACTION_TIMEOUT = {"transaction.timeout.ms": 900_000}
BATCH_HEADER_BYTES = 61
# NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS and the other errors of a produce that clients retry.
RETRIABLE_ERRORS = (3, 5, 6, 7, 19, 20)


class SourceKafka(Kafka):
    """Apache Kafka with a JVM that starts quickly. Calling it runs a `moldau` client command against it."""

    jvm = ("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.awt.headless=true")

    def storage_tool(self, node: int) -> list[str]:
        return [*self.jvm, *super().storage_tool(node)]

    def __call__(self, *arguments: object, code: int = OK, **how: Any) -> CommandResult:
        result = moldau(*arguments, "-b", self.addresses(), **how)
        assert result.code == code, result
        return result

    def connect(self, node: int = 0) -> Connection:
        connection = Connection(self.port(node))
        connection.socket.settimeout(TIMEOUT_SECONDS)
        return connection

    def create_topic(self, topic: str, *arguments: object, partitions: int = 1) -> None:
        """Returns once all nodes know the topic and its leaders serve it. Kafka responds before that."""
        self("topic", "create", topic, "-p", partitions, *arguments)
        for node, partition in itertools.product(self.ids, range(partitions)):
            wait_for_end(self, topic, 0, partition, to=node)


@contextlib.contextmanager
def running_kafka(folder: pathlib.Path, settings: str = "", ids: Sequence[int] = (0,),
                  port: int | None = None) -> Iterator[SourceKafka]:
    """A running Apache Kafka. Skips the test if it can't be downloaded."""
    try:
        libraries = install_kafka()
    except Skip as error:
        pytest.skip(f"Apache Kafka can't be installed: {error}")
    with SourceKafka(libraries, folder, port or free_port(len(ids)), ids=ids) as kafka:
        kafka.make(KAFKA_SETTINGS + settings)
        kafka.start()
        healthy(kafka)
        yield kafka


@contextlib.contextmanager
def running_moldau(folder: pathlib.Path, *settings: str, brokers: int = 1, secure: bool = False) -> Iterator[Cluster]:
    """A running cluster."""
    with contextlib.closing(Cluster(folder, brokers=brokers, secure=secure)) as cluster:
        cluster.start(*(f"--set={setting}" for setting in (*MOLDAU_SETTINGS, *settings)))
        yield cluster


def create_link(cluster: Cluster, link: str, source: str, topics: str, *arguments: object) -> None:
    """A link that syncs often and promotes quickly. It copies only the groups whose names begin like its topics."""
    cluster("link", "create", link, "--source", source, "--topic", topics, "--group", f"{topics}*", *QUICK, *arguments)


def link_status(cluster: Cluster, link: str, to: int = 0) -> Any:
    return cluster("link", "status", link, "-o", "json", to=to).json


def partition_status(cluster: Cluster, link: str, topic: str, partition: int = 0, to: int = 0) -> Any:
    """An empty dict until the link has created the partition."""
    rows = [row for found in link_status(cluster, link, to)["topics"] if found["name"] == topic
            for row in found["partitions"] if row["partition"] == partition]
    return rows[0] if rows else {}


def wait_for_failure(cluster: Cluster, link: str, topic: str) -> Any:
    """Returns the status of partition 0 once it has stopped."""
    wait_until(lambda: partition_status(cluster, link, topic).get("failure"), f"{topic}-0 fails")
    return partition_status(cluster, link, topic)


def leader_of(cluster: Cluster | SourceKafka, topic: str, partition: int = 0, to: int = 0) -> int:
    """The leader that broker `to` knows, or -1. It may be outdated."""
    with cluster.connect(to) as connection:
        if calls.metadata(connection, topic, create=False) != [0]:
            return -1
        return int(calls.leaders(connection, topic).get(partition, -1))


def wait_for_end(cluster: Cluster | SourceKafka, topic: str, end: int, partition: int = 0, to: int = 0) -> None:
    """Waits until the partition has committed exactly the offsets below `end`. A link's status shows that later."""
    def has_end() -> bool:
        leader = leader_of(cluster, topic, partition, to)
        if leader < 0:
            return False
        with contextlib.suppress(ConnectionRefusedError), cluster.connect(leader) as connection:
            return bool(calls.end_offset(connection, topic, partition) == (0, end))
        return False

    wait_until(has_end, f"{topic}-{partition} ends at {end}")


def append(cluster: Cluster, topic: str, records: bytes) -> tuple[int, int]:
    """Sends an idempotent batch to partition 0 as a client does. Returns the final error and the offset."""
    def final_response() -> tuple[int, int] | None:
        leader = leader_of(cluster, topic)
        if leader < 0:
            return None
        with cluster.connect(leader) as connection:
            error, offset = calls.produce(connection, topic, records)
        return None if error in RETRIABLE_ERRORS else (error, offset)

    return wait_until(final_response, f"{topic}-0 has a leader that responds")


def log_start(connection: Connection, topic: str, partition: int = 0) -> int:
    response = connection.call(Body("ListOffsets", 2).i32(-1).i8(0).array(
        [topic], lambda b, t: b.string(t).array([partition], lambda b, p: b.i32(p).i64(-2))))
    response.i32()
    (_, ((_, error, _, offset),)), = response.array(lambda a: (a.string(), a.array(
        lambda a: (a.i32(), a.i16(), a.i64(), a.i64()))))
    assert error == 0
    return int(offset)


def stored_batches(port: int, topic: str, partition: int = 0) -> list[bytes]:
    """The batches with records that the leader on `port` serves, without the leader epoch, which a copy replaces."""
    batches: list[bytes] = []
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


def sync_status(cluster: Cluster, link: str, kind: str, to: int = 0) -> Any:
    """An empty dict until the link's supervisor has reported that kind of sync."""
    return next((row for row in link_status(cluster, link, to)["syncs"] if row["kind"] == kind), {})


def wait_for_note(cluster: Cluster, link: str, kind: str, text: str, to: int = 0) -> None:
    wait_until(lambda: text in (sync_status(cluster, link, kind, to).get("error") or ""), f"{kind} report '{text}'")


def wait_for_syncs(cluster: Cluster, link: str, *kinds: str) -> None:
    """Waits until the supervisor reports that these kinds of sync have succeeded, without a remark."""
    def succeeded() -> set[str]:
        return {row["kind"] for row in link_status(cluster, link)["syncs"]
                if row["age_ms"] is not None and not row["error"]}

    wait_until(lambda: succeeded() >= set(kinds), f"{', '.join(kinds)} are synced")


def commit(connection: Connection, group: str, topic: str, offset: int, epoch: int = -1, metadata: str = "") -> None:
    """Commits a position in partition 0 of a cluster with one broker, without being a member."""
    def is_committed() -> bool:
        connection.call(Body("FindCoordinator", 0).string(group))
        return calls.commit(connection, group, topic, offset, epoch, metadata)

    wait_until(is_committed, f"{group} commits")


def position(connection: Connection, group: str, topic: str) -> tuple[int, int, str] | None:
    """The offset, leader epoch and metadata in partition 0; None unless this broker has them."""
    response = connection.call(Body("OffsetFetch", 5).string(group).array(
        [topic], lambda b, t: b.string(t).array([0], Body.i32)))
    response.i32()
    topics = response.array(lambda a: (a.string(), a.array(lambda a: (a.i32(), a.i64(), a.i32(), a.string(), a.i16()))))
    found = [(offset, epoch, text) for _, rows in topics for _, offset, epoch, text, _ in rows if offset >= 0]
    return found[0] if found else None


def wait_for_position(cluster: Cluster, group: str, topic: str, offset: int, metadata: str = "") -> None:
    """Waits until a link has committed this position, in a cluster with one broker."""
    with cluster.connect() as connection:
        wait_until(lambda: position(connection, group, topic) == (offset, -1, metadata), f"{group} is at {offset}")


def unfinished_transactions(cluster: Cluster) -> list[str]:
    rows = cluster("transaction", "list", "-o", "json").json
    return [row["transactional_id"] for row in rows if row["state"].startswith(("Ongoing", "Prepare"))]


def properties_of(cluster: Cluster, user: str, password: str, file: pathlib.Path) -> pathlib.Path:
    """Writes the client properties with which a user logs in to a secured cluster."""
    admin = Login(cluster.folder / "client.properties")
    text = (cluster.folder / "client.properties").read_text()
    file.write_text(text.replace(f'"{admin.user}"', f'"{user}"').replace(admin.password, password)
                    .replace(admin.mechanism, "SCRAM-SHA-256"))
    return file
