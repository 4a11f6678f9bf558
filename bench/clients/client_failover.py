"""Runs the failover lab with each client through a cut and a freeze of a leader, and compares their longest outages.

    ./dev bench client_failover [--quick] [--rounds N] [--client NAME]... [--program FILE]

The table goes to standard output, the figures to BUILD/bench/client_failover.json, and each run's report to
BUILD/bench/client_failover. Exit code 1 if a run failed, or a client's median outage is longer than librdkafka's.
"""

import argparse
import json
import os
import pathlib
import statistics
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from bench.common import arguments
from bench.common.report import tell_failures
from bench.common.results import machine, progress, write_json
from bench.replication.failover import MAX_RUN_SECONDS, figures
from bench.replication.failover_report import lost, seconds
from tests.harness.paths import ROOT

REFERENCE = "librdkafka"
# By the value of `lab run --client`.
CLIENTS = {REFERENCE: "librdkafka", "native": "Moldau's C++ client", "python": "Moldau's Python client"}
FAULTS = {"cut": "cut the leader from all", "freeze": "freeze the machine of the leader"}
FAULT_SECONDS, QUICK_FAULT_SECONDS = 30, 10
# The controller fences a broker between two of its heartbeats, so the same client varies by one interval.
TOLERANCE_SECONDS = 0.5

Result = dict[str, Any]


def run_lab(program: pathlib.Path, client: str, scenario: pathlib.Path, report: pathlib.Path) -> Result:
    """The measurements of one run. Raises if the lab found a broken guarantee."""
    (report / "report.json").unlink(missing_ok=True)
    # The lab starts the python3 on PATH: make that this interpreter, with this checkout's package.
    python = {"PATH": f"{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}", "PYTHONPATH": str(ROOT / "python")}
    process = subprocess.run([program, "lab", "run", "--client", client, "--scenario", scenario, "--report", report],
                             capture_output=True, text=True, check=False, timeout=MAX_RUN_SECONDS,
                             env=os.environ | python)
    if not (report / "report.json").exists():
        raise RuntimeError(process.stderr.strip())
    found = figures(json.loads((report / "report.json").read_text(encoding="utf-8")))
    if found["verdict"] != "kept":
        raise RuntimeError(f"{found['why']}; see {report}")
    return found


def measure(options: argparse.Namespace, result: Result) -> None:
    folder = options.build / "bench" / "client_failover"
    folder.mkdir(parents=True, exist_ok=True)
    clients = list(dict.fromkeys([REFERENCE, *(options.client or CLIENTS)]))
    for number in range(1, options.rounds + 1):
        for fault, line in FAULTS.items():
            scenario = folder / f"{fault}.lab"
            scenario.write_text(f"load 5s\n{line}\nload {result['fault_seconds']}s\nheal\n"
                                "wait until in sync, at most 60s\nload 3s\n", encoding="utf-8")
            for client in clients:
                name = f"{fault}-{client}-{number}"
                progress(name)
                try:
                    found = run_lab(options.program or options.build / "moldau", client, scenario, folder / name)
                    result["runs"].setdefault(client, {}).setdefault(fault, []).append(found)
                except (OSError, RuntimeError, subprocess.SubprocessError) as error:
                    result["failed"][name] = str(error)
                write_json(folder.with_suffix(".json"), result)


def slower(result: Result) -> Iterator[str]:
    """Describes each case in which a client's median outage is longer than librdkafka's."""
    def median(client: str, fault: str) -> float:
        return float(statistics.median(run["outage_s"] for run in result["runs"][client][fault]))

    for client, faults in result["runs"].items():
        for fault in faults.keys() & result["runs"].get(REFERENCE, {}).keys():
            if median(client, fault) > median(REFERENCE, fault) + TOLERANCE_SECONDS:
                yield f"{CLIENTS[client]} is slower than librdkafka after a {fault}"


def table(result: Result) -> Iterator[str]:
    yield f"| Client | {' | '.join(f'longest outage, {fault}' for fault in FAULTS)} | lost |"
    yield "|---" * (len(FAULTS) + 2) + "|"
    for client, faults in result["runs"].items():
        outages = " | ".join(seconds(faults.get(fault, []), "outage_s") for fault in FAULTS)
        yield f"| {CLIENTS[client]} | {outages} | {lost([run for runs in faults.values() for run in runs])} |"


def main() -> int:
    parser = arguments.base_parser(__doc__)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick")
    parser.add_argument("--client", action="append", choices=list(CLIENTS), help="only this one beside librdkafka")
    parser.add_argument("--program", type=pathlib.Path, help="default: BUILD/moldau")
    options = arguments.read(parser)
    result: Result = {"machine": machine(), "rounds": options.rounds, "runs": {}, "failed": {},
                      "fault_seconds": QUICK_FAULT_SECONDS if options.quick else FAULT_SECONDS}
    try:
        measure(options, result)
    finally:
        print("\n".join(table(result)))
    missed = sorted(slower(result))
    for line in missed:
        print(line)
    return tell_failures(result["failed"]) or int(bool(missed))


if __name__ == "__main__":
    sys.exit(main())
