"""A consumer's recurring calls: fetches, group membership, committed offsets and topic metadata."""

import contextlib
import functools
import queue
import threading
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import grpc

from moldau.backoff import Backoff
from moldau.cluster import Cluster
from moldau.errors import Error
from moldau.links import MEMBERSHIP
from moldau.messages import METHODS

OLDEST = -2  # special offsets
NEWEST = -1  # the next record to be written

TopicPartition = tuple[str, int]

_BACKOFF = Backoff(0.01, 1.0)
_WAIT_SECONDS = 30.0  # how long a fetch waits for records
_LEADER_SECONDS = 60.0  # extra time for a fetch while the partition has no leader
_FETCHES_PER_CONNECTION = 100
_ATTEMPT_SECONDS = 10.0  # after this, the request goes to another broker
LEAVE_SECONDS = 3.0


class ExclusiveUse:
    """Rejects concurrent use. Two threads would steal each other's records, and commit unprocessed ones."""

    def __init__(self, cluster: Cluster) -> None:
        self.lock = threading.RLock()
        self._cluster = cluster

    @contextlib.contextmanager
    def __call__(self) -> Iterator[None]:
        self._cluster.check_not_inherited()
        if not self.lock.acquire(blocking=False):
            raise RuntimeError("another thread is using this consumer. To do: give each thread its own")
        try:
            yield
        except ValueError:
            self._cluster.check_open()  # if another thread closed it, gRPC may have raised this
            raise
        finally:
            self.lock.release()


class RecurringCall:
    """An asynchronous call that is repeated, with a back-off after failures."""

    def __init__(self) -> None:
        self.call: Any = None  # in flight
        self.address = ""  # of the broker that serves it
        self.retry_at = 0.0
        self.failures = 0  # in a row

    def is_due(self, now: float) -> bool:
        return self.call is None and self.retry_at <= now

    def _start(self, cluster: Cluster, completions: Completions, name: str, request: dict[str, Any],
               timeout: float = _ATTEMPT_SECONDS, broker: int = -1, connection: int = 0) -> None:
        message = METHODS[name].request(**request)
        self.address, self.call = cluster.start(
            lambda channel: METHODS[name].on(channel).future(message, timeout=timeout), broker, connection)
        self.call.add_done_callback(lambda call: completions.put((self, call, call.result)))

    def end(self) -> None:
        if self.call is not None:
            self.call.cancel()
            self.call = None

    def back_off(self) -> None:
        self.end()
        self.retry_at = time.monotonic() + _BACKOFF.delay(self.failures)
        self.failures += 1


# Each entry has the owner, its gRPC call, and a function that returns the reply or raises RpcError.
Completions = queue.SimpleQueue[tuple[RecurringCall, Any, Callable[[], Any]]]


class Source(RecurringCall):
    """An assigned partition and its fetches. One reply is prefetched."""

    def __init__(self, topic: str, partition: int, start: int | None = None, topic_id: bytes = b"",
                 explicit: bool = False) -> None:
        """Without `start`, the group's committed offset is looked up. An empty `topic_id` is looked up too."""
        super().__init__()
        self.topic = topic
        self.topic_id = topic_id  # of the topic that the offsets refer to
        self.partition = partition
        self.explicit = explicit  # the program chose the start offset
        self.has_position = start is not None
        self.position = OLDEST if start is None else start  # after the last record returned to the program
        self.next = self.position  # the next offset to fetch
        self.leader = -1  # -1: unknown

    def __str__(self) -> str:
        return f"{self.topic}-{self.partition} at offset {self.next}"

    def set_position(self, start: int) -> None:
        self.position = self.next = start
        self.has_position = True

    def is_due(self, now: float) -> bool:
        return self.has_position and bool(self.topic_id) and super().is_due(now)

    def begin(self, cluster: Cluster, completions: Completions, number: int, max_bytes: int, isolation: str) -> None:
        # Resolve NEWEST without waiting: a retry after a long wait would skip records written meanwhile.
        wait_ms = 0 if self.next == NEWEST else int(_WAIT_SECONDS * 1000)
        self._start(cluster, completions, "Fetch", {
            "topic_id": self.topic_id, "partition": self.partition, "offset": self.next, "max_bytes": max_bytes,
            "isolation": isolation, "max_wait_ms": wait_ms},
            _WAIT_SECONDS + _LEADER_SECONDS, self.leader, 1 + number // _FETCHES_PER_CONNECTION)


class MetadataLookup(RecurringCall):
    """Checks for new brokers, and whether a topic has new partitions or was deleted or recreated."""

    def __init__(self, topic: str) -> None:
        """An empty `topic` requests only the brokers."""
        super().__init__()
        self.topic = topic

    def __str__(self) -> str:
        return f"topic {self.topic}" if self.topic else "the brokers"

    def begin(self, cluster: Cluster, completions: Completions) -> None:
        self._start(cluster, completions, "Metadata", {"topics": [self.topic] if self.topic else []})


def offset_fetch_request(group: str, tps: Iterable[TopicPartition]) -> dict[str, Any]:
    return {"group_id": group, "partitions": [{"topic": topic, "partition": partition} for topic, partition in tps]}


class PositionFetch(RecurringCall):
    """Fetches the group's committed offsets for partitions that have no position yet."""

    def __init__(self, group: str) -> None:
        super().__init__()
        self.group = group

    def __str__(self) -> str:
        return f"positions of group {self.group}"

    def begin(self, cluster: Cluster, completions: Completions, tps: Iterable[TopicPartition]) -> None:
        self._start(cluster, completions, "OffsetFetch", offset_fetch_request(self.group, tps))


class Member(RecurringCall):
    """A consumer's group membership, which lasts as long as its JoinGroup call."""

    def __init__(self, group: str, topics: tuple[str, ...]) -> None:
        super().__init__()
        self.group = group
        self.topics = topics  # empty: not a member, and partitions are assigned manually
        self.id = ""
        self.generation = 0
        self.revoked = False  # a rebalance is about to begin
        self.must_rejoin = False  # as a new member
        self.updates: deque[tuple[Any, Any]] = deque(maxlen=1)  # the latest incremental reply, after its call

    def __str__(self) -> str:
        return f"group {self.group}"

    def on_commit_in_doubt(self) -> None:
        """A hung broker may still hold a commit. Applied late, it would rewind the group, unless its member has left by
        then. A consumer with manual assignment is not a member; its next commit sends all positions again."""
        if self.topics:
            self.must_rejoin = self.revoked = True

    def is_due(self, now: float) -> bool:
        return bool(self.topics) and super().is_due(now)

    def begin(self, cluster: Cluster, completions: Completions, owned: Iterable[TopicPartition]) -> None:
        """The group may give all partitions but the `owned` ones to other members."""
        self.revoked = False
        request = METHODS["JoinGroup"].request(
            group_id=self.group, topics=self.topics, member_id=self.id, incremental=True, generation_id=self.generation,
            owned=[{"topic": topic, "partition": partition} for topic, partition in owned])
        self.address, self.call = cluster.start(lambda channel: METHODS["JoinGroup"].on(channel)(request),
                                                number=MEMBERSHIP)
        # gRPC offers only a blocking iterator for streamed replies.
        threading.Thread(target=self._receive_replies, args=(self.call, completions), name="moldau-group",
                         daemon=True).start()

    def leave(self, cluster: Cluster) -> None:
        """Sends LeaveGroup, because ending the call is not enough during a rebalance: the other members would keep
        waiting for this one."""
        self.end()
        self.must_rejoin = False
        member_id, self.id = self.id, ""
        if member_id:
            with contextlib.suppress(Error):  # the coordinator removes the member anyway after ten seconds
                cluster.call("LeaveGroup", {"group_id": self.group, "member_id": member_id}, timeout=LEAVE_SECONDS)

    def _receive_replies(self, call: Any, completions: Completions) -> None:
        try:
            for reply in call:
                if reply.incremental:
                    self.updates.append((call, reply))
                else:
                    self.revoked = reply.revoked
                completions.put((self, call, functools.partial(lambda it: it, reply)))
        except grpc.RpcError:
            completions.put((self, call, call.result))
