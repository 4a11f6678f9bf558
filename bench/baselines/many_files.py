"""The disk work of three brokers with many partitions, without brokers: what the disk alone adds to the tail.

Each of three processes appends records to random files, and syncs them in groups in a journal that it overwrites.
If it sweeps, a second thread syncs one file after the other, as storage/journal/sweep.h does.
"""

import concurrent.futures
import contextlib
import itertools
import mmap
import os
import pathlib
import random
import statistics
import tempfile
import threading
import time

NODES = 3
RECORD_BYTES, FRAME_BYTES, JOURNAL_BYTES = 1100, 12 << 10, 48 << 20
GROUP_SECONDS, SWEEP_PAUSE_SECONDS = 0.002, 0.01


def create(folder: pathlib.Path, partitions: int) -> None:
    for partition in range(partitions):
        (folder / str(partition)).mkdir(parents=True)
        (folder / str(partition) / "log").write_bytes(bytes(RECORD_BYTES))
    (folder / "journal").write_bytes(bytes(JOURNAL_BYTES))


def sweep(logs: list[int], until: float) -> None:
    for log in itertools.takewhile(lambda _: time.monotonic() < until, itertools.cycle(logs)):
        os.fdatasync(log)
        time.sleep(SWEEP_PAUSE_SECONDS)


def append(logs: list[int], journal: int, rate: int, until: float) -> list[float]:
    """Returns the seconds from when each record was due until its group was synced."""
    record, frame = os.urandom(RECORD_BYTES), mmap.mmap(-1, FRAME_BYTES)  # O_DIRECT needs aligned memory
    positions = itertools.cycle(range(0, JOURNAL_BYTES, FRAME_BYTES))
    latencies: list[float] = []
    start = time.monotonic()
    while (began := time.monotonic()) < until:
        group = range(len(latencies), int((began - start) * rate))
        for _ in group:
            os.write(random.choice(logs), record)
        os.pwrite(journal, frame, next(positions))
        os.fdatasync(journal)
        synced = time.monotonic()
        latencies += (synced - start - number / rate for number in group)
        time.sleep(max(0.0, began + GROUP_SECONDS - synced))
    return latencies


def run_node(folder: pathlib.Path, rate: int, seconds: float, sweeps: bool) -> list[float]:
    with contextlib.ExitStack() as stack:
        def open_file(path: pathlib.Path, flag: int) -> int:
            descriptor = os.open(path, os.O_WRONLY | flag)
            stack.callback(os.close, descriptor)
            return descriptor

        logs = [open_file(path, os.O_APPEND) for path in folder.glob("*/log")]
        journal = open_file(folder / "journal", os.O_DIRECT)
        until = time.monotonic() + seconds
        sweeper = threading.Thread(target=sweep, args=(logs if sweeps else [], until))
        sweeper.start()
        stack.callback(sweeper.join)
        return append(logs, journal, rate, until)


def measure(parent: pathlib.Path, rate: int, partitions: int, seconds: float, sweeps: bool) -> dict[str, float]:
    with tempfile.TemporaryDirectory(dir=parent) as root, concurrent.futures.ProcessPoolExecutor(NODES) as processes:
        folders = [pathlib.Path(root) / str(node) for node in range(NODES)]
        for folder in folders:
            create(folder, partitions)
        os.sync()
        nodes = [processes.submit(run_node, folder, rate, seconds, sweeps) for folder in folders]
        percentiles = statistics.quantiles((latency for node in nodes for latency in node.result()), n=100)
    return {"p50_ms": 1000 * percentiles[49], "p99_ms": 1000 * percentiles[98]}
