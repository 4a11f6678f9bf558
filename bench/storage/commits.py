"""Commits offsets for many groups, and measures how soon another coordinator has loaded them."""

import itertools
import selectors
import time
from collections.abc import Callable
from typing import Any

from bench.storage.cleaning import segments
from tests.harness.nodes import ALL, Nodes, healthy, others
from tests.harness.waiting import until
from tests.support.node_client import NONE, Node
from tests.support.wire import Answer, Body, Connection, request

GROUPS, PARTITIONS = 1000, 10  # PARTITIONS is for the topic that they read
CONNECTIONS = 50
TOPIC, OFFSETS_TOPIC = "read", "__consumer_offsets"
SEGMENT_BYTES = 100 << 20  # the default of offsets.topic.segment.bytes
MAX_KEPT_BYTES = 10 << 20  # of all closed segments, after compaction
FULL = 0.9
TIMEOUT_SECONDS = 60


def group(number: int) -> str:
    return f"group-{number:04}"


def commit_request(number: int, offset: int) -> Body:
    message: Body = Body("OffsetCommit", 7).string(group(number)).i32(-1).string("", None).array(
        [TOPIC], lambda body, topic: body.string(topic).array(
            range(PARTITIONS), lambda b, partition: b.i32(partition).i64(offset).i32(-1).string("")))
    return message


def is_committed(response: Answer) -> bool:
    """Whether an OffsetCommit response has no error."""
    response.i32()
    return not any(error for _, errors in response.array(
        lambda a: (a.string(), a.array(lambda b: (b.i32(), b.i16())[1]))) for error in errors)


def count_responses(data: bytes) -> int:
    """Counts the complete responses in the data. Raises if one has an error."""
    count, rest = 0, Answer(data)
    while len(rest.data) >= 4 and len(rest.data) >= 4 + int.from_bytes(rest.data[:4], "big"):
        response = Answer(rest.take(rest.i32()))
        response.i32()
        if not is_committed(response):
            raise RuntimeError("a group can't commit its positions")
        count += 1
    return count


def fetch_request(groups: range) -> Body:
    """An OffsetFetch request for the groups."""
    message: Body = Body("OffsetFetch", 8).array(groups, lambda body, number: body.string(group(number)).array(
        [TOPIC], lambda b, topic: b.string(topic).array(range(PARTITIONS), Body.i32).tags()).tags()).i8(0).tags()
    return message


# Built in advance, so that encoding does not count toward the measured time.
FETCH_ONE, FETCH_ALL = fetch_request(range(1)), fetch_request(range(GROUPS))


def loaded_at(node: Node, fetch: Body, offset: int) -> float:
    """The time of the response, if all requested groups are at `offset`; otherwise 0."""
    response = node.call(fetch)
    responded_at = time.monotonic()

    def position(a: Answer) -> tuple[int, int]:
        _, committed, _, _, error = a.i32(), a.i64(), a.i32(), a.string(), a.i16()
        a.tags()
        return committed, error

    def topic(a: Answer) -> Any:
        _, found = a.string(), a.array(position)
        a.tags()
        return found

    def is_at_offset(a: Answer) -> bool:
        _, topics, error = a.string(), a.array(topic), a.i16()
        a.tags()
        return bool(error == NONE and topics == [[(offset, NONE)] * PARTITIONS])
    response.i32()
    return responded_at if all(response.array(is_at_offset)) else 0


class Committer:
    """A connection for some groups. All of them commit, and commit again once all responses have arrived."""

    def __init__(self, nodes: Nodes, leader: int, groups: range, offset: int) -> None:
        self.socket = Connection(nodes.port(leader), host=nodes.host(leader)).socket
        self.requests = b"".join(request(commit_request(number, offset)) for number in groups)
        self.groups = len(groups)
        self.expected = b""  # the first responses are parsed; later ones must be identical
        self.received = b""

    def commit(self) -> None:
        self.received = b""
        self.socket.sendall(self.requests)

    def receive(self) -> bool:
        """Reads the available bytes; returns whether all responses have arrived."""
        part = self.socket.recv(1 << 16)
        self.received += part
        if not self.expected and count_responses(self.received) == self.groups:
            self.expected = self.received
        if not part or self.expected and not self.expected.startswith(self.received):
            raise RuntimeError("a position was not taken, or the broker has closed the connection")
        return bool(self.expected) and len(self.received) == len(self.expected)


class Groups:
    """The groups, on a running cluster whose __consumer_offsets has one partition."""

    def __init__(self, nodes: Nodes, progress: Callable[[str], None]) -> None:
        self.nodes, self.progress = nodes, progress
        self.clients: dict[int, Node] = {node: nodes.client(node) for node in ALL}
        self.offset = 0  # the last committed offset

    def begin(self) -> None:
        any_node = self.clients[0]
        until(lambda: any_node.create_topics([TOPIC], PARTITIONS, len(ALL)) == [NONE], TOPIC)

        def found() -> bool:
            response = any_node.call(Body("FindCoordinator", 1).string(group(0)).i8(0))
            response.i32()
            return bool(response.i16() == NONE)
        until(found, f"{self.nodes.name}: a coordinator", pause=0.1)
        leader = self.leader()
        until(lambda: is_committed(self.clients[leader].call(commit_request(0, 0))),
              f"{self.nodes.name}: a first commit")

    def leader(self) -> int:
        """The coordinator of all groups."""
        return int(until(lambda: [leader for leader in [self.clients[0].leaders(OFFSETS_TOPIC)[0]] if leader >= 0],
                         f"{self.nodes.name}: who leads {OFFSETS_TOPIC}")[0])

    def commit(self, is_done: Callable[[], bool]) -> int:
        """Commits for all groups repeatedly until `is_done`; returns the number of offsets committed."""
        self.offset += 1
        leader, count = self.leader(), 0
        with selectors.DefaultSelector() as ready:
            per_connection = GROUPS // CONNECTIONS
            for first in range(0, GROUPS, per_connection):
                committer = Committer(self.nodes, leader, range(first, first + per_connection), self.offset)
                ready.register(committer.socket, selectors.EVENT_READ, committer)
                committer.commit()
            while ready.get_map():
                ended = is_done()
                readable = ready.select(TIMEOUT_SECONDS)
                if not readable:
                    raise RuntimeError(f"{self.nodes.name}: no commit answered within {TIMEOUT_SECONDS} s")
                for key, _ in readable:
                    if not key.data.receive():
                        continue
                    count += per_connection * PARTITIONS
                    if ended:
                        ready.unregister(key.fileobj)
                        key.data.socket.close()
                    else:
                        key.data.commit()
        return count

    def log_bytes(self, node: int) -> tuple[int, int]:
        """The size of the active segment, and of all others."""
        sizes = segments(self.nodes, node, OFFSETS_TOPIC)
        active = sizes[max(sizes)]
        return active, sum(sizes.values()) - active

    def grow(self, seconds: float) -> int:
        """Commits for `seconds`, and for at most as long again until the active segment is almost full. With the other
        segments compacted, the log is then at its maximum length, however many commits follow. Returns the number of
        offsets committed."""
        leader, begin = self.leader(), time.monotonic()
        count = self.commit(lambda: time.monotonic() > begin + seconds)
        count += self.commit(lambda: time.monotonic() > begin + 2 * seconds or
                             self.log_bytes(leader)[0] > FULL * SEGMENT_BYTES)
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while time.monotonic() < deadline and any(self.log_bytes(node)[1] > MAX_KEPT_BYTES for node in ALL):
            time.sleep(0.1)
        return count

    def moved(self) -> float:
        """Seconds from the request to move the coordinator until the new one has loaded all offsets."""
        before = self.leader()
        to = others(before)[0]
        replicas = [to, *others(to)]
        response = self.clients[to].call(Body("AlterPartitionReassignments", 0).i32(10_000).array(
            [OFFSETS_TOPIC], lambda body, topic: body.string(topic).array(
                [0], lambda b, index: b.i32(index).array(replicas, Body.i32).tags()).tags()).tags())
        response.i32()
        if response.i16() != NONE:
            raise RuntimeError(f"{self.nodes.name}: the replicas of {OFFSETS_TOPIC} can't be put in another order")
        healthy(self.nodes)
        begin = time.monotonic()
        self.clients[before].call(Body("ElectLeaders", 1).i8(0).array(
            [OFFSETS_TOPIC], lambda body, topic: body.string(topic).array([0], Body.i32)).i32(10_000))
        return self.loaded(to) - begin

    def loaded(self, broker: int) -> float:
        """Waits until that broker has the offsets of all groups, and returns the time."""
        until(lambda: loaded_at(self.clients[broker], FETCH_ONE, self.offset), f"{self.nodes.name}: a position")
        return float(until(lambda: loaded_at(self.clients[broker], FETCH_ALL, self.offset),
                           f"{self.nodes.name}: all positions"))

    def restarted(self) -> float:
        """Restarts all brokers. Returns the seconds from the election of a leader until it has loaded all offsets."""
        self.nodes.stop()
        self.nodes.start()
        leader = self.leader()
        begin = time.monotonic()
        return self.loaded(leader) - begin


def measure(nodes: Nodes, quick: bool, progress: Callable[[str], None], out: dict[str, Any]) -> None:
    """Fills in `out`, which keeps partial results after a failure."""
    groups = Groups(nodes, progress)
    groups.begin()
    progress(f"{nodes.name}: {GROUPS:,} groups commit")
    begin = time.monotonic()
    out["positions"] = groups.grow(5 if quick else 30)
    out["commit_s"] = time.monotonic() - begin
    out["log_mb"] = sum(groups.log_bytes(groups.leader())) / 1e6
    progress(f"{nodes.name}: {out['positions']:,} positions, {out['log_mb']:.0f} MB are left of them")
    moves: list[float] = []
    out["moved_s"] = moves
    for _ in itertools.repeat(None, 2 if quick else 5):
        moves.append(groups.moved())
        progress(f"{nodes.name}: another coordinator knows them after {moves[-1]:.3f} s")
    out["restarted_s"] = groups.restarted()
    progress(f"{nodes.name}: after a restart of all: {out['restarted_s']:.3f} s")
