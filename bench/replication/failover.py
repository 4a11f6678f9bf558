"""Runs the failover lab's built-in scenarios against three local nodes of Moldau and of Apache Kafka, alternating.

    ./dev bench failover [--quick] [--only SCENARIO]... [--side moldau|kafka] [--rounds N] [--docs] [--note TEXT]

The table goes to standard output, and the measurements to BUILD/bench/failover.json, even if the run is interrupted.
Each run's report is in BUILD/bench/failover. network-cut needs root; zone-outage needs six brokers and is left out. All
nodes stop when this program exits.
"""

import argparse
import contextlib
import json
import re
import subprocess
import sys
from typing import Any

from bench.common import arguments
from bench.common.at_rest import start
from bench.common.benchmark import Benchmark
from bench.common.report import tell_failures
from bench.common.results import progress, write_json
from bench.replication.failover_report import section, table, with_section
from bench.replication.faulty_nodes import FaultInjector, KafkaOnBadDisks, MoldauOnBadDisks
from tests.harness import links
from tests.harness.apache_kafka import Kafka
from tests.harness.nodes import ALL, Nodes
from tests.harness.paths import ROOT

SCENARIOS = ("leader-killed", "controller-killed", "rolling-restart", "network-cut", "slow-disk", "disk-full",
             "power-loss")
DISK_SCENARIOS = ("slow-disk", "disk-full", "power-loss")
MAX_RUN_SECONDS = 420  # includes the lab's wait for a broker that does not come back


def figures(report: dict[str, Any]) -> dict[str, Any]:
    """The values of a report.json that the docs show. Times are in seconds; -1 means never."""
    faults = report["faults"]
    recovered = [fault["recovered_seconds"] for fault in faults]
    return {"verdict": report["verdict"], "why": report["why"], "lost": report["lost"],
            "outage_s": max((fault["longest_outage_seconds"] for fault in faults), default=-1),
            "recovered_s": -1 if -1 in recovered else max(recovered, default=-1)}


class LabBenchmark(Benchmark):
    """Runs the lab against nodes that it starts itself."""

    port = 22290
    empty_result: dict[str, Any] = {"runs": {}}

    def __init__(self, options: argparse.Namespace) -> None:
        if options.side != "moldau":
            arguments.require_java()
        super().__init__(options)
        self.reports = self.folder / self.name
        self.reports.mkdir(exist_ok=True)

    def on_bad_disks(self, side: Nodes) -> Nodes:
        program = self.options.build / "moldau"
        if isinstance(side, Kafka):
            return KafkaOnBadDisks(program, side.libraries, side.folder, self.port)
        return MoldauOnBadDisks(program, program, side.folder, self.port)

    def lab(self, injector: FaultInjector, text: str, name: str) -> dict[str, Any]:
        """Runs a scenario against the injector's running nodes, and returns its report."""
        nodes = injector.nodes
        injector.start()
        if self.options.quick:
            text = re.sub(r"^load .*$", "load 3s", text, flags=re.MULTILINE)
        file = self.reports / f"{name}.lab"
        file.write_text(injector.commands() + text, encoding="utf-8")
        report = self.reports / name
        (report / "report.json").unlink(missing_ok=True)
        moldau = self.options.build / "moldau"
        with open(self.reports / f"{name}.log", "wb") as log:
            subprocess.run([moldau, "wait", "isr", "-b", nodes.addresses()], stdout=log, stderr=log, check=True)
            subprocess.run([moldau, "lab", "run", "--against", nodes.addresses(), "--scenario",
                            file, "--report", report], stdout=log, stderr=log, check=False, timeout=MAX_RUN_SECONDS)
        if not (report / "report.json").exists():
            raise RuntimeError(f"there is no report; see {self.reports / name}.log")
        data: dict[str, Any] = json.loads((report / "report.json").read_text(encoding="utf-8"))
        if data["verdict"] == "invalid":
            raise RuntimeError(f"the run says nothing: {data['why']}")
        return data


class Bench(LabBenchmark):
    name = "failover"

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.result["notes"] = options.note

    def measure(self, side: Nodes, scenario: str, number: int) -> None:
        """Saves the results so far, even after a failure or an interruption."""
        name = f"{scenario}-{side.name.replace(' ', '-')}-{number + 1}"
        progress(name)
        network: Any = links.Network(ALL) if scenario == "network-cut" else contextlib.nullcontext()
        nodes = self.on_bad_disks(side) if scenario in DISK_SCENARIOS else side
        text = (ROOT / "cli/lab/scenario/ready" / f"{scenario}.lab").read_text(encoding="utf-8")
        try:
            with network as nodes.network, nodes:
                start(nodes)
                found = figures(self.lab(FaultInjector(nodes, self.reports), text, name))
            self.result["runs"].setdefault(scenario, {}).setdefault(side.name, []).append(found)
            progress(f"  longest outage {found['outage_s']:.2f} s, {found['lost']} lost")
        except (OSError, RuntimeError, subprocess.SubprocessError) as error:
            self.result["failed"][name] = str(error)
            progress(f"  FAILED: {error}")
            for node in ALL:
                (self.reports / f"{name}-node-{node}.log").write_text(nodes.last_logs.get(node, ""), encoding="utf-8")
        finally:
            self.save()

    def run(self) -> None:
        """The order of the sides alternates between rounds."""
        sides = self.sides()
        scenarios = self.options.only or SCENARIOS
        if not links.possible():
            scenarios = [name for name in scenarios if name != "network-cut"]
            progress("network-cut: not measured: it needs root, ip and iptables")
        for number in range(self.options.rounds):
            for scenario in scenarios:
                for side in sides if number % 2 == 0 else sides[::-1]:
                    self.measure(side, scenario, number)


def write_docs(result: dict[str, Any]) -> None:
    docs = ROOT / "docs" / "lab.md"
    docs.write_text(with_section(docs.read_text(encoding="utf-8"), section(result)), encoding="utf-8")
    write_json(ROOT / "bench" / "results" / "failover.json", result)


def main() -> int:
    parser = arguments.parser(__doc__, SCENARIOS)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick")
    parser.add_argument("--side", choices=["moldau", "kafka"], help="only one of the two")
    parser.add_argument("--docs", action="store_true", help="write the table of docs/lab.md, and bench/results")
    parser.add_argument("--note", action="append", default=[], help="a line for the docs")
    parser.set_defaults(side=None)
    options = arguments.read(parser)
    if options.docs and (options.only or options.side or options.quick):
        parser.error("--docs needs a whole run")
    bench = Bench(options)
    try:
        bench.run()
    finally:
        print("\n".join(table(bench.result)))
    if options.docs:
        write_docs(bench.result)
    return tell_failures(bench.result["failed"])


if __name__ == "__main__":
    sys.exit(main())
