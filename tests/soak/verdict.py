"""Judges what a soak has measured. It uses no clock, file or process."""

import dataclasses
import enum
import statistics
from collections.abc import Mapping, Sequence

Series = Sequence[tuple[float, float]]  # seconds since the load began, and a value

MIN_SECONDS = 20 * 60
MIN_SAMPLES = 15  # in each compared quarter


class Outcome(enum.IntEnum):
    """The values are the exit codes."""
    PASSED = 0
    FAILED = 1
    NOT_JUDGED = 2


@dataclasses.dataclass(frozen=True)
class Gauge:
    """It is flat if it rises by no more than `slack`, or than the share `ratio` of its level."""
    name: str
    slack: float
    ratio: float = 0.1
    min_level: float = 0  # below this it is still filling, and not judged


MEMORY = Gauge("memory, MiB", 8)  # the store's two write buffers fill and empty
DESCRIPTORS = Gauge("descriptors", 10)
THREADS = Gauge("threads", 2)
METADATA_LOG = Gauge("metadata log and snapshot, KiB", 512, min_level=512)  # a snapshot halves a log of 1 MiB
PARTITION_ROWS = Gauge("partition metadata, KiB", 64)
METRIC_SERIES = Gauge("metric series", 50)
LATENCY_P50 = Gauge("produce latency p50, ms", 2, 0.5)
LATENCY_P99 = Gauge("produce latency p99, ms", 5, 0.5)
GAUGES = (MEMORY, DESCRIPTORS, THREADS, METRIC_SERIES, METADATA_LOG, PARTITION_ROWS, LATENCY_P50, LATENCY_P99)


@dataclasses.dataclass(frozen=True)
class Trend:
    early: float
    late: float
    limit: float

    @property
    def is_flat(self) -> bool:
        return self.late <= self.limit

    def __str__(self) -> str:
        return f"{'flat' if self.is_flat else 'GROWS'}, {self.early:,.1f} to {self.late:,.1f} (limit {self.limit:,.1f})"


@dataclasses.dataclass
class Measurements:
    seconds: float
    gauges: Mapping[str, Series]
    work: Mapping[str, Series]  # running totals
    problems: Sequence[str]


def windows(seconds: float) -> tuple[tuple[float, float], tuple[float, float]]:
    """The second and the last quarter. Caches fill during the first."""
    return (seconds / 4, seconds / 2), (seconds * 3 / 4, seconds)


def trend(gauge: Gauge, run: Measurements) -> Trend | None:
    """Compares medians, which ignore the spikes of faults. None: the run is too short, or lacks samples."""
    early, late = ([value for at, value in run.gauges.get(gauge.name, ()) if begin <= at < end]
                   for begin, end in windows(run.seconds))
    if run.seconds < MIN_SECONDS or min(len(early), len(late)) < MIN_SAMPLES:
        return None
    level = statistics.median(early)
    if level < gauge.min_level:
        return None
    return Trend(level, statistics.median(late), level + max(gauge.slack, gauge.ratio * level))


def total(series: Series, until: float = float("inf")) -> float:
    return max((value for at, value in series if at <= until), default=0)


def idle_features(run: Measurements) -> list[str]:
    """A feature that has stopped can't leak, so it must also work in the second half of a judged run."""
    found = []
    for name, series in run.work.items():
        if total(series) == 0:
            found.append(f"no {name}")
        elif run.seconds >= MIN_SECONDS and total(series, run.seconds) == total(series, run.seconds / 2):
            found.append(f"no {name} in the second half")
    return found


def judge(run: Measurements) -> tuple[Outcome, str]:
    trends = {gauge.name: trend(gauge, run) for gauge in GAUGES}
    growing = [f"{name}: {found}" for name, found in trends.items() if found and not found.is_flat]
    if problems := [*run.problems, *idle_features(run), *growing]:
        return Outcome.FAILED, f"FAILED: {'; '.join(problems)}"
    if run.seconds < MIN_SECONDS:
        return Outcome.NOT_JUDGED, f"not judged: nothing was lost, but a trend needs {MIN_SECONDS // 60} minutes"
    if unknown := [name for name, found in trends.items() if not found]:
        return Outcome.NOT_JUDGED, f"not judged: nothing was lost, but too little data on {'; '.join(unknown)}"
    return Outcome.PASSED, f"passed: in {run.seconds / 60:.0f} minutes nothing was lost, and all gauges stayed flat"
