"""Measures the schema registry, and what validation by schema id costs a producer.

    ./dev bench schemas [--only lookups|load|failover|validation]... [--rounds N] [--quick]

lookups     GET /schemas/ids/N of 1,000 schemas on one node, from 16 connections, per second of the node's CPU time
load        how much later a restarted node serves the last of 100,000 schemas than the only one, and their memory
failover    the longest time between two acknowledged registrations while the leader of _schemas is killed
validation  librdkafka at full speed to three nodes, with and without confluent.value.schema.validation, in turns

Most of the time goes to registering the 100,000 schemas, one commit each.
"""

import argparse
import collections
import concurrent.futures
import functools
import itertools
import selectors
import socket
import sys
import time
import urllib.parse
from collections.abc import Sequence

from bench.common import arguments
from bench.common.benchmark import Benchmark
from bench.common.loads import DURABILITY, TOPIC, Load
from bench.common.report import machine_line, markdown_table, spread, tell_failures
from bench.common.results import progress
from tests.harness import usage
from tests.harness.nodes import ALL, Moldau, healthy
from tests.harness.waiting import until
from tests.support.schema_registry import Registry, RegistryError, add_listeners, avro_record, leader_of_schemas

PARTS = ("lookups", "load", "failover", "validation")
LOOKED_UP_SCHEMAS, CONNECTIONS = 1000, 16
LOADED_SCHEMAS, VERSIONS_PER_SUBJECT = 100_000, 5
RECORD_BYTES = (100, 1024)
FAILOVER_SECONDS = 2


def schema(number: int) -> str:
    """About 750 bytes."""
    return avro_record("Order", *(f"field_{number}_{field}" for field in range(12)))


def register(url: str, numbers: Sequence[int]) -> None:
    registry = Registry(url)
    for number in numbers:
        registry.register(f"topic-{number // VERSIONS_PER_SUBJECT}-value", schema(number))


def is_served(registry: Registry, schema_id: int) -> bool:
    try:
        return bool(registry.call("GET", f"/schemas/ids/{schema_id}"))
    except RegistryError:
        return False


def look_up(url: str, seconds: float) -> int:
    """Keeps one request in flight on each connection, and returns the number of responses."""
    address = urllib.parse.urlsplit(url)
    requests = itertools.cycle([f"GET /schemas/ids/{schema_id} HTTP/1.1\r\nHost: {address.netloc}\r\n\r\n".encode()
                                for schema_id in range(1, LOOKED_UP_SCHEMAS + 1)])
    connections = [socket.create_connection((address.hostname, address.port)) for _ in range(CONNECTIONS)]
    responses = 0
    with selectors.DefaultSelector() as selector:
        for connection in connections:
            selector.register(connection, selectors.EVENT_READ, (connection, bytearray()))
            connection.sendall(next(requests))
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            for key, _ in selector.select(1):
                connection, response = key.data
                received = connection.recv(65536)
                response += received
                if not received or not b"HTTP/1.1 200".startswith(response[:12]):
                    raise RuntimeError(f"a look-up failed: {bytes(response)!r}")
                # Inside the body's JSON, every quote before a brace is escaped.
                if response.endswith(b'"}') and not response.endswith(b'\\"}'):
                    responses += 1
                    response.clear()
                    connection.sendall(next(requests))
    for connection in connections:
        connection.close()
    return responses


def acknowledgement_times(url: str, numbers: itertools.count[int], seconds: float) -> list[float]:
    """Registers one schema after the other, and ends with an acknowledgement."""
    registry, times = Registry(url), [time.monotonic()]

    def attempt(number: int) -> int | None:
        try:
            return registry.register(f"failover-{number}", schema(number))
        except RegistryError:
            return None

    while times[-1] - times[0] < seconds:
        until(functools.partial(attempt, next(numbers)), "a registration")
        times.append(time.monotonic())
    return times


class Schemas(Benchmark):
    name = "schemas"
    port = 22790
    empty_result = {"figures": {}}

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.figures: dict[str, list[float]] = collections.defaultdict(list)
        self.result["figures"] = self.figures
        self.seconds = 1 if options.quick else 3
        self.rounds = range(options.rounds)

    def run(self) -> None:
        for part in filter(self.wants, PARTS):
            progress(part)
            ids = ALL if part in ("failover", "validation") else (0,)
            nodes = Moldau(self.options.build / "moldau", self.folder / self.name, self.port, ids=ids)
            self.guarded(nodes, part, functools.partial(self.measure, part, nodes))

    def measure(self, part: str, nodes: Moldau) -> None:
        nodes.make()
        urls = add_listeners(nodes)
        nodes.settle()
        nodes.start()
        healthy(nodes)
        getattr(self, part)(nodes, urls)

    def lookups(self, nodes: Moldau, urls: dict[int, str]) -> None:
        register(urls[0], range(LOOKED_UP_SCHEMAS))
        for _ in self.rounds:
            before = sum(nodes.cpu_seconds())
            responses = look_up(urls[0], self.seconds)
            self.figures["look-ups by id a second and core"].append(responses / (sum(nodes.cpu_seconds()) - before))

    @staticmethod
    def restart(nodes: Moldau, url: str, last_id: int) -> tuple[float, int]:
        """The seconds from the start of the process until it serves the id, and its heap then, in bytes."""
        nodes.stop()
        registry, started = Registry(url), time.monotonic()
        nodes.start()
        until(lambda: is_served(registry, last_id), "the last schema is served")
        return time.monotonic() - started, usage.memory_bytes(nodes.pid(0), "RssAnon")

    def load(self, nodes: Moldau, urls: dict[int, str]) -> None:
        count = LOADED_SCHEMAS // (50 if self.options.quick else 1)
        register(urls[0], [0])
        base_seconds, base_bytes = min(self.restart(nodes, urls[0], 1) for _ in self.rounds)
        register(urls[0], range(1, count))
        text_bytes = sum(len(schema(number)) for number in range(count))
        for _ in self.rounds:
            seconds, memory = self.restart(nodes, urls[0], count)
            self.figures[f"seconds to load {count:,} schemas"].append(seconds - base_seconds)
            self.figures[f"their memory, times their {text_bytes / 1e6:.0f} MB of text"].append(
                (memory - base_bytes) / text_bytes)

    def failover(self, nodes: Moldau, urls: dict[int, str]) -> None:
        register(urls[0], [0])
        numbers = itertools.count(1)
        for _ in self.rounds:
            leader = leader_of_schemas(nodes.port(0))
            with concurrent.futures.ThreadPoolExecutor(1) as client:
                times = client.submit(acknowledgement_times, urls[(leader + 1) % len(ALL)], numbers, FAILOVER_SECONDS)
                time.sleep(FAILOVER_SECONDS / 4)
                nodes.kill(leader)
            self.figures["seconds without a registration when the leader is killed"].append(
                max(later - earlier for earlier, later in itertools.pairwise(times.result())))
            nodes.start(leader)
            healthy(nodes)

    def validation(self, nodes: Moldau, urls: dict[int, str]) -> None:
        schema_id = Registry(urls[0]).register(f"{TOPIC}-value", schema(0))
        load = Load(nodes, self.options.build, self.seconds)
        # An even number of pairs, so that each variant runs first as often as the other.
        pairs = len(self.rounds) + len(self.rounds) % 2
        for size, number in itertools.product(RECORD_BYTES, range(pairs)):
            found = {enabled: load.on_fresh([*DURABILITY["cached"], f"confluent.value.schema.validation={enabled}"],
                                            "produce", "--record-bytes", size, "--schema-id", schema_id,
                                            "--seconds", self.seconds, "--warmup", 1)
                     for enabled in (("false", "true") if number % 2 == 0 else ("true", "false"))}
            plain, validated = found["false"], found["true"]
            self.figures[f"{size} B records: MB/s without validation"].append(plain["mb_per_s"])
            self.figures[f"{size} B records: throughput with validation, %"].append(
                100 * validated["mb_per_s"] / plain["mb_per_s"])
            self.figures[f"{size} B records: CPU per record with validation, %"].append(
                100 * (validated["cpu_s"] / validated["records"]) / (plain["cpu_s"] / plain["records"]))


def main() -> int:
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick")
    bench = Schemas(arguments.read(parser))
    bench.run()
    print(markdown_table(("Figure", "Median (min–max)"), [(name, spread(row)) for name, row in bench.figures.items()]))
    print(f"\n{machine_line(bench.result['machine'])}.")
    return tell_failures(bench.result["failed"])


if __name__ == "__main__":
    sys.exit(main())
