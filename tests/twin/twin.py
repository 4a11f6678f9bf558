"""Runs the same applications against Moldau and Apache Kafka through the same events, and compares what they see.

Exit code 0: no cell is unknown, or worse on Moldau without being named in docs/compatibility.md.
"""

import argparse
import contextlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence

from tests.harness import links
from tests.harness.apache_kafka import install_kafka
from tests.harness.paths import BINARY, ROOT
from tests.support.registries import Skip
from tests.twin import clusters, recording, tables
from tests.twin.cells import UNKNOWN, Cell, Results, Seen, judge, parse_exemptions
from tests.twin.events import DEFAULT_ROLES, EVENTS, LATE_ROLES, SHORT_EVENTS, Event, cells_of
from tests.twin.libraries import LIBRARIES
from tests.twin.trial import Pace, Trial

# Kafka fences a broker after 9 s. Fault, recovery and hung_seconds together exceed the usual request timeout of 30 s.
FULL = Pace(fault_seconds=15, hung_seconds=12, waits_for_bystanders=False)
# The fault outlasts Moldau's 3 s, and hung_seconds is enough for a busy machine.
SHORT = Pace(fault_seconds=6, hung_seconds=60, waits_for_bystanders=True)
ISOLATED = "TWIN_ISOLATED"
STARTED = time.monotonic()


def report(text: str) -> None:
    print(f"[{time.monotonic() - STARTED:4.0f}s] {text}", file=sys.stderr, flush=True)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev twin", description=__doc__)
    parser.add_argument("--event", action="append", choices=EVENTS, help="may be repeated; default: all")
    parser.add_argument("--client", action="append", choices=LIBRARIES, help="may be repeated; default: all")
    parser.add_argument("--role", action="append", choices=(*DEFAULT_ROLES, *LATE_ROLES),
                        help="may be repeated; default: all")
    parser.add_argument("--only", choices=["moldau", "kafka"],
                        help="moldau: compare with tests/twin/kafka.txt as it is; kafka: only record that file")
    parser.add_argument("--short", action="store_true",
                        help="what ./dev test runs: Moldau alone, three events, and no pause is compared")
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE", help="a moldau that is built already",
                        default=BINARY)
    parser.add_argument("--output", "-o", choices=["table", "json"], default="table")
    parser.add_argument("--port", type=int, default=22390, help="the first of four")
    parser.add_argument("--keep", type=pathlib.Path, metavar="FOLDER",
                        help="a new folder for all logs; without it they are kept only after a failure")
    options = parser.parse_args()
    events = SHORT_EVENTS if options.short else EVENTS
    if options.short and (options.only == "kafka" or not set(options.event or ()) <= set(events)):
        parser.error(f"--short runs Moldau alone, with the events {', '.join(events)}")
    if options.only != "kafka" and not os.access(options.program, os.X_OK):
        parser.error(f"{options.program} is not a program")
    if options.keep and options.keep.exists():
        parser.error(f"{options.keep} exists already")
    options.events = {name: event for name, event in events.items() if name in (options.event or events)}
    options.clients = [name for name in LIBRARIES if name in (options.client or LIBRARIES)]
    options.systems = ["moldau"] if options.short else [options.only] if options.only else ["kafka", "moldau"]
    return options


def enter_own_network() -> None:
    """Re-executes this program in new namespaces, if permitted, so that its links and rules affect nothing else."""
    prepare = "ip link set lo up && mkdir -p /run/netns && mount -t tmpfs none /run/netns"
    unshare = ["unshare", "--net", "--mount", "sh", "-c"]
    if links.possible() and subprocess.run([*unshare, prepare], capture_output=True, check=False).returncode == 0:
        os.environ[ISOLATED] = "1"
        os.execvp("unshare", [*unshare, f'{prepare} && exec "$@"', "sh", *sys.orig_argv])


class Run:
    def __init__(self, options: argparse.Namespace, commands: Mapping[str, Sequence[object]], folder: pathlib.Path,
                 network: clusters.Network | None) -> None:
        self.options, self.commands, self.folder, self.network = options, commands, folder, network

    def new_cluster(self, system: str, folder: pathlib.Path) -> clusters.Cluster:
        nodes = (clusters.Kafka(folder, self.options.port) if system == "kafka"
                 else clusters.Moldau(self.options.program.resolve(), folder, self.options.port))
        nodes.network = self.network
        return nodes

    def trial(self, name: str, event: Event, system: str) -> Results:
        """Runs the event on a new cluster. If that fails, all its cells are unknown."""
        folder = self.folder / f"{name}-{system}"
        cells = [cell for cell in cells_of(name, event, self.options.clients)
                 if not self.options.role or cell.role in self.options.role]
        nodes = self.new_cluster(system, folder)
        trial = Trial(nodes, cells, self.commands, SHORT if self.options.short else FULL, folder,
                      lambda text: report(f"{name}, {nodes.name}: {text}"))
        try:
            if event.needs_network and not self.network:
                raise RuntimeError("this event needs root, for network namespaces")
            trial.report(f"starting {len(cells)} applications")
            trial.start_cluster()
            event.run(trial)
            results = trial.finish()
        except (RuntimeError, OSError, subprocess.SubprocessError) as error:
            trial.report(f"failed: {error}")
            return dict.fromkeys(cells, Seen(note=str(error).splitlines()[0]))
        finally:
            trial.stop_applications()
            nodes.end()
        if system == "kafka":
            recording.update(results, nodes.version())
        return results

    def compare(self, name: str, event: Event) -> dict[Cell, tables.Comparison]:
        recorded = recording.read()
        results = {"kafka": {cell: outcomes[0] for cell, outcomes in recorded.items()}}
        results |= {system: self.trial(name, event, system) for system in self.options.systems}
        exemptions = parse_exemptions((ROOT / "docs/compatibility.md").read_text(encoding="utf-8"))
        comparisons = {}
        for cell, moldau in results["moldau"].items():
            kafka = results["kafka"].get(cell, Seen(note="not recorded: run ./dev twin --only kafka"))
            verdict = judge(cell, moldau, kafka, exemptions, not self.options.short, recorded.get(cell, ()))
            comparisons[cell] = tables.Comparison(moldau, kafka, verdict)
        return comparisons

    def compare_all(self) -> bool:
        comparisons = {}
        for name, event in self.options.events.items():
            found = self.compare(name, event)
            comparisons |= found
            report(f"{name}: {tables.summary(found)}")
            if self.options.output == "table":
                print("", *tables.table(name, event.rows(), self.options.clients, found), *tables.details(found), "",
                      sep="\n", flush=True)
        print(tables.as_json(comparisons) if self.options.output == "json"
              else f"{tables.LEGEND}\n{tables.summary(comparisons)}")
        return not any(comparison.verdict.fails for comparison in comparisons.values())

    def record_all(self) -> bool:
        results: Results = {}
        for name, event in self.options.events.items():
            results |= self.trial(name, event, "kafka")
        unknown = [cell for cell, seen in results.items() if seen.state == UNKNOWN]
        report(f"{len(results) - len(unknown)} cells are recorded in {recording.PATH}, {len(unknown)} are unknown")
        return not unknown


def main() -> int:
    options = parse_options()
    if ISOLATED not in os.environ:
        report("installing the clients")
    try:
        commands = {name: LIBRARIES[name].install() for name in options.clients}
    except Skip as reason:
        sys.exit(f"a client can't be installed: {reason}")
    if "kafka" in options.systems:
        install_kafka()
    if ISOLATED not in os.environ and not options.short:
        enter_own_network()
    folder = (options.keep or pathlib.Path(tempfile.mkdtemp(prefix="moldau-twin-"))).resolve()
    with clusters.Network(clusters.NODES) if ISOLATED in os.environ else contextlib.nullcontext() as network:
        run = Run(options, commands, folder, network)
        passed = run.record_all() if options.only == "kafka" else run.compare_all()
    if passed and not options.keep:
        shutil.rmtree(folder)
    else:
        report(f"the logs of brokers and clients are in {folder}")
    return 0 if passed else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
