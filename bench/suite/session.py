"""The state that the sections of a run share: clusters, load generators and results."""

import argparse
import contextlib
import functools
import os
import time
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple, TypeVar

from bench.common.report import KAFKA, MOLDAU, number
from bench.common.results import machine, progress
from bench.suite import generators, rules
from bench.suite.cluster import RETENTION, Cluster
from bench.suite.generators import Figures, Load, Step
from tests.harness.apache_kafka import Kafka, install_kafka
from tests.harness.nodes import Moldau, Nodes
from tests.harness.waiting import poll

MOLDAU_PORT, KAFKA_PORT = 22090, 22190
SEGMENT_BYTES, PRIMING_SEGMENT_BYTES = 256 << 20, 4 << 20
QUIET_SECONDS, MAX_QUIET_CORES, MAX_SETTLE_SECONDS = 0.25, 0.3, 2
T = TypeVar("T")


class WarmUp(NamedTuple):
    min_seconds: float
    max_seconds: float


MOLDAU_WARM_UP = WarmUp(9, 19)
NEW_JVM_WARM_UP = WarmUp(90, 130)
QUICK_WARM_UP = WarmUp(0, 3)


def warm_up_limits(cluster: Cluster, kafka: WarmUp) -> WarmUp:
    """`kafka` applies to JVMs that have served another load."""
    return MOLDAU_WARM_UP if cluster.name == MOLDAU else kafka if cluster.has_served else NEW_JVM_WARM_UP


class Session:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.folder = options.build / "bench"
        self.folder.mkdir(parents=True, exist_ok=True)
        systems: list[Nodes] = []
        if options.system != "kafka":
            systems.append(Moldau(options.program, self.folder / "suite-moldau", MOLDAU_PORT))
        if options.system != "moldau":
            systems.append(Kafka(install_kafka(self.folder / "kafka/lib"), self.folder / "suite-kafka", KAFKA_PORT))
        self.clusters = {nodes.name: Cluster(nodes) for nodes in systems}
        self.java = generators.JavaGenerator(self.folder / "java-load.log")
        self.native = generators.NativeGenerator(options.build / "moldau_load")
        self.section = ""
        self.result: dict[str, Any] = {
            "machine": machine(), "versions": {nodes.name: nodes.version() for nodes in systems},
            "heap": next(flag.removeprefix("-Xmx") for flag in Kafka.jvm if flag.startswith("-Xmx")),
            "quick": options.quick, "rounds": options.rounds, "step_seconds": options.seconds,
            "sections": {}, "failed": [], "warm_ups": [], "samples": []}

    def running_clusters(self) -> list[Cluster]:
        """Starts those that do not run. Sections with 12 partitions share them, which only makes Kafka warmer."""
        for cluster in self.clusters.values():
            if not cluster.is_running():
                self.start(cluster, RETENTION)
                self.prime(cluster)
        return list(self.clusters.values())

    def start(self, cluster: Cluster, settings: str = "") -> None:
        progress(f"{cluster.name}: starting three nodes")
        self.record(cluster.name, "start", {"seconds": cluster.start(settings), "peak_mb": cluster.peak_memory_mb()})

    def prime(self, cluster: Cluster) -> None:
        """Shows the JVMs both clients, full batches, segment rolls and retention before they compile. A path that is
        first taken later discards compiled code."""
        cluster.set_topic_config("segment.bytes", PRIMING_SEGMENT_BYTES)
        for generator, rate in ((self.java, 20_000), (self.native, 5000), (self.java, 20_000)):
            self.measure(cluster, functools.partial(generator.events, rate))
        cluster.set_topic_config("segment.bytes", SEGMENT_BYTES)

    def stop_clusters(self) -> None:
        """Keeps their files until close(), because removing them would disturb the next measurement."""
        for cluster in self.clusters.values():
            cluster.nodes.end()

    def close(self) -> None:
        self.java.close()
        for cluster in self.clusters.values():
            cluster.nodes.__exit__()

    def measure(self, cluster: Cluster, load: Load) -> Figures:
        idle = next((other for other in self.clusters.values() if other is not cluster and other.is_running()), None)
        return load(Step(cluster, self.options.seconds, idle))

    def warm_up(self, cluster: Cluster, label: str, load: Load, limits: WarmUp) -> Figures:
        """Repeats the load until its cost stops falling, and returns the last step."""
        limits = QUICK_WARM_UP if self.options.quick else limits
        begin, steps = time.monotonic(), []
        while True:
            steps.append(self.measure(cluster, load))
            progress(f"{cluster.name}, warming up, {label}: {describe(steps[-1])}")
            elapsed, is_warm = time.monotonic() - begin, rules.is_warm(steps, self.result["machine"]["cores"])
            if elapsed >= (limits.min_seconds if is_warm else limits.max_seconds):
                break
        cluster.has_served = True
        self.result["warm_ups"].append({"system": cluster.name, "load": label, "seconds": elapsed, "warm": is_warm,
                                        "cores": [round(step["cores"], 2) for step in steps]})
        self.settle()
        return steps[-1]

    def turns(self, subjects: Sequence[T]) -> Iterator[tuple[int, T]]:
        """Each round's number and subjects. Their order alternates between rounds."""
        for round_ in range(self.options.rounds):
            for subject in subjects[::-1] if round_ % 2 else subjects:
                self.settle()
                yield round_, subject

    def settle(self) -> None:
        """Lets the previous turn's write-back and JIT compilation finish, so that the next one does not pay for it."""
        running = [cluster for cluster in self.clusters.values() if cluster.is_running()]

        def is_quiet() -> bool:
            before = sum(cluster.cpu_seconds() for cluster in running)
            time.sleep(QUIET_SECONDS)
            return sum(cluster.cpu_seconds() for cluster in running) - before <= MAX_QUIET_CORES * QUIET_SECONDS

        os.sync()
        poll(is_quiet, MAX_SETTLE_SECONDS, 0)

    def record(self, system: str, load: str, figures: Figures, **labels: object) -> Figures:
        sample = {"system": system, "load": load, **labels}
        sample |= {key: round(value, 4) if isinstance(value, float) else value for key, value in figures.items()}
        self.result["samples"].append(sample)
        progress(f"{system}, {load}: {describe(labels | figures)}")
        return sample

    @contextlib.contextmanager
    def attempt(self, label: str) -> Iterator[None]:
        """Records a failure of the block, and lets the run continue."""
        try:
            yield
        except Exception as error:  # half an hour of other measurements must survive any error
            self.record_failure(f"{label}: {str(error) or repr(error)}")

    def record_failure(self, reason: str) -> None:
        progress(f"{self.section} FAILED: {reason}")
        self.result["failed"].append({"section": self.section, "reason": reason})
        for cluster in self.clusters.values():
            for node in cluster.nodes.processes:
                name = f"failed-{self.section}-{'kafka' if cluster.name == KAFKA else 'moldau'}-{node}.log"
                (self.folder / name).write_text(cluster.nodes.log(node), encoding="utf-8")


def describe(figures: Figures) -> str:
    return ", ".join(f"{key} {number(value) if isinstance(value, float) else value}" for key, value in figures.items())
