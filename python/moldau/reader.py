"""A consumer's assignment, positions and fetch loop."""

import math
import queue
import time
from collections import deque
from collections.abc import Callable
from typing import Any

from moldau import errors
from moldau.calls import (
    NEWEST,
    OLDEST,
    Completions,
    ExclusiveUse,
    Member,
    MetadataLookup,
    PositionFetch,
    RecurringCall,
    Source,
    TopicPartition,
)
from moldau.cluster import Cluster
from moldau.errors import Error
from moldau.links import LOG
from moldau.serialization import DeserializationError, Record, record_of

_MAX_FETCH_BYTES = 1 << 20
_METADATA_MAX_AGE_SECONDS = 60.0  # then check for new partitions and brokers
_NEW_TOPIC_TRIES = 8  # some brokers may not know a newly created topic for this many attempts


class Reader:
    """All calls to the cluster are asynchronous, so no method blocks beyond its deadline. The exception is leaving a
    group, which takes up to three seconds."""

    def __init__(self, cluster: Cluster, member: Member, isolation: str, buffer_bytes: int, reset: int | None,
                 deserialize: Callable[[Record], Record[Any, Any]] | None) -> None:
        """`reset` is OLDEST or NEWEST, for a partition without a valid position. With None, it starts at OLDEST and
        raises Error if the position is out of range."""
        self.member = member
        self.exclusive = ExclusiveUse(cluster)
        self.subscribed: set[str] = set()  # topics that are waited for while they don't exist
        self.sources: dict[TopicPartition, Source] = {}
        self.whole_topics: set[str] = set()  # topics assigned with all their partitions
        self._cluster = cluster
        self._isolation = isolation
        self._buffer_bytes = buffer_bytes
        self._reset = reset
        self._deserialize = deserialize
        # Each topic's partition count at the start. All records in later partitions are newer than this consumer.
        self.initial_partitions: dict[str, int] = {}
        # How NEWEST was resolved, by topic id and partition. Until the first commit, a rebalance must not skip to a
        # later end.
        self._first_offsets: dict[tuple[bytes, int], int] = {}
        self._interrupted: dict[TopicPartition, Source] = {}  # their state when the JoinGroup call was lost
        self._completions: Completions = queue.SimpleQueue()
        self._positions = PositionFetch(member.group)
        self._lookups: dict[str, MetadataLookup] = {}  # by topic
        self._refresh_at = time.monotonic() + _METADATA_MAX_AGE_SECONDS
        # The current fetch reply: its unreturned records, their partition, and the offset that follows them.
        self._records: deque[Any] = deque()
        self._source = Source("", 0)
        self._next_offset = 0

    def next(self) -> Record[Any, Any]:
        while not self._records or self.member.revoked or self.member.updates:
            with self.exclusive():
                self._receive(math.inf)
        record = self._peek()
        self._advance()
        return record if self._deserialize is None else self._deserialize(record)

    def poll(self, deadline: float) -> list[Record[Any, Any]]:
        with self.exclusive():
            self._receive(deadline)
            records: list[Record[Any, Any]] = []
            while self._records:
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
        """The start offset of a partition without a committed offset."""
        return OLDEST if self._reset is None or partition >= self.initial_partitions.get(topic, 0) else self._reset

    def wait_for(self, topic: str) -> None:
        """Waits for a subscribed topic that does not exist yet."""
        LOG.warning("topic %s does not exist; the consumer waits until it is created", topic)
        if not self.member.topics:  # a member learns of it from its group
            self.whole_topics.add(topic)
            self._lookups[topic] = MetadataLookup(topic)

    def read(self, source: Source) -> None:
        """Assigns a partition, replacing any previous position in it."""
        tp = source.topic, source.partition
        if tp in self.sources:
            self._stop(self.sources[tp])
        self.sources[tp] = source

    def close(self) -> None:
        """Thread-safe. Wakes a thread that waits for records."""
        if self._cluster.inherited:
            return  # the membership belongs to the parent process
        self.member.leave(self._cluster)
        self._cluster.close()
        self.member.revoked = True
        self._completions.put((self.member, object(), lambda: None))

    def _advance(self) -> None:
        record = self._records.popleft()
        self._source.position = record.offset + 1 if self._records else self._next_offset

    def _peek(self) -> Record:
        return record_of(self._source.topic, self._source.partition, self._records[0])

    def _stop(self, source: Source) -> None:
        source.end()
        if source is self._source:
            self._records.clear()

    def _forget_partitions(self) -> None:
        for owner in (*self.sources.values(), *self._lookups.values(), self._positions):
            owner.end()
        self.sources.clear()
        self._lookups.clear()
        self._records.clear()

    def _receive(self, deadline: float) -> None:
        """Blocks until records are buffered, or until the deadline."""
        if not self.sources and not self.subscribed:
            raise ValueError("nothing is read; give the consumer a topic")
        while True:
            self._cluster.check_open()
            if self.member.revoked:
                self._forget_partitions()
                self.member.end()
            if self.member.must_rejoin:
                self.member.leave(self._cluster)
            if self.member.updates:
                self._handle_update(*self.member.updates.popleft())
            wake = min(deadline, self._begin_calls())
            if self._records:
                return
            try:
                with self._cluster.monitor.waiting():
                    owner, call, result = self._completions.get(timeout=max(0.0, wake - time.monotonic()))
            except queue.Empty:
                if time.monotonic() >= deadline:
                    return
            else:
                if owner.call is call:  # otherwise the call was abandoned
                    self._handle_result(owner, result)

    def _begin_calls(self) -> float:
        """Starts the calls that are due. Returns when to run again."""
        now = time.monotonic()
        if now >= self._refresh_at:
            self._refresh_at = now + _METADATA_MAX_AGE_SECONDS
            for topic in self.whole_topics or [""]:
                self._lookups.setdefault(topic, MetadataLookup(topic))
        max_bytes = max(1, min(_MAX_FETCH_BYTES, self._buffer_bytes // (len(self.sources) + 1)))
        for number, source in enumerate(self.sources.values()):
            if source.is_due(now):
                source.begin(self._cluster, self._completions, number, max_bytes, self._isolation)
        # Get the topic id first: with a stale id, the new topic's offsets would be discarded.
        tps = [tp for tp, source in self.sources.items() if source.topic_id and not source.has_position]
        if tps and self._positions.is_due(now):
            self._positions.begin(self._cluster, self._completions, tps)
        if self.member.is_due(now):
            self.member.begin(self._cluster, self._completions, self.sources.keys() | self._interrupted.keys())
        for lookup in self._lookups.values():
            if lookup.is_due(now):
                lookup.begin(self._cluster, self._completions)
        owners = (self._positions, self.member, *self._lookups.values(), *self.sources.values())
        return min([self._refresh_at, *(owner.retry_at for owner in owners if owner.retry_at > now)])

    def _handle_result(self, owner: RecurringCall, result: Callable[[], Any]) -> None:
        try:
            reply = errors.check(self._cluster.result_of(owner.address, result))
        except Error as error:
            return self._handle_error(owner, error)
        owner.failures = 0
        if isinstance(owner, Source):
            self._handle_fetch(owner, reply)
        elif isinstance(owner, MetadataLookup):
            self._handle_metadata(owner, reply)
        elif owner is self._positions:
            self._handle_offsets(reply)
        elif not reply.incremental:
            self._handle_join(reply)

    def _handle_error(self, owner: RecurringCall, error: Error) -> None:
        """Schedules a retry, and raises the error if it is not retriable."""
        owner.back_off()
        if owner is self.member:
            if error.code == errors.NETWORK_EXCEPTION and self.sources:
                self._interrupted = dict(self.sources)
            self._forget_partitions()
        if isinstance(owner, Source) and error.code == errors.OFFSET_OUT_OF_RANGE and self._reset is not None:
            LOG.warning("%s is out of range; auto_offset_reset moves to the %s offset", owner,
                        "earliest" if self._reset == OLDEST else "latest")
            return owner.set_position(self._reset)
        if isinstance(owner, Source) and error.code == errors.UNKNOWN_TOPIC_ID:
            self._lookups.setdefault(owner.topic, MetadataLookup(owner.topic))
        missing = error.code == errors.UNKNOWN_TOPIC_OR_PARTITION and owner.failures >= _NEW_TOPIC_TRIES
        if missing and isinstance(owner, MetadataLookup) and owner.topic in self.subscribed:
            if owner.failures == _NEW_TOPIC_TRIES and owner.topic in self.initial_partitions:
                LOG.warning("%s was deleted; the consumer waits until it is created again", owner)
            return
        if missing and isinstance(owner, Source):  # the topic exists, since its id was accepted
            error = Error(error.code, error.why, to_do=errors.OTHER_PARTITION)
        if missing or not error.retriable:
            raise error.about(str(owner)) from None

    def _handle_fetch(self, source: Source, reply: Any) -> None:
        source.call = None
        source.leader = reply.leader.id if reply.HasField("leader") else -1
        if source.next == NEWEST:
            source.position = reply.records[0].offset if reply.records else reply.next_offset
            self._first_offsets[source.topic_id, source.partition] = source.position
        if reply.records:
            self._source, self._next_offset = source, reply.next_offset
            self._records.extend(reply.records)
        else:
            source.position = reply.next_offset
        source.next = reply.next_offset

    def _handle_update(self, call: Any, reply: Any) -> None:
        """Applies an incremental assignment. The next JoinGroup call reports the partitions that it has dropped."""
        if call is not self.member.call:
            return
        self.member.failures = 0
        self._handle_join(reply)
        if reply.revoked:
            self.member.end()

    def _handle_join(self, reply: Any) -> None:
        """Applies the group's assignment."""
        # Whether no other member can have read the partitions that this one keeps. In the classic protocol every
        # generation has its own assignment, so none may be missed.
        newer = reply.generation_id - self.member.generation
        continuous = reply.member_id == self.member.id and newer >= 0 and (reply.incremental or newer <= 1)
        interrupted, self._interrupted = self._interrupted if continuous else {}, {}
        self.member.id, self.member.generation = reply.member_id, reply.generation_id
        kept = {(row.topic, row.partition) for row in reply.partitions} if continuous else set()
        for tp in self.sources.keys() - kept:
            self._stop(self.sources.pop(tp))
            self._positions.end()  # its reply could predate the commits of the partition's next owner
        for row in reply.partitions:
            tp = row.topic, row.partition
            if tp in self.sources:
                continue
            before = interrupted.get(tp)
            self.sources[tp] = (Source(*tp, before.position, before.topic_id, before.explicit)
                                if before is not None and before.has_position else Source(*tp))
            self._lookups.setdefault(row.topic, MetadataLookup(row.topic))

    def _handle_offsets(self, reply: Any) -> None:
        self._positions.call = None
        for row in reply.offsets:
            source = self.sources.get((row.topic, row.partition))
            if source is not None and not source.has_position:
                default = self.default_start(row.topic, row.partition)
                start = self._first_offsets.get((source.topic_id, row.partition), default)
                source.set_position(row.offset if row.offset >= 0 else start)

    def _handle_metadata(self, lookup: MetadataLookup, reply: Any) -> None:
        """Assigns new partitions, and reads a recreated topic from the beginning."""
        name = lookup.topic
        del self._lookups[name]
        if not name:
            return  # every response lists the brokers
        found = self._cluster.update_topic(reply)
        stale = set()
        for tp, source in self.sources.items():
            if tp[0] == name and not source.topic_id:
                source.topic_id = found.id
            elif tp[0] == name and source.topic_id != found.id:
                stale.add(tp)
        if stale:
            self.initial_partitions[name] = 0
        for tp in stale:
            self._stop(self.sources.pop(tp))
        tps = {(name, partition) for partition in range(len(found.leaders))}
        if name in self.whole_topics:
            tps -= self.sources.keys()
        elif self.member.topics:
            tps &= stale  # until the group rebalances
        else:
            tps = stale
        # Ignore committed offsets that may be left over from the deleted topic.
        start = OLDEST if stale or not self.member.group else None
        for tp in sorted(tps):
            self.read(Source(*tp, start, found.id))
