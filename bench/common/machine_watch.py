"""Watches the machine during a measurement: how busy its processors are, and whether it or its disk stands still."""

import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import threading
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

SAMPLE_SECONDS, MIN_STALL_SECONDS = 0.004, 0.02


class CpuTicks(NamedTuple):
    idle: int
    stolen: int
    total: int


class DiskSample(NamedTuple):
    at: float
    completed: int
    in_flight: int


def cpu_ticks() -> CpuTicks:
    ticks = [int(field) for field in pathlib.Path("/proc/stat").read_text(encoding="ascii").split()[1:9]]
    return CpuTicks(ticks[3] + ticks[4], ticks[7], sum(ticks))


def stalled_seconds(samples: Sequence[DiskSample]) -> float:
    """Sums the long intervals in which the disk completed none of its requests, or no sample could be taken."""
    progress = [samples[0].at]
    for before, sample in itertools.pairwise(samples):
        if sample.completed != before.completed or not before.in_flight:
            progress.append(sample.at)
    gaps = (end - begin for begin, end in itertools.pairwise([*progress, samples[-1].at]))
    return sum(gap for gap in gaps if gap >= MIN_STALL_SECONDS)


def sample_disk(statistics: pathlib.Path, stop: threading.Event) -> list[DiskSample]:
    """Runs ahead of all other threads, so a gap between its samples means that the whole machine was stopped."""
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    samples: list[DiskSample] = []
    with statistics.open("rb", buffering=0) as file:
        while not (samples and stop.wait(SAMPLE_SECONDS)):
            # See Documentation/block/stat.rst in Linux. The first two count reads and writes, with their flushes.
            fields = os.pread(file.fileno(), 512, 0).split()
            samples.append(DiskSample(time.monotonic(), int(fields[0]) + int(fields[4]), int(fields[8])))
    return samples


@contextlib.contextmanager
def watching(folder: pathlib.Path) -> Iterator[dict[str, float]]:
    """Fills in the figures when the block ends. It reports stalls only as root, and if a disk holds the folder."""
    device = folder.stat().st_dev
    statistics = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    figures: dict[str, float] = {}
    stop, before = threading.Event(), cpu_ticks()
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        sampling = thread.submit(sample_disk, statistics, stop)
        try:
            yield figures
        finally:
            stop.set()
    after = cpu_ticks()
    figures["idle_percent"] = 100 * (after.idle - before.idle) / (after.total - before.total)
    with contextlib.suppress(PermissionError, FileNotFoundError):
        figures["stalled_ms"] = 1000 * stalled_seconds(sampling.result())
