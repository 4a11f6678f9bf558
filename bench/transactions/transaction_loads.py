"""Measures transactions on a cluster of three nodes, with Kafka's Java clients in tests/programs/."""

import json
import pathlib
import shutil
import subprocess
import time
from collections.abc import Callable
from types import TracebackType

from bench.common.at_rest import start
from bench.replication.gaps import PARTITIONS, in_sync
from tests.harness.nodes import ALL, Nodes, healthy
from tests.harness.waiting import until
from tests.programs import java
from tests.support.node_client import NONE, TOPIC_EXISTS

JVM = ["-Xmx1g", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"]
RATE = 100  # transactions per second
PRODUCERS = 10  # they share that rate
WARM_UP_SECONDS = 3
POLL_SECONDS = 1
TIMEOUT_SECONDS = 120
WORDS_PER_LINE = 5
COORDINATORS = 50  # partitions of __transaction_state

Figures = dict[str, float]


def install() -> None:
    """Installs the clients from Maven Central."""
    java.install()


class Client:
    """Runs moldau.Transactions, which reports its statistics since the previous poll."""

    def __init__(self, nodes: Nodes, topic: str, producers: int, rate: int = 0, commit_ms: int = 0) -> None:
        self.nodes = nodes
        self.log = nodes.folder / f"client-{topic}.log"
        admin = nodes.client(0)
        until(lambda: admin.create_topics([topic], PARTITIONS, len(ALL)) in ([NONE], [TOPIC_EXISTS]),
              f"{nodes.name}: {topic} is made")
        admin.close()
        in_sync(nodes, topic)
        self.process = java.start(self.log, "moldau.Transactions", nodes.addresses(), topic, producers, rate,
                                  commit_ms, jvm=JVM, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        assert self.process.stdin
        try:
            self.process.stdin.close()
            if kind is None:
                self.process.wait(TIMEOUT_SECONDS)
        except (BrokenPipeError, subprocess.TimeoutExpired):
            pass  # it has already reported all results
        finally:
            self.process.kill()
            self.process.wait()

    def poll(self) -> Figures:
        assert self.process.stdin and self.process.stdout
        try:
            self.process.stdin.write("\n")
            self.process.stdin.flush()
        except BrokenPipeError:
            pass  # the log has the reason
        line = self.process.stdout.readline()
        self.nodes.check()
        if not line:
            log_head = "\n".join(self.log.read_text(encoding="utf-8").splitlines()[:20])
            raise RuntimeError(f"{self.nodes.name}: the client ended:\n{log_head}")
        found: Figures = json.loads(line)
        return found


def measured(nodes: Nodes, seconds: float, topic: str, producers: int, rate: int = 0, commit_ms: int = 0) -> Figures:
    """The statistics of a load after its warm-up, with the brokers' CPU time."""
    with Client(nodes, topic, producers, rate, commit_ms) as client:
        client.poll()
        time.sleep(WARM_UP_SECONDS)
        client.poll()
        before = sum(nodes.cpu_seconds())
        time.sleep(seconds)
        found = client.poll()
        found["cpu_s"] = sum(nodes.cpu_seconds()) - before
    if found["errors"]:
        raise RuntimeError(f"{nodes.name}: {topic}: errors: {found}")
    return found


def load(nodes: Nodes, seconds: float, out: Figures, progress: Callable[[str], None]) -> None:
    """Fills in `out`, which keeps partial results after a failure."""
    start(nodes)
    for number, producers in enumerate((50, 1, 50)):  # the first run warms up the brokers, for the JVM's sake
        found = measured(nodes, seconds, f"rate-{number}", producers)
        out |= {f"rate{producers}": found["transactions_s"],
                f"cpu{producers}_ms": found["cpu_s"] * 1000 / max(1, found["transactions_s"] * seconds)}
        progress(f"{producers} producers: {found['transactions_s']:.0f} transactions a second")
    found = measured(nodes, seconds * 2, "steady", PRODUCERS, RATE)
    out |= {"commit_p50_ms": found["p50_ms"], "commit_p99_ms": found["p99_ms"]}
    progress(f"a commit at {RATE} a second: p50 {found['p50_ms']:.1f} ms, p99 {found['p99_ms']:.1f} ms")
    plain = measured(nodes, seconds, "plain", 1, commit_ms=-1)["records_s"]
    with_commits = measured(nodes, seconds, "committed", 1, commit_ms=100)["records_s"]
    out |= {"plain_records_s": plain, "committed_records_s": with_commits, "share": with_commits / plain}
    progress(f"{plain:.0f} records a second, {with_commits / plain:.0%} of it with a commit every 100 ms")


def recovered(client: Client) -> Figures:
    """Polls until all producers commit steadily again; returns the longest wait and the errors."""
    longest, errors, steady_polls = 0.0, 0.0, 0
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while steady_polls < 2:
        if time.monotonic() > deadline:
            raise RuntimeError(f"{client.nodes.name}: not all commit again within {TIMEOUT_SECONDS} s")
        time.sleep(POLL_SECONDS)
        found = client.poll()
        longest, errors = max(longest, found["max_ms"]), errors + found["errors"]
        steady_polls = steady_polls + 1 if found["fewest"] else 0
    return {"wait_ms": longest, "errors": errors}


def killed(nodes: Nodes, kills: int, out: list[Figures], progress: Callable[[str], None]) -> None:
    """Kills the three brokers in turn. Each producer's coordinator is on one of them."""
    start(nodes)
    with Client(nodes, "killed", PRODUCERS, RATE) as client:
        client.poll()
        time.sleep(WARM_UP_SECONDS)
        for number in range(kills):
            client.poll()
            nodes.kill(number % len(ALL))
            found = recovered(client)
            nodes.start(number % len(ALL))
            healthy(nodes)
            in_sync(nodes, "killed")
            in_sync(nodes, "__transaction_state", COORDINATORS)
            back = recovered(client)
            out.append(found | {"return_ms": back["wait_ms"], "return_errors": back["errors"]})
            progress(f"kill {number + 1} of {kills}: longest wait for a commit {found['wait_ms']:.0f} ms, "
                     f"{found['errors']:.0f} errors")


def streams(nodes: Nodes, lines: int, folder: pathlib.Path, out: Figures, progress: Callable[[str], None]) -> None:
    """Kafka Streams counts the words of a text that is written before it starts."""
    start(nodes)
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    judge = java.start(folder / "judge.log", "moldau.Judge", nodes.addresses(), 1, lines, 0, jvm=JVM,
                       stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    program = None
    try:
        for line in judge.stdout or ():
            progress(line.strip())
            if line == "ready\n":
                time.sleep(WARM_UP_SECONDS)  # time for the text to be written
                before = sum(nodes.cpu_seconds())
                program = java.start(folder / "word-count.log", "moldau.WordCount", nodes.addresses(),
                                     folder / "state", jvm=JVM, stdout=subprocess.DEVNULL)
            elif line.endswith(" words a second\n"):
                cpu = sum(nodes.cpu_seconds()) - before
                out |= {"words_s": float(line.split()[0]), "cpu_s": cpu * 1e6 / (lines * WORDS_PER_LINE)}
                return
        raise RuntimeError(f"{nodes.name}: the words were not counted: see {folder}")
    finally:
        for process in (program, judge):
            if process:
                process.kill()
                process.wait()
