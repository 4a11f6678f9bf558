"""`moldau lab run`, which owns the cluster, the main load, the faults and the check for lost records."""

import contextlib
import json
import pathlib
import re
import subprocess
import time
from collections.abc import Iterator
from typing import Any

from tests.harness.children import spawn
from tests.harness.command import environment
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import until
from tests.soak import scenario
from tests.soak.verdict import LATENCY_P50, LATENCY_P99, Series


class Lab:
    def __init__(self, folder: pathlib.Path, minutes: float, seed: int) -> None:
        """Returns once the load has begun."""
        self.folder, self.log = folder, folder / "lab.log"
        (folder / "soak.lab").write_text(scenario.draw(seed), encoding="ascii")
        # Linux divides the processors among sessions: in ours, its many threads would starve the other clients.
        with self.log.open("wb") as log:
            self.process = spawn([BINARY, "lab", "run", folder / "soak.lab", "--minutes", minutes, "--seed", seed,
                                  "--keep", folder, "--report", folder], start_new_session=True,
                                 stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment())
        until(lambda: " s: " in self._output() or not self.is_running(), "the lab's load begins", pause=0.1)
        if not self.is_running():
            raise RuntimeError(f"the lab did not start: {self._output()}")
        self.started_at = time.monotonic()
        self.cluster = Cluster(folder / "cluster", len(scenario.VOTERS), secure=True)
        self.cluster.port = int(self.cluster.broker()["address"].rpartition(":")[2])
        self.cluster("topic", "alter", "lab-keys", *(f"--set={option}" for option in scenario.COMPACTED_TOPIC_OPTIONS))

    def seconds(self) -> float:
        return time.monotonic() - self.started_at

    def is_running(self) -> bool:
        return self.process.poll() is None

    def wait(self, seconds: float) -> None:
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(seconds)

    def free_disk_space(self) -> None:
        """The disk shim keeps each deleted file until a power loss, which the survivor never has."""
        for path in self.cluster.folder.glob(f"broker-{scenario.SURVIVOR}/data/.kept/*"):
            path.unlink()

    def close(self) -> None:
        self.process.terminate()
        self.process.wait()

    def registry_url(self) -> str:
        """That of the survivor, whose port the kernel has chosen."""
        return str(re.findall(r"the schema registry is served at (\S+)", self.cluster.log(scenario.SURVIVOR))[0])

    def report(self) -> Any:
        path = self.folder / "report.json"
        if not path.exists():
            raise RuntimeError(f"the lab wrote no report; see {self.log}")
        return json.loads(path.read_text(encoding="utf-8"))

    @contextlib.contextmanager
    def restarted_cluster(self) -> Iterator[None]:
        """The lab has stopped its brokers to compare their replicas."""
        (self.cluster.folder / f"broker-{scenario.SPARE}").rename(self.folder / "spare")
        with contextlib.closing(self.cluster):
            self.cluster.start()
            yield

    def _output(self) -> str:
        return self.log.read_text(encoding="utf-8")


def latencies(report: Any) -> dict[str, Series]:
    """The quantiles of each quarter second between a recovery and the next fault."""
    quiet = [(step["from"], step["until"]) for step in report["steps"] if step["text"] == scenario.QUIET_STEP]
    rows = [row for row in report["latencies"]
            if row["acknowledged"] and any(begin <= row["from"] and row["until"] <= end for begin, end in quiet)]
    return {gauge.name: [(row["from"], row[key]) for row in rows]
            for gauge, key in ((LATENCY_P50, "p50_ms"), (LATENCY_P99, "p99_ms"))}


def work(report: Any, seconds: float) -> dict[str, Series]:
    faults: list[tuple[float, float]] = []
    mistakes: list[tuple[float, float]] = []
    for step in report["steps"]:
        if step["kind"] == "fault":
            series = mistakes if step["text"].startswith(scenario.MISTAKEN_STEPS) else faults
            series.append((step["from"], len(series) + 1))
    # Totals suffice for the last two, because the lab waits for both after each fault.
    return {"faults": faults, "operators' mistakes": mistakes,
            "acknowledged records": [(seconds, sum(row["acknowledged"] for row in report["partitions"]))],
            "committed transactions": [(seconds, report["committed"])]}
