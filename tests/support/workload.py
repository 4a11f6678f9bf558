"""Clients that produce and consume, idempotent and with acks=all, and write down what they saw."""

import json
import signal
import subprocess

from tests.harness.command import environment
from tests.harness.paths import BINARY


class Workload:
    """As `moldau lab load --help` has it. The folder takes its history, for `moldau lab check`, and its log."""

    def __init__(self, folder, bootstrap, topics, *options):
        self.history, self.log = folder / "history", folder / "workload.log"
        command = [BINARY, "lab", "load", "-b", bootstrap, "--topics", ",".join(topics), "--history", self.history,
                   "--seconds", 10 ** 6, *options]
        with self.log.open("wb") as out:
            self.process = subprocess.Popen(list(map(str, command)), stdout=out, stderr=subprocess.STDOUT,
                                            env=environment())

    def counts(self):
        """The newest that it told."""
        lines = self.log.read_text(encoding="utf-8").splitlines()
        told = [line for line in lines if line.startswith("{") and line.endswith("}")]
        return json.loads(told[-1]) if told else {"sent": 0, "acknowledged": 0, "refused": 0, "in_doubt": 0}

    def end(self, seconds=120):
        """It reads everything, and ends; whether it could."""
        self.process.send_signal(signal.SIGTERM)
        return self.process.wait(timeout=seconds) == 0

    def close(self):
        if self.process.poll() is None:
            self.process.kill()
            self.process.wait()
