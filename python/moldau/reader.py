"""What a consumer reads, and how far."""

from __future__ import annotations

import contextlib
import math
import queue
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from typing import Any

from moldau import errors
from moldau.calls import NEWEST, OLDEST, Arrivals, GroupPositions, Line, Member, Place, Search, Source
from moldau.cluster import Cluster
from moldau.errors import Error
from moldau.links import LOG
from moldau.serialization import DeserializationError, Record

_MOST_FETCH_BYTES = 1 << 20
_LOOK_AGAIN_SECONDS = 60.0  # for new partitions and brokers
_NEW_TOPIC_TRIES = 8  # for so long some brokers may not know a topic that was just made


class Reader:
    """Nothing here waits longer than it is told, as all calls to the cluster are under way at the same time; but for
    those that leave a group, which take three seconds at most."""

    def __init__(self, cluster: Cluster, member: Member, isolation: str, buffer_bytes: int, reset: int | None,
                 deserialize: Callable[[Record], Record[Any, Any]] | None) -> None:
        """`reset`: OLDEST or NEWEST, for a partition without a valid position. None: OLDEST, but one that is out of
        range raises Error."""
        self.member = member
        self.subscribed: set[str] = set()  # topics that are waited for while they don't exist
        self.sources: dict[Place, Source] = {}
        self.whole: set[str] = set()  # topics that are read with all partitions
        self._cluster = cluster
        self._isolation = isolation
        self._buffer_bytes = buffer_bytes
        self._reset = reset
        self._deserialize = deserialize
        # How many partitions each topic had at first. All records in the others are newer than this consumer.
        self.initial_partitions: dict[str, int] = {}
        # What NEWEST meant, by topic id and partition. Until there is a commit, a rebalance must not skip to a new end.
        self._first_offsets: dict[tuple[bytes, int], int] = {}
        self._interrupted: dict[Place, Source] = {}  # as they were when the JoinGroup call was lost
        self._user = threading.RLock()
        self._arrivals: Arrivals = queue.SimpleQueue()
        self._positions = GroupPositions(member.group)
        self._searches: dict[str, Search] = {}  # by topic
        self._look_again_at = time.monotonic() + _LOOK_AGAIN_SECONDS
        # Of the reply that is being taken: the records, whose they are, and the offset behind it.
        self._left: deque[Any] = deque()
        self._source = Source("", 0)
        self._behind = 0

    @contextlib.contextmanager
    def alone(self) -> Iterator[None]:
        """Two threads would take each other's records, and commit positions of what neither has processed."""
        self._cluster.refuse_if_inherited()
        if not self._user.acquire(blocking=False):
            raise RuntimeError("another thread is using this consumer. To do: give each thread its own")
        try:
            yield
        except ValueError:
            self._cluster.refuse_if_closed()  # by another thread: then gRPC may have raised it
            raise
        finally:
            self._user.release()

    def next(self) -> Record[Any, Any]:
        while not self._left or self.member.revoked:
            with self.alone():
                self._receive(math.inf)
        record = self._peek()
        self._advance()
        return record if self._deserialize is None else self._deserialize(record)

    def poll(self, until: float) -> list[Record[Any, Any]]:
        with self.alone():
            self._receive(until)
            records: list[Record[Any, Any]] = []
            while self._left:
                try:
                    records.append(self._peek() if self._deserialize is None else self._deserialize(self._peek()))
                except DeserializationError:
                    if records:
                        break  # the next call raises it
                    self._advance()
                    raise
                self._advance()
            return records

    def default_start(self, topic: str, partition: int) -> int:
        """For a partition without a committed offset."""
        return OLDEST if self._reset is None or partition >= self.initial_partitions.get(topic, 0) else self._reset

    def wait_for(self, topic: str) -> None:
        """A subscribed topic that does not exist yet."""
        LOG.warning("topic %s does not exist; the consumer waits until it is created", topic)
        if not self.member.topics:  # or else the group notices it
            self.whole.add(topic)
            self._searches[topic] = Search(topic)

    def read(self, source: Source) -> None:
        """A partition from there on, and no more from where it was read."""
        place = source.topic, source.partition
        if place in self.sources:
            self._stop(self.sources[place])
        self.sources[place] = source

    def close(self) -> None:
        """By any thread. One that waits for records is told."""
        if self._cluster.inherited:
            return  # the process that has called fork() is the member
        self.member.leave(self._cluster)
        self._cluster.close()
        self.member.revoked = True
        self._arrivals.put((self.member, object(), lambda: None))

    def _advance(self) -> None:
        record = self._left.popleft()
        self._source.position = record.offset + 1 if self._left else self._behind

    def _peek(self) -> Record:
        source, record = self._source, self._left[0]
        return Record(source.topic, source.partition, record.offset, record.timestamp_ms,
                      record.key if record.HasField("key") else None,
                      record.value if record.HasField("value") else None,
                      tuple((header.key, header.value if header.HasField("value") else None)
                            for header in record.headers) if record.headers else ())

    def _stop(self, source: Source) -> None:
        source.end()
        if source is self._source:
            self._left.clear()

    def _forget_partitions(self) -> None:
        for line in (*self.sources.values(), *self._searches.values(), self._positions):
            line.end()
        self.sources.clear()
        self._searches.clear()
        self._left.clear()

    def _receive(self, until: float) -> None:
        """Waits until there are records to be taken, or until that time."""
        if not self.sources and not self.subscribed:
            raise ValueError("nothing is read; give the consumer a topic")
        while True:
            self._cluster.refuse_if_closed()
            if self.member.revoked:
                self._forget_partitions()
                self.member.end()
            if self.member.outdated:
                self.member.leave(self._cluster)
            wake = min(until, self._begin_calls())
            if self._left:
                return
            try:
                with self._cluster.monitor.waiting():
                    line, call, result = self._arrivals.get(timeout=max(0.0, wake - time.monotonic()))
            except queue.Empty:
                if time.monotonic() >= until:
                    return
            else:
                if line.call is call:  # or else nobody waits for it any more
                    self._arrived(line, result)

    def _begin_calls(self) -> float:
        """Returns when to look again."""
        now = time.monotonic()
        if now >= self._look_again_at:
            self._look_again_at = now + _LOOK_AGAIN_SECONDS
            for topic in self.whole or [""]:
                self._searches.setdefault(topic, Search(topic))
        most_bytes = max(1, min(_MOST_FETCH_BYTES, self._buffer_bytes // (len(self.sources) + 1)))
        for number, source in enumerate(self.sources.values()):
            if source.is_due(now):
                source.begin(self._cluster, self._arrivals, number, most_bytes, self._isolation)
        # The topic's id is known first: positions in a newer one would be given up with the old id.
        places = [place for place, source in self.sources.items() if source.topic_id and not source.located]
        if places and self._positions.is_due(now):
            self._positions.begin(self._cluster, self._arrivals, places)
        others: list[Member | Search] = [self.member, *self._searches.values()]
        for line in others:
            if line.is_due(now):
                line.begin(self._cluster, self._arrivals)
        pausing = [line.begin_at for line in (self._positions, *others, *self.sources.values()) if line.begin_at > now]
        return min([self._look_again_at, *pausing])

    def _arrived(self, line: Line, result: Callable[[], Any]) -> None:
        try:
            reply = errors.check(self._cluster.outcome(line.address, result))
        except Error as why:
            return self._failed(line, why)
        line.failures = 0
        if isinstance(line, Source):
            self._fetched(line, reply)
        elif isinstance(line, Search):
            self._found(line, reply)
        elif line is self._positions:
            self._located(reply)
        else:
            self._joined(reply)

    def _failed(self, line: Line, why: Error) -> None:
        """Raises it if it is not to be mended by waiting."""
        line.pause()
        if line is self.member:
            if why.code == errors.NETWORK_EXCEPTION and self.sources:
                self._interrupted = dict(self.sources)
            self._forget_partitions()
        if isinstance(line, Source) and why.code == errors.OFFSET_OUT_OF_RANGE and self._reset is not None:
            LOG.warning("%s is out of range; auto_offset_reset moves to the %s offset", line,
                        "earliest" if self._reset == OLDEST else "latest")
            return line.locate(self._reset)
        if isinstance(line, Source) and why.code == errors.UNKNOWN_TOPIC_ID:
            self._searches.setdefault(line.topic, Search(line.topic))
        gone = why.code == errors.UNKNOWN_TOPIC_OR_PARTITION and line.failures >= _NEW_TOPIC_TRIES
        if gone and isinstance(line, Search) and line.topic in self.subscribed:
            if line.failures == _NEW_TOPIC_TRIES and line.topic in self.initial_partitions:
                LOG.warning("%s was deleted; the consumer waits until it is created again", line)
            return
        if gone and isinstance(line, Source):  # the topic is there, as its id is known
            why = Error(why.code, why.why, to_do=errors.OTHER_PARTITION)
        if gone or not why.retriable:
            raise why.about(str(line)) from None

    def _fetched(self, source: Source, reply: Any) -> None:
        source.call = None
        source.leader = reply.leader.id if reply.HasField("leader") else -1
        if source.next == NEWEST:
            source.position = reply.records[0].offset if reply.records else reply.next_offset
            self._first_offsets[source.topic_id, source.partition] = source.position
        if reply.records:
            self._source, self._behind = source, reply.next_offset
            self._left.extend(reply.records)
        else:
            source.position = reply.next_offset
        source.next = reply.next_offset

    def _joined(self, reply: Any) -> None:
        """Reads what the group has given."""
        # Without a generation in between, no other member can have read the partitions that this one has again.
        continuous = reply.member_id == self.member.id and reply.generation_id - self.member.generation in (0, 1)
        interrupted, self._interrupted = self._interrupted if continuous else {}, {}
        self.member.id, self.member.generation = reply.member_id, reply.generation_id
        for row in reply.partitions:
            place = row.topic, row.partition
            before = interrupted.get(place)
            self.sources[place] = (Source(*place, before.position, before.topic_id, before.chosen)
                                   if before is not None and before.located else Source(*place))
            self._searches.setdefault(row.topic, Search(row.topic))

    def _located(self, reply: Any) -> None:
        self._positions.call = None
        for row in reply.offsets:
            source = self.sources.get((row.topic, row.partition))
            if source is not None and not source.located:
                default = self.default_start(row.topic, row.partition)
                start = self._first_offsets.get((source.topic_id, row.partition), default)
                source.locate(row.offset if row.offset >= 0 else start)

    def _found(self, search: Search, reply: Any) -> None:
        """Reads partitions that were added. All that another topic of the same name has is new."""
        name = search.topic
        del self._searches[name]
        if not name:
            return  # each response has the brokers
        found = self._cluster.learn(reply)
        former = set()
        for place, source in self.sources.items():
            if place[0] == name and not source.topic_id:
                source.topic_id = found.id
            elif place[0] == name and source.topic_id != found.id:
                former.add(place)
        if former:
            self.initial_partitions[name] = 0
        for place in former:
            self._stop(self.sources.pop(place))
        places = {(name, partition) for partition in range(len(found.leaders))}
        if name in self.whole:
            places -= self.sources.keys()
        elif self.member.topics:
            places &= former  # until the group divides them again
        else:
            places = former
        # What the group has committed in a former topic may still be there.
        start = OLDEST if former or not self.member.group else None
        for place in sorted(places):
            self.read(Source(*place, start, found.id))
