"""Measures what one slow or hung disk costs the lab's clients, on three local nodes of Moldau and of Apache Kafka.

    ./dev bench slow_disk [--quick] [--side moldau|kafka] [--rounds N]

After a warm-up each sync of one broker takes a second. Once that has healed, the syncs of the active controller hang,
and a topic is created through another node. The table goes to standard output, the figures to
BUILD/bench/slow_disk.json, and each run's report to BUILD/bench/slow_disk.
"""

import contextlib
import functools
import math
import pathlib
import sys
import threading
import time
from typing import Any

from bench.common import arguments
from bench.common.at_rest import start
from bench.common.report import markdown_table, spread, tell_failures
from bench.common.results import progress
from bench.replication.failover import LabBenchmark
from bench.replication.faulty_nodes import FaultInjector
from tests.harness.nodes import Nodes, others
from tests.support.node_client import NONE, TOPIC_EXISTS

HANG_MS, HANG_SECONDS = 3_600_000, 20
SCENARIO = f"""load 90s
slow the disk of the leader to 1s
load 15s
heal
wait until in sync
load 3s
slow the disk of the controller to {HANG_MS}ms
load {HANG_SECONDS}s
heal
wait until in sync
"""
COLUMNS = {"median_ms": "median before, ms", "slow_s": "slow disk: within twice that after, s",
           "created_s": "hung controller: topic created after, s", "outage_s": "hung controller: longest outage, s"}

Result = dict[str, Any]


def slow_seconds(report: Result) -> float:
    """The time from the first fault until the median latency stays within twice its earlier value; inf if never."""
    fault = next(step for step in report["steps"] if step["kind"] == "fault")
    limit_ms = 2 * report["faults"][0]["before"]["p50_ms"]
    rows = [row for row in report["latencies"] if fault["from"] < row["until"] <= fault["healed"]]
    slow = [row for row in rows if not 0 <= row["p50_ms"] <= limit_ms]
    if not slow:
        return 0
    return math.inf if slow[-1] is rows[-1] else float(slow[-1]["until"] - fault["from"])


class CreatingInjector(FaultInjector):
    """Creates a topic as soon as a disk hangs."""

    def __init__(self, nodes: Nodes, folder: pathlib.Path) -> None:
        super().__init__(nodes, folder)
        self.created_seconds = math.inf

    def perform(self, action: str, node: int, ms: int, other: int = -1) -> None:
        super().perform(action, node, ms, other)
        if (action, ms) == ("slow-disk", HANG_MS):
            threading.Thread(target=self.create_topic, args=[node], daemon=True).start()

    def create_topic(self, hung: int) -> None:
        """Retries as an admin client does. A topic that is created only after the heal does not count."""
        began = time.monotonic()
        while self.nodes.path(hung, "fault").exists():
            with contextlib.suppress(OSError), contextlib.closing(self.nodes.client(others(hung)[0])) as client:
                errors = client.create_topics(["second"], 1, 2, HANG_SECONDS * 1000)
                if errors in ([NONE], [TOPIC_EXISTS]) and self.nodes.path(hung, "fault").exists():
                    self.created_seconds = time.monotonic() - began
                    return
            time.sleep(0.1)


class Bench(LabBenchmark):
    name = "slow_disk"

    def measure(self, nodes: Nodes, name: str) -> None:
        progress(name)
        start(nodes)
        injector = CreatingInjector(nodes, self.reports)
        report = self.lab(injector, SCENARIO, name)
        slow, hung = report["faults"]
        self.result["runs"].setdefault(nodes.name, []).append({
            "median_ms": slow["before"]["p50_ms"], "slow_s": slow_seconds(report),
            "created_s": injector.created_seconds, "outage_s": hung["longest_outage_seconds"]})

    def run(self) -> None:
        """The order of the sides alternates between rounds."""
        sides = [self.on_bad_disks(side) for side in self.sides()]
        for number in range(1, self.options.rounds + 1):
            for nodes in sides if number % 2 else sides[::-1]:
                name = f"{nodes.name.replace(' ', '-')}-{number}"
                self.guarded(nodes, name, functools.partial(self.measure, nodes, name))


def table(result: Result) -> str:
    rows = [[side, *(spread([run[key] for run in runs]) for key in COLUMNS)] for side, runs in result["runs"].items()]
    return markdown_table(["", *COLUMNS.values()], rows) + "\n\ninf: not while the fault lasted."


def main() -> int:
    parser = arguments.base_parser(__doc__)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick")
    parser.add_argument("--side", choices=["moldau", "kafka"], help="only one of the two")
    options = arguments.read(parser)
    bench = Bench(options)
    try:
        bench.run()
    finally:
        print(table(bench.result))
    return tell_failures(bench.result["failed"])


if __name__ == "__main__":
    sys.exit(main())
