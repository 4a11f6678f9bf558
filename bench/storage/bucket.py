"""Measures tiered storage and backups, each as a ratio of two cases that take turns.

    ./dev bench bucket [--quick] [--only PART]... [--rounds N]

The store is in memory, on loopback, and delays each request by 30 ms unless a figure says otherwise. As it stands
for another machine, it runs at idle priority. Objects are encrypted.
"""

import argparse
import base64
import concurrent.futures
import contextlib
import http.client
import os
import pathlib
import shutil
import socket
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence

from bench.common import arguments
from bench.common.loads import TOPIC, Load
from bench.common.report import markdown_table, spread
from bench.common.results import progress
from tests.harness import usage
from tests.harness.children import spawn
from tests.harness.command import OK, moldau
from tests.harness.nodes import ALL, Moldau, healthy
from tests.harness.paths import ROOT
from tests.harness.waiting import until
from tests.support import crowds
from tests.support.batches import batch
from tests.support.wire import Connection

PORT, STORE_PORT, DELAY_MS = 22690, 22689, 30
RECORD_BYTES, SEGMENT_BYTES = 1000, 32 << 20
BLOCK_BYTES, PARALLEL_GETS, FAR_DELAY_MS = 4 << 20, 24, 100  # as many blocks as a shard's cache reads ahead
RATE_MB_S = 10
TIERED = ("remote.storage.enable=true", "retention.ms=-1")
SETTINGS = f"""remote.log.storage.system.enable=true
bucket.url=s3://bench/first
bucket.endpoint=http://127.0.0.1:{STORE_PORT}
bucket.credentials=environment
log.segment.bytes={SEGMENT_BYTES}
log.retention.check.interval.ms=500
log.segment.delete.delay.ms=0
"""

Pairs = dict[str, tuple[float, float]]  # by figure: the measured case, and its baseline


class Bench:
    """A running cluster with its own store."""

    def __init__(self, nodes: Moldau, options: argparse.Namespace) -> None:
        self.nodes, self.size = nodes, options.size
        self.load = Load(nodes, options.build, options.seconds)

    def run(self, *command: object) -> None:
        result = moldau(*command, program=self.nodes.binary, env=self.nodes.env, seconds=600)
        if result.code != OK:
            raise RuntimeError(f"moldau {command[0]} {command[1]}: {result.err}")

    def call(self, *command: object) -> None:
        self.run(*command, "-b", self.nodes.addresses())

    def create(self, replicas: int, *configs: str) -> None:
        self.call("topic", "create", TOPIC, "-p", 1, "-r", replicas, *(f"--config={config}" for config in configs))

    def fill(self, size: int, local_size: int | None) -> None:
        """One replica on node 0. Tiered unless `local_size` is None."""
        self.create(1, *(() if local_size is None else (*TIERED, f"local.retention.bytes={local_size}")))
        self.call("partition", "move", f"{TOPIC}:0", "--to", 0, "--wait")
        self.load.load("produce", TOPIC, "-n", size // RECORD_BYTES, "--record-bytes", RECORD_BYTES, "--warmup", 0,
                       "--seconds", 600)
        if local_size is not None:
            until(lambda: disk_bytes(self.nodes.home(0)) < local_size + SEGMENT_BYTES, "segments leave the disk",
                  600, pause=0.2)
        os.sync()


def disk_bytes(home: pathlib.Path) -> int:
    total = 0
    for path in home.glob("data/*.0/*.log"):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size
    return total


def is_store_up() -> bool:
    with socket.create_connection(("127.0.0.1", STORE_PORT)):
        return True


@contextlib.contextmanager
def running(options: argparse.Namespace, ids: Sequence[int], settings: str = "",
            store_arguments: Sequence[object] = (DELAY_MS,)) -> Iterator[Bench]:
    key = options.build / "bench/bucket.key"
    key.write_bytes(base64.b64encode(os.urandom(32)))
    env = {"AWS_ACCESS_KEY_ID": "bench", "AWS_SECRET_ACCESS_KEY": "bench"}
    store = spawn(["chrt", "--idle", 0, sys.executable, "-m", "tests.support.s3_mock", STORE_PORT, *store_arguments],
                  cwd=ROOT)
    try:
        until(is_store_up, "the store listens")
        with Moldau(options.build / "moldau", options.build / "bench/bucket", PORT, ids=ids, env=env) as nodes:
            nodes.make(f"{SETTINGS}bucket.key.file={key}\n{settings}")
            nodes.settle()
            nodes.start()
            healthy(nodes)
            yield Bench(nodes, options)
    finally:
        store.kill()
        store.wait()


def timed(work: Callable[[], object]) -> float:
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def request_block(method: str, count: int = 1) -> None:
    body = os.urandom(BLOCK_BYTES) if method == "PUT" else None
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", STORE_PORT)) as connection:
        for _ in range(count):
            connection.request(method, "/bench/plain", body)
            connection.getresponse().read()


def consume(bench: Bench) -> tuple[float, float]:
    """MB/s, and the broker's CPU seconds for a GB."""
    before = sum(bench.nodes.cpu_seconds())
    rate = bench.load.load("consume", TOPIC)["mb_per_s"]
    return rate, (sum(bench.nodes.cpu_seconds()) - before) * 1e9 / bench.size


def measure_read(options: argparse.Namespace) -> Pairs:
    with running(options, [0]) as bench:
        bench.fill(options.size, None)
        local, local_cpu = consume(bench)
    with running(options, [0], store_arguments=[FAR_DELAY_MS]) as bench, \
            concurrent.futures.ThreadPoolExecutor(PARALLEL_GETS) as pool:
        bench.fill(options.size, 1)
        consumed, cpu = consume(bench)
        request_block("PUT")
        count = options.size // BLOCK_BYTES // PARALLEL_GETS + 1
        seconds = timed(lambda: list(pool.map(lambda _: request_block("GET", count), range(PARALLEL_GETS))))
        return {"a consumer of the bucket, and parallel GETs, at 100 ms, MB/s":
                (consumed, count * PARALLEL_GETS * BLOCK_BYTES / 1e6 / seconds),
                "a consumer of the bucket, and of the page cache, MB/s": (consumed, local),
                "the broker's CPU then, s a GB": (cpu, local_cpu)}


def measure_errors(options: argparse.Namespace) -> Pairs:
    def mb_per_s(error: str) -> float:
        size = options.size // 25
        with running(options, [0], "log.segment.bytes=1048576\n", [0, error]) as bench:
            bench.fill(size, None)
            bench.call("topic", "alter", TOPIC, *(f"--set={config}" for config in (*TIERED, "local.retention.bytes=1")))
            home = bench.nodes.home(0)
            until(lambda: disk_bytes(home) < size * 0.9, "uploads have begun", 600, pause=0.05)
            left = disk_bytes(home)
            return left / 1e6 / timed(lambda: until(lambda: disk_bytes(home) < 2e6, "all is uploaded", 600, pause=0.05))

    baseline = mb_per_s("503:SlowDown")
    return {f"uploads with one {error} in five, and one 503, MB/s": (mb_per_s(error), baseline)
            for error in ("429:SlowDown", "400:RequestTimeout", "504:GatewayTimeout")}


def measure_backup(options: argparse.Namespace) -> Pairs:
    """Each backup of a topic adds an object for each of its partitions."""
    def listings() -> int:
        with urllib.request.urlopen(f"http://127.0.0.1:{STORE_PORT}/listings") as response:
            return int(response.read())

    def cost(bench: Bench) -> tuple[float, float]:
        bench.nodes.end()
        bench.nodes.start()
        healthy(bench.nodes)
        time.sleep(2)
        before, pid = listings(), bench.nodes.pid(0)
        usage.forget_peak(pid)
        resident = usage.memory_bytes(pid, "VmRSS")
        bench.call("backup", "create")
        return (usage.memory_bytes(pid, "VmHWM") - resident) / 1e6, listings() - before

    with running(options, [0], "write.caching=true\n", [0]) as bench:
        topics = [f"t{n}" for n in range(options.size // 50_000_000)]
        for topic in topics:
            bench.call("topic", "create", topic, "-p", 100, "-r", 1)
        costs = []
        for backups in range(1, 11):
            with Connection(bench.nodes.port(0)) as client:
                for topic in topics:
                    client.call(crowds.produce_to_all(topic, range(100), batch(b"x")))
            bench.call("backup", "create")
            if backups in (1, 10):
                costs.append(cost(bench))
    (small_mb, small_listings), (large_mb, large_listings) = costs
    return {"a backup's memory: all stored objects, and a tenth, MB": (large_mb, small_mb),
            "its listing requests": (large_listings, small_listings)}


def measure_produce(options: argparse.Namespace) -> Pairs:
    def p99_ms(settings: str, *configs: str) -> float:
        with running(options, ALL, settings) as bench:
            bench.create(len(ALL), *configs)
            figures = bench.load.load("produce", TOPIC, "--rate", RATE_MB_S, "--record-bytes", RECORD_BYTES,
                                      "--seconds", options.seconds)
            return float(figures["latency_us"]["p99"]) / 1000

    return {"produce p99 with uploads and backups, and without, ms":
            (p99_ms("backup.interval.ms=5000\n", *TIERED), p99_ms(""))}


def measure_fill(options: argparse.Namespace) -> Pairs:
    def seconds(local_size: int | None) -> float:
        with running(options, ALL) as bench:
            bench.fill(options.size, local_size)
            return timed(lambda: bench.call("partition", "move", f"{TOPIC}:0", "--to", "0,1", "--wait"))

    return {"filling a new replica: untiered, and 90 % tiered, s": (seconds(None), seconds(options.size // 10))}


def measure_restore(options: argparse.Namespace) -> Pairs:
    def seconds_and_memory(size: int) -> tuple[float, float]:
        with running(options, [0]) as bench:
            nodes = bench.nodes
            bench.fill(size, 1)
            bench.call("backup", "create")
            nodes.end()
            shutil.rmtree(nodes.home(0) / "data")
            nodes.add_properties(0, "bucket.url=s3://bench/second\n")
            begin = time.monotonic()
            bench.run("restore", "node", "--from", "s3://bench/first", "--config", nodes.properties(0))
            nodes.start()
            healthy(nodes)
            bench.call("consume", TOPIC, "-n", 1, "-o", "json")
            return time.monotonic() - begin, nodes.memory_mb()[0]

    large, small = seconds_and_memory(options.size), seconds_and_memory(options.size // 10)
    return {"until a restored node serves its oldest record: all tiered records, and a tenth, s": (large[0], small[0]),
            "its memory then, MB": (large[1], small[1])}


PARTS = {"read": measure_read, "produce": measure_produce, "fill": measure_fill, "restore": measure_restore,
         "errors": measure_errors, "backup": measure_backup}


def main() -> int:
    parser = arguments.parser(__doc__, list(PARTS))
    parser.add_argument("--rounds", type=int)
    options = arguments.read(parser)
    options.size, options.seconds = (100_000_000, 2) if options.quick else (1_000_000_000, 20)
    (options.build / "bench").mkdir(exist_ok=True)
    results: dict[str, list[tuple[float, float]]] = {}
    for _ in range(options.rounds):
        for part in options.only or PARTS:
            for figure, pair in PARTS[part](options).items():
                results.setdefault(figure, []).append(pair)
                progress(f"{figure}: {pair}")
    print(markdown_table(["Figure", "First", "Second", "Ratio"],
                         ([figure, *(spread(values) for values in zip(*pairs, strict=True)),
                           spread([first / second for first, second in pairs])] for figure, pairs in results.items())))
    return 0


if __name__ == "__main__":
    sys.exit(main())
