"""The base of the clients that run beside the lab's load."""

import itertools
import logging
import subprocess
import threading

from tests.harness.local import Cluster
from tests.support import calls, wire


class Violation(Exception):
    """The cluster did something that no fault excuses."""


class Client:
    """Repeats step(). Faults make some steps fail, so only completed work is counted."""

    counters: tuple[str, ...]
    pause_seconds: float

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.work: dict[str, float] = dict.fromkeys(self.counters, 0)

    def step(self, turn: int) -> None:
        raise NotImplementedError

    def verify(self) -> None:
        """Runs after the last fault, and a restart of all brokers."""

    def connect_to_leader(self, topic: str) -> wire.Connection:
        with self.cluster.connect() as connection:
            leader = calls.leaders(connection, topic).get(0, -1)
        assert leader >= 0, f"{topic} has no leader"
        return self.cluster.connect(leader)

    @staticmethod
    def check_none_lost(topic: str, lost: set[int]) -> None:
        if lost:
            raise Violation(f"{topic} has lost {len(lost)} acknowledged records, such as number {min(lost)}")

    def run(self, stop: threading.Event) -> None:
        for turn in itertools.count():
            try:
                self.step(turn)
            except (OSError, AssertionError, RuntimeError, subprocess.TimeoutExpired) as error:
                logging.info("%s, step %d: %r", type(self).__name__, turn, error)
            if stop.wait(self.pause_seconds):
                return
