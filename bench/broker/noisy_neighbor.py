"""One user sends the costliest requests of each API and route to a secured node with one shard and 1 GiB of memory.
Meanwhile another user produces a record every 10 ms.

    ./dev bench noisy_neighbor [--only PART]... [--api NAME]

It needs root, for the memory limit. It fails if a turn of the shard takes 50 ms of CPU time, the other user gets an
error or waits for 2 s, or the node exits. The results of all requests go to BUILD/bench/noisy_neighbor.json.
"""

import argparse
import base64
import concurrent.futures
import dataclasses
import http.client
import os
import shutil
import signal
import sys
import threading
import time
from collections.abc import Iterator

from bench.broker.costly import grpc_calls, kafka, routes, tenant
from bench.broker.costly.tenant import Case
from bench.common import arguments
from bench.common.memory_cap import MemoryCap
from bench.common.report import markdown_table, number, tell_failures
from bench.common.results import machine, progress, write_json
from tests.harness import usage
from tests.harness.apache_kafka import install_kafka
from tests.harness.local import Cluster
from tests.support import calls
from tests.support.batches import batch
from tests.support.schema_registry import registry_of
from tests.support.web import Metrics

MAX_TURN_MS, MAX_WAIT_MS, MEMORY_BYTES = 50, 2000, 1 << 30
PARTS = ("produce", "grpc", "console", "registry", "kafka")
OTHER_USER = OTHER_TOPIC = "quiet"
PORT = 22490
SETTINGS = ("num.network.threads=1", "console.write=true", "sasl.enabled.mechanisms=SCRAM-SHA-256,PLAIN",
            "group.initial.rebalance.delay.ms=0",
            "listener.name.sasl_ssl.plain.sasl.jaas.config=PlainLoginModule required "
            f'user_{tenant.USER}="{tenant.PASSWORD}" user_{OTHER_USER}="{tenant.PASSWORD}";')


@dataclasses.dataclass
class Result:
    part: str
    api: str
    shape: str
    outcome: str = ""
    seconds: float = 0
    turn_ms: float = 0  # the longest of the last minute or two, so it may be that of an earlier request
    wait_ms: float = 0
    peak_mb: float = 0
    failure: str = ""


class Node:
    def __init__(self, cluster: Cluster, cap: MemoryCap) -> None:
        self.cluster, self.cap = cluster, cap
        self.pid = 0

    def start(self) -> None:
        with self.cap.applied():
            self.cluster.start(*(f"--set={setting}" for setting in SETTINGS))
        self.pid = self.cluster.broker()["pid"]

    def restart(self) -> None:
        """Resets the metric of the longest turn. A node that is still busy would take long to stop."""
        if os.path.exists(f"/proc/{self.pid}"):
            os.kill(self.pid, signal.SIGKILL)
        self.cluster.close()
        self.start()

    def set_up(self) -> None:
        for user in (tenant.USER, OTHER_USER):
            self.cluster("acl", "allow", user, "--operation", "all", "--resource-pattern-type", "prefixed",
                         "--topic", user, "--group", user, "--transactional-id", user, "--subject", user)
        self.cluster("user", "create", tenant.USER, stdin=f"{tenant.PASSWORD}\n")  # for the console
        # Without the quota, the cluster would grow by 10,000 topics a request, and its limits with it.
        self.cluster("quota", "set", "--user", tenant.USER, "controller_mutation_rate=10")
        registry_of(self.cluster).register(f"{tenant.STRICT_TOPIC}-value", '{"pattern":"^a*$"}', "JSON")
        self.cluster("topic", "create", OTHER_TOPIC)
        self.cluster("topic", "create", tenant.TOPIC, "--partitions", tenant.PARTITIONS)
        self.cluster("topic", "create", tenant.RECOMPRESSED_TOPIC, "--set", "compression.type=lz4")
        self.cluster("topic", "create", tenant.STRICT_TOPIC, "--set", "value.schema.validation.strict=true")

    def topic_id(self) -> bytes:
        (topic,) = self.cluster("topic", "describe", tenant.TOPIC, "-o", "json").json
        return base64.urlsafe_b64decode(topic["id"] + "==")

    def longest_turn_ms(self) -> float:
        return 1000 * float(Metrics(self.cluster)("moldau_longest_turn_cpu_seconds"))


def longest_wait_ms(cluster: Cluster, is_ready: threading.Event, is_done: threading.Event) -> float:
    """Produces as the other user until `is_done`, and once more."""
    longest, is_last, records = 0.0, False, batch(b"quiet")
    try:
        connection = tenant.connect(cluster, OTHER_USER)
    finally:
        is_ready.set()
    with connection:
        while not is_last:
            is_last, begin = is_done.wait(0.01), time.monotonic()
            error, _ = calls.produce(connection, OTHER_TOPIC, records, acks=1)
            if error:
                raise OSError(f"the other user got error {error}")
            longest = max(longest, time.monotonic() - begin)
    return 1000 * longest


def measure(node: Node, part: str, case: Case) -> Result:
    result = Result(part, case.api, case.shape)
    is_ready, is_done = threading.Event(), threading.Event()
    try:
        usage.forget_peak(node.pid)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            waits = pool.submit(longest_wait_ms, node.cluster, is_ready, is_done)
            is_ready.wait()
            begin = time.monotonic()
            try:
                result.outcome = case.send()
            finally:
                result.seconds = time.monotonic() - begin
                is_done.set()
            result.wait_ms = waits.result()
        result.turn_ms, result.peak_mb = node.longest_turn_ms(), usage.memory_bytes(node.pid, "VmHWM") / 1e6
    except (OSError, http.client.HTTPException) as error:
        result.failure = f"{error!r}" if os.path.exists(f"/proc/{node.pid}/fd/0") else "the node has exited"
    if result.turn_ms > MAX_TURN_MS:
        result.failure = f"a turn took {result.turn_ms:.0f} ms of CPU time"
    elif result.wait_ms > MAX_WAIT_MS:
        result.failure = f"the other user waited for {result.wait_ms:.0f} ms"
    return result


def cases(node: Node, part: str, options: argparse.Namespace) -> Iterator[Case]:
    if part == "kafka":
        (jar,) = install_kafka(options.build / "bench/kafka/lib").glob("kafka-clients-*[0-9].jar")
        return kafka.cases(node.cluster, jar, kafka.values(node.topic_id()))
    return {"produce": kafka.produce_cases, "grpc": grpc_calls.cases, "console": routes.console_cases,
            "registry": routes.registry_cases}[part](node.cluster)


def run(node: Node, options: argparse.Namespace) -> Iterator[Result]:
    node.start()
    node.set_up()
    for part in PARTS:
        # The other parts read the batches that this one writes.
        if part != "produce" and options.only and part not in options.only:
            continue
        progress(part)
        for case in cases(node, part, options):
            if part == "produce" or options.api in case.api:
                result = measure(node, part, case)
                yield result
                if result.failure:
                    progress(f"{case.api}, {case.shape}: {result.failure}")
                    node.restart()


def table(results: list[Result]) -> str:
    def row(part: str) -> list[str]:
        own = [result for result in results if result.part == part]
        slowest = max(own, key=lambda result: result.wait_ms)
        return [part, str(len(own)), number(max(result.turn_ms for result in own)),
                f"{number(slowest.wait_ms)} ({slowest.api}, {slowest.shape})",
                number(max(result.peak_mb for result in own))]
    return markdown_table(["Part", "Requests", "Longest turn, CPU ms", "Other user's longest wait, ms", "Peak, MB"],
                          map(row, dict.fromkeys(result.part for result in results)))


def main() -> int:
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--api", default="", help="only the APIs and routes whose name contains this")
    options = arguments.read(parser)
    if os.geteuid() != 0:
        parser.error("the memory limit needs root")
    cluster = Cluster(options.build / "bench/noisy-neighbor", secure=True, port=PORT, program=options.build / "moldau")
    shutil.rmtree(cluster.folder, ignore_errors=True)
    results: list[Result] = []
    with MemoryCap(MEMORY_BYTES) as cap:
        try:
            results.extend(run(Node(cluster, cap), options))
        finally:
            cluster.close()
            write_json(options.build / "bench/noisy_neighbor.json",
                       {"machine": machine(), "results": list(map(dataclasses.asdict, results))})
    shutil.rmtree(cluster.folder)
    print(table(results))
    return tell_failures({f"{result.api}, {result.shape}": result.failure for result in results if result.failure})


if __name__ == "__main__":
    sys.exit(main())
