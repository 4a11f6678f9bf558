"""Measures the longest turn of any event loop on three local nodes, during operations that touch every entry of a
partition with a million producers, 100,000 groups or 100,000 transactional ids.

    ./dev bench scale [--quick] [--only PART]...

Parts: producers, groups and ids. The table goes to standard output, the longest turn so far after each step to
standard error and to BUILD/bench/scale.json. It fails if a turn took 20 ms of processor time.
"""

import contextlib
import functools
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

from bench.broker import floods
from bench.common import arguments
from bench.common.benchmark import Benchmark
from bench.common.report import number, tell_failures
from bench.common.results import progress
from tests.harness.nodes import ALL, Nodes, healthy, others
from tests.harness.waiting import until
from tests.support.node_client import NONE
from tests.support.wire import Answer, Body

LIMIT_MS = 20
HTTP_PORTS = 100  # offset from the client ports
TOPIC, OFFSETS, TRANSACTIONS = "scale", "__consumer_offsets", "__transaction_state"
EXPIRY_ROUNDS_SECONDS = 11  # producers are checked for expiry every five seconds
# One partition holds everything, and periodic work starts promptly.
SETTINGS = """offsets.topic.num.partitions=1
transaction.state.log.num.partitions=1
offsets.retention.check.interval.ms=2000
transaction.remove.expired.transaction.cleanup.interval.ms=2000
log.cleaner.backoff.ms=1000
deleted.topic.retention.ms=0
"""


class Run:
    """One part of the benchmark, on a new cluster."""

    def __init__(self, nodes: Nodes, count: int, out: dict[str, Any]) -> None:
        self.nodes, self.count, self.out = nodes, count, out
        self.clients = {node: nodes.client(node) for node in ALL}
        out |= {"count": count, "cpu_ms": 0.0, "clock_ms": 0.0, "steps": {}}
        nodes.make(SETTINGS)
        for node in ALL:
            nodes.add_properties(node, f"http.listener={nodes.host(node)}:{nodes.port(node) + HTTP_PORTS}\n")
        nodes.start()
        healthy(nodes)
        configs = [("cleanup.policy", "compact"), ("segment.bytes", str(32 << 20))]
        until(lambda: self.clients[0].create_led_by_first(TOPIC, 1, ALL, configs) == NONE, TOPIC, pause=0.1)

    def metric(self, name: str) -> float:
        """The maximum over all running nodes."""
        values = []
        for node in self.nodes.processes:
            url = f"http://{self.nodes.host(node)}:{self.nodes.port(node) + HTTP_PORTS}/metrics"
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as page:
                values += [float(line.split()[1]) for line in page.read().decode().splitlines()
                           if line.startswith(name + " ")]
        if not values:
            raise OSError(f"no node has the metric {name}")
        return max(values)

    def note_turns(self) -> None:
        for key, name in (("cpu_ms", "moldau_longest_turn_cpu_seconds"), ("clock_ms", "moldau_longest_turn_seconds")):
            self.out[key] = max(self.out[key], 1000 * self.metric(name))

    @contextlib.contextmanager
    def step(self, label: str) -> Iterator[None]:
        """The metrics cover the last minute, so a longer step must call note_turns() in between."""
        begin = time.monotonic()
        yield
        seconds = time.monotonic() - begin
        self.note_turns()
        self.out["steps"][label] = {"seconds": seconds, "cpu_ms": self.out["cpu_ms"], "clock_ms": self.out["clock_ms"]}
        progress(f"{label}: {seconds:.1f} s; longest turn so far {self.out['cpu_ms']:.1f} ms of CPU, "
                 f"{self.out['clock_ms']:.1f} ms by the clock")

    def leader(self, topic: str, via: int = 0) -> int:
        return int(until(lambda: [node for node in [self.clients[via].leaders(topic)[0]] if node >= 0], topic)[0])

    def fill(self, topic: str, add: Callable[[int, range], None]) -> None:
        """`add` takes the leader's port and the numbers of those to add."""
        with self.step("store them"):
            part = self.count // 10
            for first in range(0, self.count, part):
                add(self.nodes.port(self.leader(topic)), range(first, first + part))
                self.note_turns()

    def list_and_fail_over(self, topic: str, listed: Callable[[int], int | None]) -> None:
        """`listed` queries a node for the number of entries."""
        def all_listed(node: int) -> None:
            until(lambda: listed(node) == self.count, f"all {self.count:,} from node {node}", pause=0.2)
        first = self.leader(topic)
        other = others(first)[0]
        with self.step("list them"):
            all_listed(first)
        with self.step("kill the leader"):
            self.nodes.kill(first)
            until(lambda: self.leader(topic, other) != first, "another leader", pause=0.1)
            all_listed(self.leader(topic, other))
        with self.step("restart it"):
            self.nodes.start(first)
            until(lambda: self.clients[other].partitions(topic)[0][0][1] == len(ALL), "a full ISR", pause=0.1)
        with self.step("elect it again"):
            self.clients[other].call(Body("ElectLeaders", 1).i8(0).array(
                [topic], lambda body, name: body.string(name).array([0], Body.i32)).i32(10_000))
            until(lambda: self.leader(topic, first) == first, "the preferred leader", pause=0.1)
            all_listed(first)
            time.sleep(2)  # the former leader reads its log again

    def await_coordinator(self, kind: int, probe: Body, error_from_end: int) -> None:
        def found() -> bool:
            response = self.clients[0].call(Body("FindCoordinator", 1).string("any").i8(kind))
            response.i32()
            return bool(response.i16() == NONE)
        until(found, "a coordinator", pause=0.1)
        client = self.clients[self.leader(TRANSACTIONS if kind else OFFSETS)]
        until(lambda: Answer(client.call(probe).data[-error_from_end:]).i16() == NONE, "a first request", pause=0.1)

    def delete_topic(self) -> None:
        if self.clients[0].delete_topics([TOPIC]) != [NONE]:
            raise RuntimeError(f"{TOPIC} can't be deleted")

    def listed_producers(self, node: int) -> int | None:
        response = self.clients[node].call(Body("DescribeProducers", 0).array(
            [TOPIC], lambda body, name: body.string(name).array([0], Body.i32).tags()).tags())
        response.i32(), response.length(), response.string(), response.length(), response.i32()
        error, _ = response.i16(), response.string()
        return int(response.length()) if error == NONE else None

    def listed_groups(self, node: int) -> int | None:
        response = self.clients[node].call(Body("ListGroups", 4).array([]).tags())
        response.i32()
        return int(response.length()) if response.i16() == NONE else None

    def listed_ids(self, node: int) -> int | None:
        response = self.clients[node].call(Body("ListTransactions", 0).array([]).array([]).tags())
        response.i32()
        error, _ = response.i16(), response.length()
        return int(response.length()) if error == NONE else None


def producers(run: Run) -> None:
    run.fill(TOPIC, functools.partial(floods.add_producers, TOPIC))
    run.list_and_fail_over(TOPIC, run.listed_producers)
    with run.step("begin to expire them"):
        run.clients[0].call(Body("IncrementalAlterConfigs", 0).i32(1).i8(4).string("").i32(1).string(
            "producer.id.expiration.ms").i8(0).string("1").i8(0))
        time.sleep(EXPIRY_ROUNDS_SECONDS)
        until(lambda: run.listed_producers(0) not in (None, run.count), "fewer producers", pause=1)
    with run.step("delete the topic"):
        run.delete_topic()
        time.sleep(2)


def groups(run: Run) -> None:
    run.await_coordinator(0, floods.commit(TOPIC, 0), floods.COMMIT_ERROR)
    run.fill(OFFSETS, functools.partial(floods.add_groups, TOPIC))
    run.list_and_fail_over(OFFSETS, run.listed_groups)
    with run.step("delete their topic"):
        run.delete_topic()
        until(lambda: run.listed_groups(run.leader(OFFSETS)) == 0, "no groups", pause=0.5)


def ids(run: Run) -> None:
    run.await_coordinator(1, floods.initialization(0), floods.INITIALIZATION_ERROR)
    run.fill(TRANSACTIONS, floods.add_transactional_ids)
    run.list_and_fail_over(TRANSACTIONS, run.listed_ids)
    with run.step("restart all nodes and expire them"):
        run.nodes.stop()
        for node in ALL:
            run.nodes.add_properties(node, "transactional.id.expiration.ms=1\n")
        run.nodes.start()
        until(lambda: run.metric("moldau_transactional_ids") > 0, "the ids", pause=0.2)
        until(lambda: run.metric("moldau_transactional_ids") == 0, "no ids", pause=0.5)


# For each part: its steps, the number of entries, and their name.
PARTS = {"producers": (producers, 1_000_000, "producers"), "groups": (groups, 100_000, "groups"),
         "ids": (ids, 100_000, "transactional ids")}


class Bench(Benchmark):
    name, port = "scale", 22390
    empty_result: dict[str, Any] = {"parts": {}}

    def measure(self, part: str, nodes: Nodes) -> None:
        steps, count, label = PARTS[part]
        count //= 10 if self.options.quick else 1
        progress(f"{count:,} {label}")
        out: dict[str, Any] = {}
        self.result["parts"][part] = out
        steps(Run(nodes, count, out))
        if out["cpu_ms"] >= LIMIT_MS:
            raise RuntimeError(f"a turn took {out['cpu_ms']:.0f} ms of processor time")

    def run(self) -> dict[str, Any]:
        (nodes,) = self.sides()
        for part in filter(self.wants, PARTS):
            self.guarded(nodes, part, functools.partial(self.measure, part, nodes))
        return self.result


def table(result: dict[str, Any]) -> str:
    return "\n".join([
        "| One partition holds | Steps | Longest turn, CPU ms | By the clock, ms |", "|---|---|---|---|",
        *(f"| {data['count']:,} {PARTS[part][2]} | {', '.join(data['steps'])} | {number(data['cpu_ms'])} | "
          f"{number(data['clock_ms'])} |" for part, data in result["parts"].items())])


def main() -> int:
    options = arguments.read(arguments.parser(__doc__, list(PARTS)))
    result = Bench(options).run()
    print(table(result))
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())
