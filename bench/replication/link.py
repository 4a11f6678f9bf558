"""Measures a link from one node of Apache Kafka to one of Moldau, beside MirrorMaker 2 between the same two.

    ./dev bench link [--quick] [--only PART]... [--compression CODEC]

Parts: link and mirror-maker (each copies a backlog once to warm up and three times to be measured, and then follows a
producer of 5 MB/s), and promote. The table goes to standard output, and all measurements to BUILD/bench/link.json.
"""

import contextlib
import functools
import os
import random
import signal
import statistics
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import confluent_kafka

from bench.common import arguments
from bench.common.benchmark import Benchmark
from bench.common.report import markdown_table, spread, tell_failures
from bench.common.results import progress
from tests.harness import usage
from tests.harness.apache_kafka import Kafka, install_kafka
from tests.harness.children import spawn
from tests.harness.command import OK, moldau
from tests.harness.nodes import Moldau, Nodes, healthy
from tests.harness.paths import ROOT
from tests.harness.waiting import until

PARTS = ("link", "mirror-maker", "promote")
TOPIC, PARTITIONS, RECORD_BYTES = "load", 12, 1000
RECORDS_PER_SECOND = 5000
TIMEOUT_SECONDS = 300
NEW_LINK_QUIET_SECONDS = 6  # a new link first watches for slow producers
MIRROR_MAKER_POM = ROOT / "bench/replication/mirror_maker/pom.xml"
# The long timeouts let it sleep while the backlog is written.
MIRROR_MAKER = """clusters=source,target
source.bootstrap.servers={source}
target.bootstrap.servers={target}
source->target.enabled=true
source->target.topics={topic}
replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
tasks.max={tasks}
target.producer.compression.type={compression}
target.session.timeout.ms=300000
target.rebalance.timeout.ms=300000
""" + "".join(f"{topic}replication.factor=1\n" for topic in (
    "", "checkpoints.topic.", "heartbeats.topic.", "offset-syncs.topic.", "config.storage.", "offset.storage.",
    "status.storage."))


class Copier(NamedTuple):
    pause: Callable[[], object]
    resume: Callable[[], object]
    pids: list[int]  # whose CPU time counts, apart from the target's


def command(nodes: Nodes, *words: object) -> None:
    assert isinstance(nodes, Moldau)
    result = moldau(*words, "-b", nodes.addresses(), program=nodes.binary, seconds=TIMEOUT_SECONDS)
    if result.code != OK:
        raise RuntimeError(f"moldau {words}: {result}")


def values() -> list[bytes]:
    """Text that compresses about as well as JSON events do."""
    draw = random.Random(1)
    words = [draw.randbytes(4).hex() for _ in range(200)]
    return [" ".join(draw.choices(words, k=RECORD_BYTES // 8)).encode()[:RECORD_BYTES] for _ in range(4999)]


class Bench(Benchmark):
    name, port = "link", 22290
    empty_result: dict[str, Any] = {part: {} for part in PARTS}

    def __init__(self, options: Any) -> None:
        super().__init__(options)
        self.source = Kafka(install_kafka(self.folder / "kafka/lib"), self.folder / "link-source", self.port, ids=[0])
        self.target = Moldau(options.build / "moldau", self.folder / "link-target", self.port + 10, ids=[0])
        self.result["versions"] = {nodes.name: nodes.version() for nodes in (self.source, self.target)}
        self.values = values()
        self.written = 0

    def producer(self, linger_ms: int) -> confluent_kafka.Producer:
        return confluent_kafka.Producer({"bootstrap.servers": self.source.addresses(), "enable.idempotence": True,
                                         "compression.type": self.options.compression, "linger.ms": linger_ms,
                                         "log_level": 0})

    def write(self, records: int, partitions: int = PARTITIONS) -> None:
        producer = self.producer(linger_ms=20)
        for number in range(records):
            producer.produce(TOPIC, self.values[number % len(self.values)], partition=number % partitions)
            if number % 50_000 == 49_999:
                producer.flush()
        producer.flush()
        self.written += records

    def consumer(self) -> confluent_kafka.Consumer:
        return confluent_kafka.Consumer({"bootstrap.servers": self.target.addresses(), "group.id": "bench",
                                         "enable.auto.commit": False, "enable.partition.eof": True, "log_level": 0})

    def wait_for_copy(self) -> None:
        ends = [confluent_kafka.TopicPartition(TOPIC, index, confluent_kafka.OFFSET_END) for index in range(PARTITIONS)]
        with contextlib.closing(self.consumer()) as client:
            until(lambda: client.list_topics(timeout=TIMEOUT_SECONDS).topics.get(TOPIC), "the topic is copied",
                  TIMEOUT_SECONDS, 0.1)
            until(lambda: sum(end.offset for end in client.offsets_for_times(ends, TIMEOUT_SECONDS)) >= self.written,
                  "the records are copied", TIMEOUT_SECONDS, 0.02)

    @contextlib.contextmanager
    def link(self) -> Iterator[Copier]:
        command(self.target, "link", "create", "old", "--source", self.source.addresses(), "--wait")
        yield Copier(lambda: command(self.target, "link", "pause", "old"),
                     lambda: command(self.target, "link", "resume", "old"), [])

    @contextlib.contextmanager
    def mirror_maker(self) -> Iterator[Copier]:
        libraries = self.folder / "mirror-maker/lib"
        if not any(libraries.glob("connect-mirror-*.jar")):
            subprocess.run(["mvn", "-q", "-B", "-f", MIRROR_MAKER_POM, "dependency:copy-dependencies",
                            f"-DoutputDirectory={libraries}"], check=True)
        properties = self.source.folder / "mirror.properties"
        properties.write_text(MIRROR_MAKER.format(
            source=self.source.addresses(), target=self.target.addresses(), topic=TOPIC, tasks=os.cpu_count(),
            compression=self.options.compression), encoding="utf-8")
        java = Kafka(libraries, self.source.folder, self.port).java(
            *Kafka.jvm, "org.apache.kafka.connect.mirror.MirrorMaker", str(properties), "--clusters", "target")
        with open(self.folder / "mirror-maker.log", "wb") as log, spawn(java, stdout=log, stderr=log) as process:
            try:
                yield Copier(lambda: process.send_signal(signal.SIGSTOP), lambda: process.send_signal(signal.SIGCONT),
                             [process.pid])
            finally:
                process.kill()

    def copy_backlog(self, copier: Copier) -> dict[str, float]:
        """Sizes are those of the values, before compression."""
        records = 20_000 if self.options.quick else 1_000_000
        copier.pause()
        self.write(records)
        os.sync()
        pids = [self.target.pid(0), *copier.pids]
        cpu_before, began = sum(map(usage.cpu_seconds, pids)), time.monotonic()
        copier.resume()
        self.wait_for_copy()
        seconds, cpu = time.monotonic() - began, sum(map(usage.cpu_seconds, pids)) - cpu_before
        return {"mb_s": records * RECORD_BYTES / 1e6 / seconds, "cpu_s_per_gb": cpu / (records * RECORD_BYTES / 1e9)}

    def write_steadily(self, records: int) -> None:
        """Each value begins with the time at which it is sent."""
        producer, began = self.producer(linger_ms=5), time.monotonic()
        for number in range(records):
            time.sleep(max(0.0, began + number / RECORDS_PER_SECOND - time.monotonic()))
            producer.produce(TOPIC, struct.pack("d", time.monotonic()) + self.values[number % len(self.values)][8:],
                             partition=number % PARTITIONS)
        producer.flush()

    def lags_ms(self) -> list[float]:
        """From a record's send to the source until a consumer of the copy has it."""
        records = RECORDS_PER_SECOND * (2 if self.options.quick else 20)
        writer = threading.Thread(target=self.write_steadily, args=[records], daemon=True)
        lags: list[float] = []
        with contextlib.closing(self.consumer()) as client:
            client.assign([confluent_kafka.TopicPartition(TOPIC, index, confluent_kafka.OFFSET_END)
                           for index in range(PARTITIONS)])
            for _ in range(PARTITIONS):
                client.poll(TIMEOUT_SECONDS)  # the end of a partition
            writer.start()
            while len(lags) < records:
                message = client.poll(TIMEOUT_SECONDS)
                if message is None:
                    raise RuntimeError(f"only {len(lags)} of {records} records were copied")
                if not message.error():
                    lags.append(1000 * (time.monotonic() - struct.unpack_from("d", message.value())[0]))
        writer.join()
        return lags[RECORDS_PER_SECOND:]  # in the first second the producer connects

    def measure_copying(self, part: str) -> dict[str, list[float]]:
        with self.link() if part == "link" else self.mirror_maker() as copier:
            self.write(PARTITIONS)
            self.wait_for_copy()
            rounds = [self.copy_backlog(copier) for _ in range(2 if self.options.quick else 4)][1:]
            percentiles = statistics.quantiles(self.lags_ms(), n=100)
        return {"mb_s": [one["mb_s"] for one in rounds], "cpu_s_per_gb": [one["cpu_s_per_gb"] for one in rounds],
                "lag_p50_ms": [percentiles[49]], "lag_p99_ms": [percentiles[98]]}

    def measure_promotion(self, partitions: int) -> dict[str, list[float]]:
        self.write(10 * partitions, partitions)
        with self.link():
            time.sleep(NEW_LINK_QUIET_SECONDS)
            began = time.monotonic()
            command(self.target, "link", "promote", "old")
            return {"seconds": [time.monotonic() - began]}

    def measure(self, part: str) -> None:
        partitions = PARTITIONS if part != "promote" else 100 if self.options.quick else 1000
        progress(f"{part}: starting both clusters")
        with self.source:
            for nodes in (self.source, self.target):
                nodes.make()
                nodes.start()
                healthy(nodes)
            with contextlib.closing(self.source.client(0)) as client:
                client.create_topics([TOPIC], partitions, 1)
            self.written = 0
            self.result[part] = self.measure_promotion(partitions) if part == "promote" else self.measure_copying(part)

    def run(self) -> dict[str, Any]:
        for part in filter(self.wants, PARTS):
            self.guarded(self.target, part, functools.partial(self.measure, part))
        return self.result


def table(result: dict[str, Any]) -> str:
    titles = {"mb_s": "copying a backlog, MB/s", "cpu_s_per_gb": "CPU of the target and the copier, s/GB",
              "lag_p50_ms": "lag at 5 MB/s, median, ms", "lag_p99_ms": "lag at 5 MB/s, p99, ms"}
    rows = [[title, *(spread(result[part][key]) if result[part] else "" for part in PARTS[:2])]
            for key, title in titles.items()]
    if result["promote"]:
        rows.append(["`moldau link promote`, s", spread(result["promote"]["seconds"]), ""])
    return markdown_table(["", "Link", "MirrorMaker 2"], rows)


def main() -> int:
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--compression", default="lz4", choices=["none", "gzip", "snappy", "lz4", "zstd"])
    options = arguments.read(parser)
    arguments.require_java()
    result = Bench(options).run()
    print(table(result))
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())
