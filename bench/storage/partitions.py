"""Measures the cost of an acknowledged record with few partitions and with thousands: three local nodes, three
replicas, min.insync.replicas=2, with and without syncs. Alternates between Moldau and Apache Kafka.

    ./dev bench partitions [--quick] [--only PART]... [--side moldau|kafka] [--rounds N] [--all-of-kafka]
                        [--docs] [--note TEXT]

Parts: latency (and CPU, at 5 MB/s), throughput and restart (of a killed node, under that load). The table goes to
standard output, and all measurements to BUILD/bench/partitions.json, even if the run is interrupted. That file keeps
earlier results for anything that --only or --side leaves out. All nodes stop when this program exits; after a failure
their logs are kept beside that file.
"""

import contextlib
import functools
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

from bench.common import arguments
from bench.common.at_rest import start
from bench.common.comparison import Comparison
from bench.common.loads import DURABILITY, RATE_MB_S, TOPIC, Load
from bench.common.report import MANY_PARTITIONS, tell_failures
from bench.common.results import progress, write_docs
from bench.replication.gaps import in_sync
from bench.storage.partitions_report import PARTS, SIDES, section, table
from tests.harness.apache_kafka import Kafka
from tests.harness.children import spawn
from tests.harness.nodes import ALL, Moldau, Nodes, healthy, others
from tests.support.kills import taken_over

FEW, MANY, VERY_MANY = 12, 1000, 10_000
Counts = tuple[int, ...]
COUNTS: dict[str, Counts] = {"latency": (FEW, MANY, VERY_MANY), "throughput": (FEW, MANY), "restart": (VERY_MANY,)}
KAFKA_COUNTS: dict[str, Counts] = {"latency": (FEW, MANY)}  # the others take Kafka minutes
# Makes the client spread its records, instead of filling a batch for one partition at a time.
SPREAD = ("--set", "sticky.partitioning.linger.ms=0")
NATIVE = ("--client", "native", "--keys", 100_000_000)  # spreads them by key
# A partition's first sync costs more than later ones. In this time the load reaches nearly all partitions.
WARM_UP_SECONDS = {FEW: 6, MANY: 6, VERY_MANY: 30}
CLIENT_SECONDS = 2  # to connect, and to fetch metadata

Figures = dict[str, float]


class Side(NamedTuple):
    nodes: Nodes
    durability: str

    @property
    def name(self) -> str:
        return f"{self.nodes.name} {self.durability}"


@contextlib.contextmanager
def producing(load: Load) -> Iterator[None]:
    """Runs the steady load during the block. Does not wait for records that are unacknowledged at its end."""
    process = spawn(
        [str(load.program), "produce", "-b", load.nodes.addresses(), "-t", TOPIC,
         "--rate", str(RATE_MB_S), *SPREAD, "--seconds", "3600"], stdout=subprocess.DEVNULL)
    try:
        yield
        if process.poll() is not None:
            raise RuntimeError(f"{load.nodes.name}: moldau_load ended too early, with {process.returncode}")
    finally:
        process.kill()
        process.wait()


def latency(load: Load, partitions: int, out: Figures) -> None:
    clients: dict[str, tuple[object, ...]] = {"linger5": ("--linger-ms", 5, *SPREAD)}
    if partitions == FEW:
        clients["linger0"] = ("--linger-ms", 0, *SPREAD)
    elif isinstance(load.nodes, Moldau):
        clients["native"] = ("--linger-ms", 5, *NATIVE)
    for client, options in clients.items():
        found = load.costed("produce", "--rate", RATE_MB_S, *options, "--seconds", load.seconds,
                            "--warmup", CLIENT_SECONDS)
        if "latency_us" not in found:
            raise RuntimeError(f"{load.nodes.name}: {partitions:,} partitions: nothing was acknowledged")
        figures = {"p50_ms": found["latency_us"]["p50"] / 1000, "p99_ms": found["latency_us"]["p99"] / 1000,
                   "acknowledged_share": found["mb_per_s"] / RATE_MB_S,
                   **{key: found[key] / (load.seconds + CLIENT_SECONDS) for key in ("cpu_s", "client_cpu_s")}}
        out |= {f"{partitions}_{client}_{key}": value for key, value in figures.items()}
        progress(f"  {partitions:,} partitions, {client}: p50 {figures['p50_ms']:.1f} ms, "
                 f"p99 {figures['p99_ms']:.1f} ms, {figures['cpu_s']:.2f} CPU seconds a second")


def throughput(load: Load, partitions: int, out: Figures) -> None:
    """Runs for half the time, so that all unsynced data fits in the page cache."""
    found = load.costed("produce", *SPREAD, "--seconds", load.seconds / 2, "--warmup", CLIENT_SECONDS)
    out[f"{partitions}_closed_mb_s"] = found["mb_per_s"]
    progress(f"  {partitions:,} partitions: {found['mb_per_s']:.0f} MB/s")


def restart(load: Load, partitions: int, out: Figures) -> None:
    """Seconds from the restart of a killed node, after its leaderships have moved, until all three serve."""
    nodes = load.nodes
    victim = others(healthy(nodes))[0]
    with producing(load):
        time.sleep(CLIENT_SECONDS)
        taken_over(nodes, victim, [TOPIC], nodes.kill)
        begin = time.monotonic()
        nodes.start(victim)
        healthy(nodes)
        out[f"{partitions}_back_s"] = time.monotonic() - begin
    progress(f"  {partitions:,} partitions: in service after {out[f'{partitions}_back_s']:.2f} s")


MEASURE = {"latency": latency, "throughput": throughput, "restart": restart}


class Bench(Comparison):
    name, port = "partitions", 22590
    empty_result: dict[str, Any] = {part: {} for part in PARTS}

    def clusters(self, part: str, side: Side) -> list[Counts]:
        """For each cluster to start, the partition counts of its successive topics."""
        if part == "restart" and SIDES[side.name] != side.nodes.name:
            return []  # measured only with the default durability
        is_kafka = isinstance(side.nodes, Kafka)
        counts = KAFKA_COUNTS.get(part, ()) if is_kafka and not self.options.all_of_kafka else COUNTS[part]
        # Moldau frees the space of large deleted topics gradually, which would disturb the next measurement.
        return [(count,) for count in counts] if is_kafka or part == "throughput" else [counts]

    def measure(self, part: str, side: Side, counts: Counts, out: Figures) -> None:
        """Fills in `out`, which keeps partial results after a failure."""
        side.nodes.settle()
        progress(f"{side.name}: {part}")
        start(side.nodes)
        load = Load(side.nodes, self.options.build, 5 if self.options.quick else 10, progress)
        configs = ["min.insync.replicas=2", *DURABILITY[side.durability][side.nodes.name]]
        for number, partitions in enumerate(counts):
            if number > 0:
                load.topic("delete", TOPIC)
            load.topic("create", TOPIC, "-p", partitions, "-r", len(ALL), *(f"--config={config}" for config in configs))
            in_sync(side.nodes, TOPIC, partitions)
            with producing(load):
                time.sleep(WARM_UP_SECONDS[partitions])
            MEASURE[part](load, partitions, out)

    def round(self, part: str, sides: list[Side], number: int) -> None:
        """The order of the sides alternates between rounds. Each ratio is computed within a round."""
        for side in sides if number % 2 == 0 else sides[::-1]:
            out: Figures = {}
            self.result[part].setdefault(side.name, []).append(out)
            for counts in self.clusters(part, side):
                self.guarded(side.nodes, f"{side.durability}, {part} with up to {counts[-1]:,} partitions, round "
                             f"{number + 1}", functools.partial(self.measure, part, side, counts, out))

    def run(self) -> dict[str, Any]:
        sides = [Side(nodes, durability) for nodes in self.sides() for durability in ("synced", "cached")]
        plan = {part: [side for side in sides if self.clusters(part, side)] for part in PARTS if self.wants(part)}
        for part, measured in plan.items():
            for side in measured:
                self.result[part].pop(side.name, None)
        for number in range(self.options.rounds):
            for part, measured in plan.items():
                self.round(part, measured, number)
        return self.result


def main() -> int:
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--rounds", type=int, default=1, help="default: 1, which takes ten minutes or more")
    parser.add_argument("--all-of-kafka", action="store_true",
                        help="Apache Kafka with all that Moldau is measured with: some 20 minutes more a round")
    options = arguments.read(parser)
    bench = Bench(options)
    try:
        bench.run()
    finally:
        print(table(bench.result))
    if options.docs:
        write_docs("partitions", MANY_PARTITIONS, section(bench.result), bench.result)
    return tell_failures(bench.result["failed"])


if __name__ == "__main__":
    sys.exit(main())
