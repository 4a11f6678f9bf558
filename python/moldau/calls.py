"""What a consumer asks again and again: for records of each partition, for its place in a group and where that goes on,
and for topics that have changed."""

from __future__ import annotations

import contextlib
import functools
import queue
import threading
import time
from collections.abc import Callable, Iterable
from typing import Any

import grpc

from moldau.cluster import Cluster
from moldau.errors import Error
from moldau.links import MEMBERSHIP
from moldau.messages import METHODS

OLDEST = -2  # offsets with a meaning
NEWEST = -1  # the next record to come

Place = tuple[str, int]  # a topic and a partition of it

_SLOWEST_RETRY_SECONDS = 1.0
_WAIT_SECONDS = 30.0  # of a fetch, for records
_LEADER_SECONDS = 60.0  # so much longer it may take while nobody leads the partition
_FETCHES_PER_CONNECTION = 100
_ANSWER_SECONDS = 10.0  # then another broker is asked
_LEAVE_SECONDS = 3.0


class Line:
    """A call that is made again and again."""

    def __init__(self) -> None:
        self.call: Any = None  # under way
        self.address = ""  # of the broker that has it
        self.begin_at = 0.0
        self.failures = 0  # in a row

    def is_due(self, now: float) -> bool:
        return self.call is None and self.begin_at <= now

    def _start(self, cluster: Cluster, arrivals: Arrivals, name: str, request: dict[str, Any],
               timeout: float = _ANSWER_SECONDS, broker: int = -1, connection: int = 0) -> None:
        message = METHODS[name].request(**request)
        self.address, self.call = cluster.start(
            lambda channel: METHODS[name].on(channel).future(message, timeout=timeout), broker, connection)
        self.call.add_done_callback(lambda call: arrivals.put((self, call, call.result)))

    def end(self) -> None:
        if self.call is not None:
            self.call.cancel()
            self.call = None

    def pause(self) -> None:
        self.end()
        self.begin_at = time.monotonic() + min(0.01 * 2 ** min(self.failures, 10), _SLOWEST_RETRY_SECONDS)
        self.failures += 1


# What has come: whose it is, of which call, and a function that returns the reply or raises RpcError.
Arrivals = queue.SimpleQueue[tuple[Line, Any, Callable[[], Any]]]


class Source(Line):
    """A partition that is read. One reply is fetched ahead."""

    def __init__(self, topic: str, partition: int, start: int | None = None, topic_id: bytes = b"",
                 chosen: bool = False) -> None:
        """`start`: None: where the group goes on, which is still to be asked. `topic_id`: empty: likewise."""
        super().__init__()
        self.topic = topic
        self.topic_id = topic_id  # whose offsets these are
        self.partition = partition
        self.chosen = chosen  # the program says where to start
        self.located = start is not None
        self.position = OLDEST if start is None else start  # behind the records that the program has taken
        self.next = self.position  # to be fetched
        self.leader = -1  # none is known

    def __str__(self) -> str:
        return f"{self.topic}-{self.partition} at offset {self.next}"

    def locate(self, start: int) -> None:
        self.position = self.next = start
        self.located = True

    def is_due(self, now: float) -> bool:
        return self.located and bool(self.topic_id) and super().is_due(now)

    def begin(self, cluster: Cluster, arrivals: Arrivals, number: int, most_bytes: int, isolation: str) -> None:
        # NEWEST becomes an offset at once: a retry after a long wait would skip what has come meanwhile.
        wait_ms = 0 if self.next == NEWEST else int(_WAIT_SECONDS * 1000)
        self._start(cluster, arrivals, "Fetch", {
            "topic_id": self.topic_id, "partition": self.partition, "offset": self.next, "max_bytes": most_bytes,
            "isolation": isolation, "max_wait_ms": wait_ms},
            _WAIT_SECONDS + _LEADER_SECONDS, self.leader, 1 + number // _FETCHES_PER_CONNECTION)


class Search(Line):
    """For a topic that may have got more partitions, or was deleted and perhaps made again; and for new brokers."""

    def __init__(self, topic: str) -> None:
        """Empty: only for brokers."""
        super().__init__()
        self.topic = topic

    def __str__(self) -> str:
        return f"topic {self.topic}" if self.topic else "the brokers"

    def begin(self, cluster: Cluster, arrivals: Arrivals) -> None:
        self._start(cluster, arrivals, "Metadata", {"topics": [self.topic] if self.topic else []})


def positions_of(group: str, places: Iterable[Place]) -> dict[str, Any]:
    """A request for what the group keeps."""
    return {"group_id": group, "partitions": [{"topic": topic, "partition": partition} for topic, partition in places]}


class GroupPositions(Line):
    """Where the group goes on in partitions that were not read before."""

    def __init__(self, group: str) -> None:
        super().__init__()
        self.group = group

    def __str__(self) -> str:
        return f"positions of group {self.group}"

    def begin(self, cluster: Cluster, arrivals: Arrivals, places: Iterable[Place]) -> None:
        self._start(cluster, arrivals, "OffsetFetch", positions_of(self.group, places))


class Member(Line):
    """A consumer's place in its group, which it has for as long as the call lasts."""

    def __init__(self, group: str, topics: tuple[str, ...]) -> None:
        super().__init__()
        self.group = group
        self.topics = topics  # none: it has no place, and chooses its partitions by itself
        self.id = ""
        self.generation = 0
        self.revoked = False  # the partitions are about to be divided again
        self.outdated = False  # a new member is to take its place

    def __str__(self) -> str:
        return f"group {self.group}"

    def commit_lingers(self) -> None:
        """At a broker that hangs. Done late, it would take the group back, but it is refused once its member has left.
        Who chooses partitions is no member, and tells all positions again with the next commit."""
        if self.topics:
            self.outdated = self.revoked = True

    def is_due(self, now: float) -> bool:
        return bool(self.topics) and super().is_due(now)

    def begin(self, cluster: Cluster, arrivals: Arrivals) -> None:
        self.revoked = False
        request = METHODS["JoinGroup"].request(group_id=self.group, topics=self.topics, member_id=self.id)
        self.address, self.call = cluster.start(lambda channel: METHODS["JoinGroup"].on(channel)(request),
                                                number=MEMBERSHIP)
        # Replies to such a call can only be waited for.
        threading.Thread(target=self._follow, args=(self.call, arrivals), name="moldau-group", daemon=True).start()

    def leave(self, cluster: Cluster) -> None:
        """The end of the call says nothing while the partitions are about to be divided again: then the others wait for
        this member."""
        self.end()
        self.outdated = False
        member_id, self.id = self.id, ""
        if member_id:
            with contextlib.suppress(Error):  # they notice it by themselves after ten seconds
                cluster.call("LeaveGroup", {"group_id": self.group, "member_id": member_id}, timeout=_LEAVE_SECONDS)

    def _follow(self, call: Any, arrivals: Arrivals) -> None:
        try:
            for reply in call:
                self.revoked = reply.revoked
                arrivals.put((self, call, functools.partial(lambda it: it, reply)))
        except grpc.RpcError:
            arrivals.put((self, call, call.result))
