"""Runs the failover lab's built-in scenarios against three local nodes of Moldau and of Apache Kafka, alternating.

    ./dev bench failover [--quick] [--only SCENARIO]... [--side moldau|kafka] [--rounds N] [--docs] [--note TEXT]

The table goes to standard output, and the measurements to BUILD/bench/failover.json, even if the run is interrupted.
That file keeps earlier results for anything that --only or --side leaves out. Each run's report is in
BUILD/bench/failover. network-cut needs root; zone-outage needs six brokers and is left out. All nodes stop when this
program exits.
"""

import argparse
import contextlib
import json
import re
import subprocess
import sys
from typing import Any

from bench.broker.run import machine
from bench.common import arguments
from bench.common.at_rest import start
from bench.common.brokers import ApacheKafka
from bench.common.report import tell_failures
from bench.controller.controller import progress, write_json
from bench.replication.failover_report import section, table, with_section
from bench.replication.struck_nodes import Hands, KafkaOnBadDisks, MoldauOnBadDisks
from tests.harness import links
from tests.harness.nodes import ALL, Kafka, Moldau
from tests.harness.paths import ROOT

PORT = 22290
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


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.folder = options.build / "bench"
        self.reports = self.folder / "failover"
        self.reports.mkdir(parents=True, exist_ok=True)
        self.path = self.folder / "failover.json"
        self.result: dict[str, Any] = {"versions": {}, "runs": {}}
        if (options.only or options.side) and self.path.exists():
            self.result = json.loads(self.path.read_text(encoding="utf-8"))
        self.result |= {"machine": machine(), "quick": options.quick, "notes": options.note, "failed": {}}

    def sides(self) -> list[str]:
        both = {"moldau": Moldau.name, "kafka": Kafka.name}
        return [both[self.options.side]] if self.options.side else list(both.values())

    def nodes(self, side: str, scenario: str) -> Any:
        bad_disks = scenario in DISK_SCENARIOS
        program, folder = self.options.build / "moldau", self.folder / f"failover-{side.split()[0].lower()}"
        if side == Moldau.name:
            return MoldauOnBadDisks(program, program, folder, PORT) if bad_disks else Moldau(program, folder, PORT)
        libraries = self.folder / "kafka" / "lib"
        return KafkaOnBadDisks(program, libraries, folder, PORT) if bad_disks else Kafka(libraries, folder, PORT)

    def lab(self, nodes: Any, scenario: str, name: str) -> dict[str, Any]:
        """Runs a scenario against running nodes, and returns its report."""
        hands = Hands(nodes, self.reports)
        hands.start()
        text = (ROOT / "lab" / "scenario" / "ready" / f"{scenario}.lab").read_text(encoding="utf-8")
        if self.options.quick:
            text = re.sub(r"^load .*$", "load 3s", text, flags=re.MULTILINE)
        file = self.reports / f"{scenario}.lab"
        file.write_text(hands.commands() + text, encoding="utf-8")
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

    def measure(self, side: str, scenario: str, number: int) -> None:
        """Saves the results so far, even after a failure or an interruption."""
        name = f"{scenario}-{side.replace(' ', '-')}-{number + 1}"
        progress(name)
        network: Any = links.Network(ALL) if scenario == "network-cut" else contextlib.nullcontext()
        nodes = self.nodes(side, scenario)
        try:
            with network as nodes.network, nodes:
                start(nodes)
                found = figures(self.lab(nodes, scenario, name))
            self.result["runs"].setdefault(scenario, {}).setdefault(side, []).append(found)
            progress(f"  longest outage {found['outage_s']:.2f} s, {found['lost']} lost")
        except (OSError, RuntimeError, subprocess.SubprocessError) as error:
            self.result["failed"][name] = str(error)
            progress(f"  FAILED: {error}")
            for node in ALL:
                (self.reports / f"{name}-node-{node}.log").write_text(nodes.last_logs.get(node, ""), encoding="utf-8")
        finally:
            write_json(self.path, self.result)

    def run(self) -> None:
        """The order of the sides alternates between rounds."""
        sides = self.sides()
        if Kafka.name in sides:
            ApacheKafka.install(self.folder / "kafka" / "lib")
        scenarios = self.options.only or SCENARIOS
        if not links.possible():
            scenarios = [name for name in scenarios if name != "network-cut"]
            progress("network-cut: not measured: it needs root, ip and iptables")
        for side in sides:
            self.result["versions"][side] = self.nodes(side, "").version()
            for scenario in scenarios:
                self.result["runs"].get(scenario, {}).pop(side, None)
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
    options = arguments.read(parser)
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
