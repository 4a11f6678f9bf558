"""Measures the tail latency of small keyed records on three nodes: synced, cached, as deployed, and beside moves.

    ./dev bench tail [--quick] [--only CASE]... [--rounds N] [--periods N] [--program FILE]

Kafka's Java producer sends records of 1 KiB in an open loop. The cases take turns, each on a new cluster. The table
goes to standard output, and the figures to BUILD/bench/tail.json.

A p99 shows any stall of the machine or its disk that takes a hundredth of the time. --periods therefore splits each
measurement into short ones, and the table also has the p99 of those in which nothing stood still for 20 ms.
"""

import argparse
import collections
import contextlib
import json
import math
import os
import pathlib
import subprocess
import sys
import types
from collections.abc import Callable, Sequence
from typing import NamedTuple

from bench.common import arguments, machine_watch
from bench.common.disks import cloud_disk, memory_disk
from bench.common.report import markdown_table, spread
from bench.common.results import machine, progress, write_json
from bench.replication.moving_replicas import MovingReplicas
from bench.security.secured import Security
from bench.suite.cluster import PARTITIONS, Cluster
from bench.suite.generators import Figures, JavaGenerator, Step
from tests.harness import folders
from tests.harness.nodes import ALL, Moldau
from tests.harness.paths import ROOT
from tests.harness.ports import http_port
from tests.programs import java
from tests.support.web import Metrics

PORT = 22590
SECONDS, QUICK_SECONDS, WARM_UP_SECONDS, PERIOD_SECONDS = 20, 3, 3, 3
# With many partitions the journal grows first, and then one write-back of all of them takes over half a minute.
MANY_SECONDS, MANY_WARM_UP_SECONDS = 40, 30
# The JVM discards compiled code at the end of its first loads, so one long load would not warm it up.
CLIENT_WARM_UP_SECONDS = (8, 8, 8, 8, 8)
WITHOUT_IO_URING = ("/usr/bin/python3", str(ROOT / "bench/common/without_io_uring.py"))
STAGES = ("queue", "append", "sync", "followers", "response")
ONE_REPLICA = "min.insync.replicas=1\n"

Buckets = collections.Counter[tuple[str, float]]  # cumulative counts by stage and upper bound


class Case(NamedTuple):
    rate: int
    partitions: int = PARTITIONS
    settings: str = ""
    moves_replicas: bool = False
    has_io_uring: bool = True
    is_secured: bool = False
    own_disk: Callable[[pathlib.Path], contextlib.AbstractContextManager[None]] | None = None
    replicas: int = len(ALL)
    bare: Callable[[Case, pathlib.Path, float], Figures] | None = None  # runs in place of brokers


def bare_pipeline(case: Case, build: pathlib.Path, seconds: float) -> Figures:
    command = [build / "moldau_small_pipeline", build / "bench", seconds, "sync", case.rate]
    return dict(json.loads(subprocess.check_output(list(map(str, command)))))


CASES = {"synced": Case(20_000), "cached": Case(20_000, settings="write.caching=true\n"),
         "bare": Case(20_000, 1, bare=bare_pipeline),
         "moves": Case(20_000, moves_replicas=True), "no-io-uring": Case(20_000, has_io_uring=False),
         "secured": Case(20_000, is_secured=True),
         "few-partitions": Case(5000), "many-partitions": Case(5000, 1000),
         "few-slower": Case(1000), "many-slower": Case(1000, 1000),
         # A third of the appends, for a machine whose cores the three nodes and the client would otherwise saturate.
         "few-unreplicated": Case(5000, settings=ONE_REPLICA, replicas=1),
         "many-unreplicated": Case(5000, 1000, settings=ONE_REPLICA, replicas=1),
         "few-on-cloud-disks": Case(5000, own_disk=cloud_disk),
         "many-on-cloud-disks": Case(5000, 1000, own_disk=cloud_disk),
         "few-in-memory": Case(5000, own_disk=memory_disk), "many-in-memory": Case(5000, 1000, own_disk=memory_disk),
         # These have neither a disk nor a shortage of cores.
         "few-in-memory-slower": Case(1000, own_disk=memory_disk),
         "many-in-memory-slower": Case(1000, 1000, own_disk=memory_disk)}


def stage_buckets() -> Buckets:
    buckets: Buckets = collections.Counter()
    for node in ALL:
        for name, labels, value in Metrics(types.SimpleNamespace(port=PORT), node).samples:
            if name == "moldau_produce_stage_seconds_bucket":
                buckets[labels["stage"], float(labels["le"])] += int(value)
    return buckets


def stage_p99_ms(buckets: Buckets) -> Figures:
    """The upper bound of the bucket, for the stages that any batch has passed."""
    return {stage: 1000 * min(bound for (name, bound), count in buckets.items()
                              if name == stage and count >= 0.99 * total)
            for stage in STAGES if (total := buckets[stage, math.inf])}


def measure_period(case: Case, build: pathlib.Path, generator: JavaGenerator, step: Step) -> Figures:
    before = stage_buckets()
    with machine_watch.watching(build) as watched:
        figures = generator.events(case.rate, step)
    return figures | watched | stage_p99_ms(stage_buckets() - before)


def measure(case: Case, options: argparse.Namespace, generator: JavaGenerator) -> list[Figures]:
    if case.bare:
        folders.wait_for_removals(options.build / "bench")
        os.sync()
        return [case.bare(case, options.build, options.seconds)]
    with contextlib.ExitStack() as disks, MonitoredNodes(options.program, options.build / "bench/tail", PORT) as nodes:
        if case.own_disk:
            nodes.disks = [options.build / f"bench/disk-{node}" for node in ALL]
            for mount_point in nodes.disks:
                disks.enter_context(case.own_disk(mount_point))
        nodes.launcher = () if case.has_io_uring else WITHOUT_IO_URING
        if case.is_secured:
            nodes.security = Security(options.program, options.build / "bench/tail-keys")
        nodes.settle()
        cluster = Cluster(nodes, case.replicas)
        cluster.start(case.settings)
        if case.partitions != PARTITIONS:
            cluster.create_topics(case.partitions)
        moves = MovingReplicas(nodes, options.build / "moldau_load") if case.moves_replicas else None
        needs_warm_up = (generator.process is None or case.is_secured) and not options.quick
        is_long = case.partitions > PARTITIONS and not options.quick
        warm_up_seconds = MANY_WARM_UP_SECONDS if is_long else WARM_UP_SECONDS
        for seconds in CLIENT_WARM_UP_SECONDS if needs_warm_up else (warm_up_seconds,):
            generator.events(case.rate, Step(cluster, seconds, None))
        lengths = [PERIOD_SECONDS] * options.periods or [MANY_SECONDS if is_long else options.seconds]
        with contextlib.ExitStack() as stack:
            moved: Figures = stack.enter_context(moves.running()) if moves else {}
            periods = [measure_period(case, options.build, generator, Step(cluster, seconds, None))
                       for seconds in lengths]
        return [figures | moved for figures in periods]


class MonitoredNodes(Moldau):
    launcher: Sequence[str] = ()
    disks: Sequence[pathlib.Path] = ()  # by node; without them, the nodes share the disk of their folder

    def command(self, node: int) -> list[str]:
        return [*self.launcher, *super().command(node)]

    def default_properties(self, node: int) -> str:
        log_dirs = f"log.dirs={self.disks[node] / 'data'}\n" if self.disks else ""
        return f"{super().default_properties(node)}http.listener=127.0.0.1:{http_port(self.port(node))}\n{log_dirs}"


def table(results: dict[str, list[Figures]]) -> str:
    def cell(rounds: list[Figures], key: str) -> str:
        if any(figures.get("errors") for figures in rounds):
            return "does not keep up"
        values = [figures[key] for figures in rounds if key in figures]
        return spread(values) if values else ""

    def without_stalls(rounds: list[Figures]) -> str:
        calm = [figures for figures in rounds if figures.get("stalled_ms") == 0]
        return f"{cell(calm, 'p99_ms')}, in {len(calm)} of {len(rounds)}" if calm else ""

    return markdown_table(
        ["Case", "Records a second", "Partitions", "Median, ms", "p99, ms", "p99 without a stall, ms", "Cores",
         "Client's cores", "Idle CPU, %", "Moved, MB/s",
         *(f"{stage}: p99 below" for stage in STAGES)],
        ([name, f"{CASES[name].rate:,}", f"{CASES[name].partitions:,}",
          cell(rounds, "p50_ms"), cell(rounds, "p99_ms"), without_stalls(rounds),
          *(cell(rounds, key) for key in ("cores", "client_cores", "idle_percent", "moved_mb_per_s", *STAGES))]
         for name, rounds in results.items()))


def main() -> int:
    parser = arguments.parser(__doc__, list(CASES))
    parser.add_argument("--rounds", type=int)
    parser.add_argument("--periods", type=int, default=0, help=f"measure this many of {PERIOD_SECONDS} s in each round")
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE", help="another build of moldau")
    options = arguments.read(parser)
    options.program = options.program or options.build / "moldau"
    options.seconds = QUICK_SECONDS if options.quick else SECONDS
    arguments.require_java()
    java.install()
    (options.build / "bench").mkdir(exist_ok=True)
    generator = JavaGenerator(options.build / "bench/java-load.log")
    results: dict[str, list[Figures]] = {name: [] for name in CASES if name in (options.only or CASES)}
    try:
        for _ in range(options.rounds):
            for name, rounds in results.items():
                for figures in measure(CASES[name], options, generator):
                    rounds.append(figures)
                    progress(f"{name}: {figures}")
    finally:
        generator.close()
    write_json(options.build / "bench/tail.json", {"machine": machine(), "results": results})
    print(table(results))
    return 0


if __name__ == "__main__":
    sys.exit(main())
