#!/usr/bin/env python3
"""Runs the ready scenarios of the failover lab against three local nodes of Moldau and of Apache Kafka, in turns.

    bench/failover.py [--quick] [--only SCENARIO]... [--side moldau|kafka] [--rounds N] [--docs] [--note TEXT]

The table goes to standard output, the figures to BUILD/bench/failover.json, also if this is stopped; what --only or
--side leaves out stays there as it was measured before. Each run's report is in BUILD/bench/failover. network-cut
needs root; zone-outage, which takes six brokers, is left out. All nodes end with this program.
"""

import argparse
import contextlib
import json
import re
import subprocess
import sys
from typing import Any

import arguments
import links
from at_rest import start
from brokers import ROOT, ApacheKafka
from failover_report import section, table, with_section
from nodes import ALL, Kafka, Moldau
from report import tell_failures
from run import machine
from struck_nodes import Hands, KafkaOnBadDisks, MoldauOnBadDisks

from controller import progress, write_json

PORT = 22290
SCENARIOS = ("leader-killed", "controller-killed", "rolling-restart", "network-cut", "slow-disk", "disk-full",
             "power-loss")
OF_DISKS = ("slow-disk", "disk-full", "power-loss")
MAX_RUN_SECONDS = 420  # that a run may take: a broker that does not come back is waited for


def figures(told: dict[str, Any]) -> dict[str, Any]:
    """What the docs show of a report.json. Times are seconds; -1: it did not come about."""
    faults = told["faults"]
    recovered = [fault["recovered_seconds"] for fault in faults]
    return {"verdict": told["verdict"], "why": told["why"], "lost": told["lost"],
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
        of_disks = scenario in OF_DISKS
        program, folder = self.options.build / "moldau", self.folder / f"failover-{side.split()[0].lower()}"
        if side == Moldau.name:
            return MoldauOnBadDisks(program, program, folder, PORT) if of_disks else Moldau(program, folder, PORT)
        libraries = self.folder / "kafka" / "lib"
        return KafkaOnBadDisks(program, libraries, folder, PORT) if of_disks else Kafka(libraries, folder, PORT)

    def lab(self, nodes: Any, scenario: str, name: str) -> dict[str, Any]:
        """One run against nodes that serve; its report."""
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
        told: dict[str, Any] = json.loads((report / "report.json").read_text(encoding="utf-8"))
        if told["verdict"] == "invalid":
            raise RuntimeError(f"the run says nothing: {told['why']}")
        return told

    def measure(self, side: str, scenario: str, number: int) -> None:
        """What was measured stays measured when something fails, or is interrupted."""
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
        """In turns, the first side alternating."""
        sides = self.sides()
        if Kafka.name in sides:
            ApacheKafka.install(self.folder / "kafka" / "lib")
        scenarios = self.options.only or SCENARIOS
        if not links.possible():
            scenarios = [one for one in scenarios if one != "network-cut"]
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
