"""Installs the clients of transactions.py, and keeps them running."""

import pathlib
import signal
import subprocess
import threading
import time
from collections.abc import Callable

from tests.harness.paths import ROOT
from tests.programs import java
from tests.support.registries import node_modules, python_environment

SOURCES = java.HERE.parent / "clients"
INSTALLED = ROOT / "build" / "clients"
LOOPS = java.HERE / "orders"
COMMANDS = {
    "java": java.command("moldau.Orders"),
    "confluent-kafka": [INSTALLED / "confluent_kafka/bin/python", LOOPS / "confluent.py"],
    "kafkajs": ["env", f"NODE_PATH={INSTALLED / 'kafkajs/node_modules'}", "node", LOOPS / "kafkajs.js"],
    "kafka-python": [INSTALLED / "kafka_python/bin/python", LOOPS / "kafka_python.py"],
}

RESTART_SECONDS = 0.5
IDLE_SECONDS = 30  # many times the duration of a failover
START_SECONDS = 90  # until the first commit; on a busy machine a JVM needs 30 s to start
DUMP_SECONDS = 1
LONG_PAUSE_SECONDS = 5  # a longer pause is reported immediately
TAIL_LINES = 30


def install() -> None:
    """Raises registries.Skip where a registry can't be reached."""
    java.install()
    for client in ("confluent_kafka", "kafka_python"):
        python_environment(INSTALLED / client, SOURCES / client / "requirements.txt")
    node_modules(INSTALLED / "kafkajs", SOURCES / "kafkajs")


class Client:
    """Counts a client's transactions, and restarts it whenever it exits, until end() is called."""

    def __init__(self, name: str, bootstrap: str, folder: pathlib.Path, report: Callable[[str], None],
                 started: int = 0) -> None:
        """`started`: the earlier starts of this client, whose number makes its transactions' names unique."""
        self.name, self.bootstrap, self.report = name, bootstrap, report
        self.log = folder / f"{name}.log"
        self.started = started
        self.committed = self.aborted = 0
        self.last_commit = 0.0
        self.longest_pause = (0.0, 0.0)  # the longest pause between two commits, and when it ended
        self.ended = False
        self.process = self.start()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def start(self) -> subprocess.Popen[str]:
        self.started += 1
        self.idle_since = time.monotonic()
        return java.launch(self.log, [*COMMANDS[self.name], self.bootstrap, self.name, str(self.started)],
                           stdout=subprocess.PIPE)

    def run(self) -> None:
        while True:
            for line in self.process.stdout or ():
                self.handle_line(line.rstrip("\n"))
            code = self.process.wait()
            if self.ended:
                return
            self.report(f"{self.name} has ended with exit code {code}, and is started again")
            time.sleep(RESTART_SECONDS)
            self.process = self.start()

    def handle_line(self, line: str) -> None:
        if line == "committed":
            self.commit(time.monotonic())
        elif line.startswith(("aborted ", "failed ")):
            self.aborted += line.startswith("aborted ")
            self.report(f"{self.name} {line}")
        else:
            with self.log.open("a", encoding="utf-8") as log:
                log.write(f"{line}\n")

    def commit(self, now: float) -> None:
        pause = now - self.last_commit if self.committed else 0.0
        if pause > LONG_PAUSE_SECONDS:
            self.report(f"{self.name} commits again, after {pause:.1f} s")
        self.longest_pause = max(self.longest_pause, (pause, now))
        self.committed += 1
        self.last_commit = self.idle_since = now

    def replace_if_idle(self) -> None:
        """Kills a stalled client after requesting a stack dump. Call it only while the client has work."""
        seconds = IDLE_SECONDS if self.committed else START_SECONDS
        if time.monotonic() < self.idle_since + seconds:
            return
        self.report(f"{self.name} has committed nothing for {seconds} s, and is killed: see {self.log}")
        self.idle_since = time.monotonic()
        process = self.process
        process.send_signal(signal.SIGQUIT)  # Java and Python print their stacks
        time.sleep(DUMP_SECONDS)
        process.kill()

    def tail(self) -> str:
        return "\n".join(self.log.read_text(encoding="utf-8", errors="replace").splitlines()[-TAIL_LINES:])

    def end(self) -> None:
        self.ended = True
        # The thread may be restarting the process right now.
        while self.thread.is_alive():
            self.process.kill()
            self.thread.join(0.1)
