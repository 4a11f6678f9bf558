"""Measures the survivor's resources, and the work that all brokers report in their metrics and logs."""

import collections
import contextlib
import http.client
import os
import pathlib
import re
import subprocess

from tests.harness import usage
from tests.harness.local import Cluster
from tests.soak import verdict
from tests.soak.scenario import SURVIVOR, VOTERS
from tests.support.delay import delayed_bytes
from tests.support.web import Metrics

# A metric, and the start of its group's name. The lab's mixed group has members of both protocols.
METRICS = {
    "records committed by the classic group": ("kafka_consumergroup_current_offset", "group-"),
    "records committed by the consumer group": ("kafka_consumergroup_current_offset", "mixed-"),
    "records accepted by the share group": ("moldau_share_accepted_records_total", "queue-"),
    "bytes copied by the link": ("moldau_link_copied_bytes_total", ""),
    "bytes tiered": ("moldau_tier_uploaded_bytes_total", ""),
}
LOG_LINES = {
    "compactions": rb"\[lab-keys-\d+\] compacted up to",
    "backups": rb"backup \d+ is complete",
    "balancer moves": rb"balancer moves replica",
    "topics created and grown": rb"\[churn-\d+\] partitions increased",
}


class Sampler:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        survivor = cluster.broker(SURVIVOR)
        self.pid, self.store = survivor["pid"], pathlib.Path(survivor["data"], "store")
        self.peaks: dict[str, dict[str, float]] = {name: {} for name in METRICS}  # by series
        self.log_counts = dict.fromkeys(LOG_LINES, 0)
        self.log_positions: collections.Counter[pathlib.Path] = collections.Counter()

    def gauges(self) -> dict[verdict.Gauge, float]:
        """Leaves out those that a fault hides. Raises a RuntimeError if the survivor is gone."""
        try:
            # Unlike the resident size, this leaves out the program's own pages.
            found = {verdict.MEMORY: usage.memory_bytes(self.pid, "RssAnon") / (1 << 20),
                     verdict.DESCRIPTORS: len(os.listdir(f"/proc/{self.pid}/fd")),
                     verdict.THREADS: len(usage.threads(self.pid))}
        except (OSError, IndexError) as error:
            raise RuntimeError(f"broker {SURVIVOR} has exited") from error
        if metrics := self._scrape(SURVIVOR):
            found[verdict.METRIC_SERIES] = len(metrics.samples)
        return found | self._store_sizes()

    def work(self) -> dict[str, float]:
        """Totals so far. They lack what a broker counted between its last scrape and its death."""
        for broker in VOTERS:
            if metrics := self._scrape(broker):
                self._add_metrics(broker, metrics)
        for path in self.cluster.folder.glob("broker-*/broker.log"):
            self._add_log(path)
        return {**{name: sum(peaks.values()) for name, peaks in self.peaks.items()}, **self.log_counts,
                "bytes delayed between brokers": delayed_bytes()}

    def _scrape(self, broker: int) -> Metrics | None:
        with contextlib.suppress(OSError, http.client.HTTPException, AssertionError):
            return Metrics(self.cluster, broker)
        return None

    def _store_sizes(self) -> dict[verdict.Gauge, float]:
        """Measures the live rows, as RocksDB's files shrink only once an hour at this load. ldb only reads them."""
        result = subprocess.run(["ldb", f"--db={self.store}", "dump", "--count_delim=/"], capture_output=True,
                                text=True, check=False)
        sizes = dict(re.findall(r"^(\w+) => count:\d+\s+size:(\d+)", result.stdout, re.MULTILINE))
        return {gauge: int(sizes[prefix]) / 1024
                for gauge, prefix in ((verdict.METADATA_LOG, "m"), (verdict.PARTITION_ROWS, "log")) if prefix in sizes}

    def _add_metrics(self, broker: int, metrics: Metrics) -> None:
        for name, (metric, group) in METRICS.items():
            # A counter belongs to one process; an offset moves with its group's coordinator.
            process = (broker, metrics("process_start_time_seconds")) if metric.endswith("_total") else None
            for found, labels, value in metrics.samples:
                if found == metric and labels.get("consumergroup", labels.get("sharegroup", "")).startswith(group):
                    series = f"{process} {labels}"
                    self.peaks[name][series] = max(value, self.peaks[name].get(series, 0))

    def _add_log(self, path: pathlib.Path) -> None:
        with path.open("rb") as log:
            log.seek(self.log_positions[path])
            text = log.read()
        self.log_positions[path] += len(text)
        for name, pattern in LOG_LINES.items():
            self.log_counts[name] += len(re.findall(pattern, text))
