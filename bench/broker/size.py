"""Measures what grows with a broker's disk, its clients and its cluster.

    ./dev bench size [--quick] [--only PART]...

segments    one node with 512 MiB and 4,096 descriptors stores 1,000, 10,000 and 100,000 segments, and restarts
clients     one node with 512 MiB serves crowds that read slowly, wait, or send all they can
producers   one node with 512 MiB gets 3 million producer ids in 10 partitions, and restarts
controller  three nodes create 100,000 partitions, lose a broker and the controller, and get them back
topics      the same with a topic for each partition

The first three need root. The table goes to standard output and to BUILD/bench/size.json.
"""

import contextlib
import functools
import os
import pathlib
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

from bench.broker import floods
from bench.common import arguments
from bench.common.benchmark import Benchmark
from bench.common.memory_cap import MemoryCap
from bench.common.report import tell_failures
from bench.common.results import progress
from tests.harness import usage
from tests.harness.nodes import ALL, Moldau, healthy, others
from tests.harness.waiting import until
from tests.support import calls, crowds
from tests.support.batches import batch
from tests.support.node_client import NONE
from tests.support.wire import Body, Connection

MEMORY_BYTES, DESCRIPTORS = 512 << 20, 4096
HTTP_PORTS = 100  # offset from the client ports
IDLE_SECONDS = 25  # a segment is closed within two rounds of maintenance, and the heap is trimmed afterwards
SEGMENTS_PER_SECOND = 1000  # new segments take memory until maintenance, so each size gets the same rate
PATIENCE_SECONDS = 300
PARTITIONS_PER_TOPIC = {"controller": 10, "topics": 1}  # by part
TURN_METRIC = "moldau_controller_longest_turn_cpu_seconds"

Row = dict[str, float]
Record = Callable[[str, Row], None]


class SmallNode(Moldau):
    """A cluster of one node, with the limits of a small container."""

    def command(self, node: int) -> list[str]:
        return ["prlimit", f"--nofile={DESCRIPTORS}", *super().command(node)]

    def start_in(self, cap: MemoryCap) -> float:
        """Returns the seconds until it serves."""
        began = time.monotonic()
        with cap.applied():
            self.start()
        healthy(self)
        return time.monotonic() - began

    def footprint(self) -> Row:
        pid = self.pid(0)
        return {"heap MiB": usage.memory_bytes(pid, "RssAnon") / 2**20,
                "peak MiB": usage.memory_bytes(pid, "VmHWM") / 2**20,
                "descriptors": len(list(pathlib.Path(f"/proc/{pid}/fd").iterdir()))}

    def create(self, topic: str, partitions: int, *configs: tuple[str, str]) -> None:
        until(lambda: self.client(0).create_led_by_first(topic, partitions, [0], configs) == NONE, topic)


def produce_to_all(client: Connection, topic: str, partitions: int, records: bytes) -> None:
    response = client.call(crowds.produce_to_all(topic, range(partitions), records))
    (_, results), = response.array(lambda a: (a.string(), a.array(
        lambda a: (a.i32(), a.i16(), a.i64(), a.i64(), a.i64()))))
    if errors := {error for _, error, *_ in results} - {NONE}:
        raise RuntimeError(f"a produce failed with {errors}")


def segments(node: SmallNode, cap: MemoryCap, scale: int, record: Record) -> None:
    partitions, batches_per_segment, records = 100, 3, batch(os.urandom(5000))

    def read_old_and_new(end: int) -> None:
        with Connection(node.port(0)) as client:
            for offset in (*range(0, end, end // 10), end - 1):
                for partition in range(partitions):
                    error, _, found = calls.fetch(client, "t", offset, partition=partition, max_bytes=20_000)
                    if error != NONE or int.from_bytes(found[:8], "big") != offset:
                        raise RuntimeError(f"offset {offset} of partition {partition} can't be read: {error}")

    node.start_in(cap)
    node.create("t", partitions, ("segment.bytes", "16384"))
    end = 0
    for count in (1_000, 10_000, 100_000)[:3 if scale == 1 else 2]:
        with Connection(node.port(0)) as client:
            while end < count // partitions * batches_per_segment:
                due = time.monotonic() + partitions / batches_per_segment / SEGMENTS_PER_SECOND
                produce_to_all(client, "t", partitions, records)
                time.sleep(max(0.0, due - time.monotonic()))
                end += 1
        read_old_and_new(end)
        busy = node.footprint()["descriptors"]
        time.sleep(IDLE_SECONDS)
        record(f"{count:,} segments written", node.footprint() | {"descriptors while read": busy})
        node.kill(0)
        seconds = node.start_in(cap)
        read_old_and_new(end)
        time.sleep(IDLE_SECONDS)
        record(f"{count:,} segments after kill -9", node.footprint() | {"start s": seconds})


def clients(node: SmallNode, cap: MemoryCap, scale: int, record: Record) -> None:
    node.start_in(cap)
    node.create("wide", 1000)
    node.create("few", 4)
    for first in range(0, 3000 // scale, 100):
        node.client(0).create_topics([f"team.events-{i}" for i in range(first, first + 100)], 10, 1)
    small, large = batch(os.urandom(15_000)), batch(os.urandom(1_000_000))
    crowds_by_name: dict[str, tuple[int, Body, int]] = {
        "idle consumers of 1,000 partitions": (400, crowds.fetch_from_all("wide", range(1000), 0, 60_000, True), 1),
        "producers of 15 kB batches": (1000, crowds.produce_to_all("few", [0], small), 40),
        "producers of 1 MB batches": (300, crowds.produce_to_all("few", [1], large), 3),
        "consumers that don't read": (1000, crowds.fetch_from_all("few", [1], 0, 500), 1),
        "unread Metadata responses": (1000, crowds.all_metadata(), 1)}
    for name, (count, body, times) in crowds_by_name.items():
        usage.forget_peak(node.pid(0))
        with crowds.crowd(node.port(0), count // scale, body, times), Connection(node.port(0)) as other:
            time.sleep(5)
            began = time.monotonic()
            produce_to_all(other, "few", 4, batch(b"value"))
            waited = time.monotonic() - began
            node.check()
            record(f"{count // scale:,} {name}", node.footprint() | {"another produce s": waited})
        time.sleep(2)


def producers(node: SmallNode, cap: MemoryCap, scale: int, record: Record) -> None:
    """Each id writes once. Before each round, one more producer writes, and its retry after it must be recognized."""
    topics, per_round, rounds = [f"flooded-{i}" for i in range(10)], 20_000, 15 // scale

    def write(sequence: int) -> tuple[int, int]:
        with Connection(node.port(0)) as client:
            error, offset = calls.produce(client, topics[0], batch(b"value", producer=(2**24, 0, sequence)))
        return error, offset

    def check_retry(sequence: int, first: tuple[int, int]) -> None:
        again = write(sequence)
        if first[0] != NONE or again != first:
            raise RuntimeError(f"the steady producer's batch {sequence} got {first}, and its retry {again}")

    node.start_in(cap)
    for topic in topics:
        node.create(topic, 1)
    for done in range(rounds):
        first = write(done)
        for topic in topics:
            floods.add_producers(topic, node.port(0), range(done * per_round, (done + 1) * per_round))
        check_retry(done, first)
        if done + 1 in (rounds // 5, rounds):
            record(f"{(done + 1) * per_round * len(topics):,} producer ids", node.footprint())
    first = write(rounds)
    node.kill(0)
    seconds = node.start_in(cap)
    check_retry(rounds, first)
    record("producer ids after kill -9", node.footprint() | {"start s": seconds})


def scrape(nodes: Moldau, node: int) -> str:
    url = f"http://{nodes.host(node)}:{nodes.port(node) + HTTP_PORTS}/metrics"
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as page:
        return str(page.read().decode())


def highest(nodes: Moldau, name: str) -> float:
    """Returns the highest value among the running nodes."""
    return max((float(line.split()[1]) for node in nodes.processes for line in scrape(nodes, node).splitlines()
                if line.startswith(name + " ")), default=float("nan"))


def lost_sessions(nodes: Moldau) -> int:
    return sum(nodes.log(node).count("session lost") for node in ALL)


def controller(nodes: Moldau, partitions: int, scale: int, record: Record) -> None:
    """Each topic has that many partitions."""
    topics = [f"shop.orders.{i}" for i in range(100_000 // partitions // scale)]
    per_request = 5000 // partitions

    @contextlib.contextmanager
    def step(label: str) -> Iterator[None]:
        began = time.monotonic()
        yield
        seconds = time.monotonic() - began
        largest = max(usage.memory_bytes(nodes.pid(node), "VmRSS") for node in nodes.processes)
        record(f"{len(topics):,} topics: {label}",
               {"s": seconds, "controller's turn ms": 1000 * highest(nodes, TURN_METRIC),
                "shard's turn ms": 1000 * highest(nodes, "moldau_longest_turn_cpu_seconds"),
                "controller epoch": max(nodes.client(node).quorum()[1] for node in nodes.processes),
                "sessions lost": lost_sessions(nodes), "largest node MB": largest / 1e6})

    def await_in_sync(via: int, replicas: int) -> None:
        def is_done() -> bool:
            return all({(leader in nodes.processes, in_sync) for leader, in_sync in client.partitions(topic)[0]}
                       == {(True, replicas)} for topic in topics[::len(topics) // 50] + topics[-1:])
        with contextlib.closing(nodes.client(via)) as client:
            until(is_done, f"{replicas} replicas in sync", seconds=PATIENCE_SECONDS, pause=0.3)

    nodes.make()
    for node in ALL:
        nodes.add_properties(node, f"http.listener={nodes.host(node)}:{nodes.port(node) + HTTP_PORTS}\n")
    nodes.start()
    active = healthy(nodes)
    with step(f"create {partitions * len(topics):,} partitions, 5,000 a request"):
        for first in range(0, len(topics), per_request):
            names = topics[first:first + per_request]
            if set(nodes.client(active).create_topics(names, partitions, 3, 60_000)) != {NONE}:
                raise RuntimeError("a topic was not created")
        await_in_sync(active, 3)
    with step("Metadata of all topics"):
        nodes.client(active).call(crowds.all_metadata())
    with step("/metrics"):
        scrape(nodes, active)
    for role, victim in (("a broker", others(active)[0]), ("the controller", active)):
        with step(f"kill {role}, until all have another leader"):
            nodes.kill(victim)
            await_in_sync(others(victim)[0], 2)
        with step("restart it, until all are in sync"):
            nodes.start(victim)
            await_in_sync(others(victim)[0], 3)


class Bench(Benchmark):
    name, port = "size", 22690
    empty_result: dict[str, Any] = {"rows": {}}

    def record(self, label: str, row: Row) -> None:
        self.result["rows"][label if label not in self.result["rows"] else label + " again"] = row
        progress(f"{label}: {described(row)}")

    def in_container(self, part: Callable[[SmallNode, MemoryCap, int, Record], None], node: SmallNode) -> None:
        node.make()
        with MemoryCap(MEMORY_BYTES) as cap:
            try:
                part(node, cap, self.scale(), self.record)
            finally:
                node.end()

    def scale(self) -> int:
        return 10 if self.options.quick else 1

    def run(self) -> dict[str, Any]:
        program, folder = self.options.build / "moldau", self.folder / self.name
        for part in (segments, clients, producers):
            if self.wants(part.__name__):
                node = SmallNode(program, folder, self.port, ids=[0])
                self.guarded(node, part.__name__, functools.partial(self.in_container, part, node))
        for name, partitions in PARTITIONS_PER_TOPIC.items():
            if self.wants(name):
                nodes = Moldau(program, folder, self.port)
                self.guarded(nodes, name, functools.partial(controller, nodes, partitions, self.scale(), self.record))
        return self.result


def described(row: Row) -> str:
    return ", ".join(f"{name} {value:,.1f}".removesuffix(".0") for name, value in row.items())


def main() -> int:
    options = arguments.read(arguments.parser(__doc__, ["segments", "clients", "producers", *PARTITIONS_PER_TOPIC]))
    result = Bench(options).run()
    print("\n".join(["| Step | Figures |", "|---|---|",
                     *(f"| {label} | {described(row)} |" for label, row in result["rows"].items())]))
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())
