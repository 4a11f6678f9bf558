"""The base of the clients that run beside the lab's load."""

import itertools
import logging
import subprocess
import threading

from tests.harness.local import Cluster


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

    def run(self, stop: threading.Event) -> None:
        for turn in itertools.count():
            try:
                self.step(turn)
            except (OSError, AssertionError, RuntimeError, subprocess.TimeoutExpired) as error:
                logging.info("%s, step %d: %r", type(self).__name__, turn, error)
            if stop.wait(self.pause_seconds):
                return
