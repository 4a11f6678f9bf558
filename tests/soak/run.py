"""Runs a secured cluster with every feature on, under faults and operators' mistakes (docs/chaos.md).

Exit code 0: nothing was lost, and nothing grew; 1: a problem was found; 2: growth could not be judged.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import json
import logging
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator, Sequence
from random import randrange

from bench.common.memory_cap import MemoryCap
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import controller_port
from tests.soak import churn, picture, scenario, verdict
from tests.soak.client import Client, Violation
from tests.soak.lab import Lab, latencies, work
from tests.soak.link import Link
from tests.soak.sampler import Sampler
from tests.soak.schemas import Schemas
from tests.soak.segments import Segments
from tests.support import delay

FOLDER = ROOT / "build/soak"
SAMPLE_SECONDS = 10
SAMPLES_PER_LINE = 6
FAILURES = (Violation, AssertionError, RuntimeError, OSError, subprocess.TimeoutExpired)


class Soak:
    def __init__(self, lab: Lab, clients: Sequence[Client]) -> None:
        self.lab, self.clients = lab, clients
        self.sampler = Sampler(lab.cluster)
        self.gauges: dict[str, list[tuple[float, float]]] = collections.defaultdict(list)
        self.work: dict[str, list[tuple[float, float]]] = collections.defaultdict(list)
        self.problems: list[str] = []

    def run(self, seconds: float) -> verdict.Measurements:
        with self._noting_failure():
            self._run_clients(seconds)
        seconds = min(seconds, self.lab.seconds())
        if self.problems:
            self.lab.close()
        print("waiting for the lab to end its round, and to check every record", flush=True)
        while self.lab.is_running():
            self._sample_work()
            self.lab.wait(SAMPLE_SECONDS)
        report = self.lab.report()
        if report["verdict"] != "kept":
            self.problems.append(f"the lab's verdict is '{report['verdict']}': {report['why']}")
        else:
            with self._noting_failure(), self.lab.restarted_cluster():
                for client in self.clients:
                    client.verify()
        return verdict.Measurements(seconds, {**self.gauges, **latencies(report)},
                                    {**work(report, seconds), **self.work}, self.problems)

    def _run_clients(self, seconds: float) -> None:
        """They stop before the lab does, because it compares the replicas of their topics too."""
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(self.clients)) as pool:
            running = [pool.submit(client.run, stop) for client in self.clients]
            try:
                while self.lab.seconds() < seconds and self.lab.is_running() and not any(f.done() for f in running):
                    self._sample_gauges()
                    self._sample_work()
                    self.lab.free_disk_space()
                    self.lab.wait(min(SAMPLE_SECONDS, seconds - self.lab.seconds()))
            finally:
                stop.set()
        for future in running:
            future.result()

    def _sample_gauges(self) -> None:
        now, found = self.lab.seconds(), self.sampler.gauges()
        for gauge, value in found.items():
            self.gauges[gauge.name].append((now, value))
        if len(self.gauges[verdict.MEMORY.name]) % SAMPLES_PER_LINE == 1:
            values = "; ".join(f"{gauge.name}: {value:.0f}" for gauge, value in found.items())
            print(f"[{now:5.0f}s] {values}", flush=True)

    def _sample_work(self) -> None:
        for totals in (self.sampler.work(), *(client.work for client in self.clients)):
            for name, value in totals.items():
                self.work[name].append((self.lab.seconds(), value))

    @contextlib.contextmanager
    def _noting_failure(self) -> Iterator[None]:
        try:
            yield
        except FAILURES as error:
            logging.exception("the soak has failed")
            self.problems.append(str(error))


def measure(minutes: float, seed: int) -> verdict.Measurements:
    with contextlib.ExitStack() as stack:
        stack.enter_context(delay.delaying_device(scenario.ROUND_TRIP_MS))
        source = stack.enter_context(contextlib.closing(Cluster(FOLDER / "source", secure=True)))
        source.start()
        cap = stack.enter_context(MemoryCap(scenario.SURVIVOR_MEMORY_BYTES))
        # A broker reads its limit when it starts, and the lab starts them all.
        with cap.applied():
            lab = stack.enter_context(contextlib.closing(Lab(FOLDER, minutes, seed)))
        cluster = lab.cluster
        cap.keep_only(cluster.broker(scenario.SURVIVOR)["pid"])
        delay.delay_ports(controller_port(cluster.port), controller_port(cluster.port + scenario.SPARE))
        clients = [Schemas(cluster, lab.registry_url()), Link(cluster, source), Segments(cluster),
                   churn.Connections(cluster), churn.Groups(cluster), churn.DeletedTopics(cluster)]
        return Soak(lab, clients).run(60 * minutes)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev soak", description=__doc__)
    parser.add_argument("--minutes", type=float, default=90, help="the lab then ends its round of faults (default: 90)")
    parser.add_argument("--seed", type=int, default=randrange(1_000_000), help="repeats the order of the faults")
    options = parser.parse_args()
    if not options.minutes >= 1:
        parser.error("--minutes must be at least 1")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir(parents=True)
    logging.basicConfig(filename=FOLDER / "clients.log", level=logging.INFO, format="%(asctime)s %(message)s")
    print(f"soak: seed {options.seed}\nThe picture soak.svg, the lab's report and all logs go to {FOLDER}", flush=True)

    run = measure(options.minutes, options.seed)
    (FOLDER / "soak.json").write_text(json.dumps(dataclasses.asdict(run)), encoding="utf-8")
    picture.draw(run, FOLDER / "soak.svg")
    print("soak:", "; ".join(f"{verdict.total(series):,.0f} {name}" for name, series in run.work.items()))
    for gauge in verdict.GAUGES:
        print(f"{gauge.name}: {verdict.trend(gauge, run) or 'not judged'}")
    outcome, text = verdict.judge(run)
    print("soak:", text)
    return outcome


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
