"""Background work for a benchmark: replicas that move back and forth, without a throttle."""

import concurrent.futures
import contextlib
import os
import pathlib
import subprocess
import threading
import time
from collections.abc import Iterator

from bench.suite.generators import LEAD_IN_SECONDS, RECORD_BYTES, Figures
from tests.harness.nodes import ALL, Moldau, others

RECORDS = 40_000  # of each topic: a move at the minimum rate ends within a round


class MovingReplicas:
    """Each node leads one topic, whose second replica alternates between the other two nodes."""

    def __init__(self, nodes: Moldau, load_program: pathlib.Path) -> None:
        self.nodes = nodes
        for leader in ALL:
            topic = f"moving-{leader}"
            self.moldau("topic", "create", topic, "-p", 1, "-r", 2)
            self.move(leader, others(leader)[0])
            command = [load_program, "produce", "-b", nodes.addresses(), "-t", topic, "-n", RECORDS,
                       "--record-bytes", RECORD_BYTES, "--warmup", 0, "--seconds", 600]
            subprocess.run(list(map(str, command)), check=True, stdout=subprocess.DEVNULL)
        os.sync()

    def moldau(self, *arguments: object) -> None:
        command = [self.nodes.binary, *arguments, "-b", self.nodes.addresses()]
        done = subprocess.run(list(map(str, command)), capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"moldau {arguments[0]} {arguments[1]} failed: {done.stderr}")

    def move(self, leader: int, follower: int) -> None:
        self.moldau("partition", "move", f"moving-{leader}:0", "--to", f"{leader},{follower}", "--wait")

    def keep_moving(self, leader: int, stop: threading.Event) -> float:
        """Returns the MB/s of the moves that were complete before the stop."""
        stop.wait(LEAD_IN_SECONDS)
        begin, moves, rate = time.monotonic(), 0, 0.0
        while True:
            moves += 1
            self.move(leader, others(leader)[moves % 2])
            if stop.is_set():
                return rate
            rate = moves * RECORDS * RECORD_BYTES / 1e6 / (time.monotonic() - begin)

    @contextlib.contextmanager
    def running(self) -> Iterator[Figures]:
        """The figures are filled in when the block ends."""
        figures: Figures = {}
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(ALL)) as pool:
            movers = [pool.submit(self.keep_moving, leader, stop) for leader in ALL]
            try:
                yield figures
            finally:
                stop.set()
        figures["moved_mb_per_s"] = sum(mover.result() for mover in movers)
