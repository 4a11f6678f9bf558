"""Measures consumer groups (KIP-848) and share groups on three nodes, beside Apache Kafka, with franz-go as the client.

    ./dev bench groups [--only PART]... [--system moldau|kafka] [--quick]

The systems run one after the other, with their default settings. Each part warms them up with its own load.
"""

import argparse
import contextlib
import json
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from bench.common import arguments
from bench.common.report import machine_line, markdown_table, spread
from bench.common.results import machine, progress
from bench.suite.cluster import Cluster
from tests.harness.apache_kafka import Kafka, install_kafka
from tests.harness.nodes import Moldau, Nodes
from tests.support.registries import go_program

Samples = dict[str, list[float]]
Request = Callable[[], Any]
PORT = 22490


class Bench:
    def __init__(self, nodes: Nodes, quick: bool) -> None:
        self.cluster = Cluster(nodes)
        self.program = go_program(pathlib.Path(__file__).with_name("load"))
        self.rounds, self.warm_up_seconds = (1, 0) if quick else (5, 60 if isinstance(nodes, Kafka) else 5)

    @contextlib.contextmanager
    def load(self, name: str, partitions: int) -> Iterator[Request]:
        """Starts a load on a new topic, and yields the function that takes its next measurement."""
        self.cluster.create_topic(name, partitions)
        self.cluster.wait_until_in_sync()
        with subprocess.Popen([self.program, name, self.cluster.nodes.addresses()], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as process:
            def measure() -> Any:
                assert process.stdin and process.stdout
                print(file=process.stdin, flush=True)
                line = process.stdout.readline()
                if not line:
                    raise RuntimeError(f"the load {name} ended with exit code {process.wait()}")
                return json.loads(line)
            try:
                yield measure
            finally:
                process.kill()

    def warm_up(self, measure: Request) -> None:
        deadline = time.monotonic() + self.warm_up_seconds
        measure()
        while time.monotonic() < deadline:
            measure()

    def share(self) -> Samples:
        with self.load("share", 12) as measure:
            self.warm_up(measure)
            return {"share group, 10 consumers, 100-byte records: thousand records a second":
                    [measure() / 1000 for _ in range(self.rounds)]}

    def join(self) -> Samples:
        with self.load("join", 400) as measure:
            measure()
            return {"100 members, 400 partitions, one joins: seconds until it has its share":
                    [measure() for _ in range(self.rounds)]}

    def idle(self) -> Samples:
        def cpu_percent(measure: Request) -> float:
            begin, cpu = time.monotonic(), self.cluster.cpu_seconds()
            measure()
            return 100 * (self.cluster.cpu_seconds() - cpu) / (time.monotonic() - begin)

        with self.load("idle", 2) as measure:
            self.warm_up(measure)
            return {"10,000 idle groups of 2: CPU of all nodes, % of a core":
                    [cpu_percent(measure) for _ in range(self.rounds)],
                    "10,000 idle groups of 2: resident memory of all nodes, MB": [sum(self.cluster.nodes.memory_mb())]}

    def failover(self) -> Samples:
        """One round, because a killed JVM comes back cold."""
        with self.load("failover", 1) as measure:
            measure()
            measure()
            self.cluster.nodes.kill(1)
            worst = [measure() for _ in range(4)]
        return {"a node is killed, 30 groups: longest time between two commits, seconds":
                [max(one["gap_seconds"] for one in worst)],
                "a node is killed, 30 groups: members that lost their partition": [worst[-1]["revocations"]]}


# In the order in which they run: memory is measured before other loads have used any.
PARTS = {"idle": Bench.idle, "share": Bench.share, "join": Bench.join, "failover": Bench.failover}


def measure_system(nodes: Nodes, options: argparse.Namespace) -> Samples:
    samples: Samples = {}
    with nodes:
        bench = Bench(nodes, options.quick)
        bench.cluster.start("")
        for name, part in PARTS.items():
            if name in (options.only or PARTS):
                progress(f"{nodes.name}: {name}")
                samples |= part(bench)
    return samples


def main() -> int:
    parser = arguments.parser(__doc__, list(PARTS))
    parser.add_argument("--system", choices=["moldau", "kafka"], help="only this system")
    options = arguments.read(parser)
    folder = options.build / "bench"
    systems: list[Nodes] = []
    if options.system != "kafka":
        systems.append(Moldau(options.build / "moldau", folder / "groups-moldau", PORT))
    if options.system != "moldau":
        arguments.require_java()
        systems.append(Kafka(install_kafka(folder / "kafka/lib"), folder / "groups-kafka", PORT))
    results = [measure_system(nodes, options) for nodes in systems]
    print(machine_line(machine()))
    print(markdown_table(["", *(f"{nodes.name} {nodes.version()}" for nodes in systems)],
                         [[figure, *(spread(samples[figure]) for samples in results)] for figure in results[0]]))
    return 0


if __name__ == "__main__":
    sys.exit(main())
