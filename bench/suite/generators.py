"""The load generators, and what the brokers use while one runs."""

import functools
import json
import pathlib
import subprocess
import time
from collections.abc import Callable
from typing import Any, NamedTuple

from bench.suite.cluster import Cluster
from tests.harness import usage
from tests.harness.children import spawn
from tests.programs import java

RECORD_BYTES = 1024
LEAD_IN_SECONDS = 1
DRAIN_SECONDS, CLOSED_LOOP_DRAIN_SECONDS = 2, 15
JVM = ("-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error")

Figures = dict[str, Any]


class Step(NamedTuple):
    """One measurement of one cluster."""

    cluster: Cluster
    seconds: float
    idle: Cluster | None  # the other system, if it runs meanwhile

    def sample(self, client_pid: int) -> Figures:
        """Waits through a load that has just started, and returns its CPU use and the brokers' memory."""
        time.sleep(LEAD_IN_SECONDS)
        clocks: dict[str, Callable[[], float]] = {
            "cores": self.cluster.cpu_seconds, "client_cores": functools.partial(usage.cpu_seconds, client_pid)}
        if self.idle:
            clocks["idle_cores"] = self.idle.cpu_seconds
        begin, before = time.monotonic(), {key: clock() for key, clock in clocks.items()}
        self.cluster.reset_peak_memory()
        time.sleep(self.seconds)
        elapsed = time.monotonic() - begin
        cores = {key: (clock() - before[key]) / elapsed for key, clock in clocks.items()}
        return cores | {"peak_mb": self.cluster.peak_memory_mb()}


Load = Callable[[Step], Figures]


class JavaGenerator:
    """Kafka's Java producer in one long-lived process: tests/programs/src/moldau/Load.java."""

    def __init__(self, log: pathlib.Path) -> None:
        self.log = log
        self.process: subprocess.Popen[str] | None = None

    def events(self, rate: int, step: Step) -> Figures:
        return self.run(step, "produce", rate)

    def end_to_end(self, rate: int, step: Step) -> Figures:
        return self.run(step, "deliver", rate)

    def transactions(self, producers: int, step: Step) -> Figures:
        figures = self.run(step, "transact", producers)
        return figures | {"cpu_ms": 1000 * figures["cores"] / max(1, figures["transactions_per_s"])}

    def run(self, step: Step, *command: object) -> Figures:
        if not self.process:
            self.process = java.start(self.log, "moldau.Load", jvm=JVM, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        security = step.cluster.nodes.security
        try:
            print(step.cluster.nodes.addresses(), ",".join(step.cluster.topics), LEAD_IN_SECONDS, step.seconds,
                  *command, *([security.login.path] if security else []), file=self.process.stdin, flush=True)
            self.read_line()
            return step.sample(self.process.pid) | dict(json.loads(self.read_line()))
        except BaseException:
            self.close()  # or the next load would read this one's result
            raise

    def read_line(self) -> str:
        assert self.process and self.process.stdout
        if line := self.process.stdout.readline():
            return str(line)
        raise RuntimeError(f"the Java load generator exited; see {self.log}")

    def close(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None


class NativeGenerator:
    """moldau_load, on librdkafka or on Moldau's own client."""

    def __init__(self, program: pathlib.Path) -> None:
        self.program = program

    def events(self, rate: int, step: Step) -> Figures:
        return self.run(step, DRAIN_SECONDS, "-b", step.cluster.nodes.addresses(), "--keys", 1_000_000,
                        "--rate", rate * RECORD_BYTES / 1e6)

    def large_batches(self, client: str, mb_per_s: float, step: Step) -> Figures:
        """A rate of 0 means as fast as records are acknowledged."""
        nodes = step.cluster.nodes
        addresses = nodes.grpc_addresses() if client == "native" else nodes.addresses()
        figures = self.run(step, CLOSED_LOOP_DRAIN_SECONDS, "-b", addresses, "--client", client, "--rate", mb_per_s)
        if figures["errors"]:
            raise RuntimeError(f"{client}: records failed or were not acknowledged in time")
        return figures | {"cpu_s_per_gb": 1000 * figures["cores"] / max(1, figures["mb_per_s"])}

    def run(self, step: Step, drain_seconds: float, *options: object) -> Figures:
        (topic,) = step.cluster.topics
        process = spawn([self.program, "produce", "-t", topic, "--record-bytes", RECORD_BYTES, "--warmup",
                         LEAD_IN_SECONDS, "--seconds", step.seconds, *options], stdout=subprocess.PIPE, text=True)
        try:
            figures = step.sample(process.pid)
            output = process.communicate(timeout=drain_seconds)[0]
        except subprocess.TimeoutExpired:
            return figures | {"errors": 1}
        finally:
            process.kill()
            process.wait()
        if process.returncode != 0:
            raise RuntimeError(f"moldau_load exited with {process.returncode}")
        found = json.loads(output)
        latency = {f"{name}_ms": found["latency_us"][name] / 1000 for name in ("p50", "p99") if "latency_us" in found}
        return figures | latency | {"errors": found["errors"] or int(not latency), "mb_per_s": found["mb_per_s"]}
