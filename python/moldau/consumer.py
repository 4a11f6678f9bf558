"""The consumer."""

import contextlib
import datetime
import functools
import operator
import time
from collections.abc import Callable, Iterator, Mapping

from moldau import errors
from moldau.calls import NEWEST, OLDEST, Member, Source, TopicPartition, offset_fetch_request
from moldau.cluster import Cluster, TopicMetadata
from moldau.errors import Error
from moldau.links import Closed
from moldau.reader import Reader
from moldau.serialization import Record, check_callable, check_topics, deserialize
from moldau.tls import Tls

_RESETS = {None: None, "earliest": OLDEST, "latest": NEWEST}


class Consumer[Key = bytes, Value = bytes]:
    """Reads records from topics, in order within each partition. Iterating over it blocks until more records arrive:

        for record in moldau.Consumer("localhost:19092", "greetings"):

    `brokers`, `tls`: as for Producer.
    `topics`: the topics to read. If one does not exist, the consumer waits for it and then reads it from the beginning.
        Without topics, the consumer reads the partitions given to assign().
    `group`: the consumer group to join. Its members, which may use any Kafka client, share the topics: each partition
        is read by one member, starting at the last commit(). Without a group, the consumer reads all partitions.
    `auto_offset_reset`: "earliest" or "latest". Where to start in a partition without a committed offset, and where to
        continue if the position is out of range. By default it starts at the earliest offset, and raises Error if the
        position is out of range.
    `key_deserializer`, `value_deserializer`: functions such as json.loads that convert the bytes of a key or value.
        They are not called for None. If one raises an exception, the consumer raises DeserializationError.
    `read_uncommitted`: whether to also return records of open and aborted transactions.
    `buffer_bytes`: max bytes prefetched across all partitions.
    `max_block`: how many seconds a request other than a fetch is retried before Error is raised.

    Use a consumer from one thread at a time; any thread may close() it. A group member must read at least once a
    minute, or the group reassigns its partitions. The consumer is closed by close(), at the end of a `with` block, or
    when it is garbage collected.
    """

    def __init__(self, brokers: str, *topics: str, group: str = "", tls: Tls | None = None,
                 read_uncommitted: bool = False, buffer_bytes: int = 64 << 20, max_block: float = 60.0,
                 auto_offset_reset: str | None = None, key_deserializer: Callable[[bytes], Key] | None = None,
                 value_deserializer: Callable[[bytes], Value] | None = None) -> None:
        check_callable(key_deserializer=key_deserializer, value_deserializer=value_deserializer)
        if auto_offset_reset not in _RESETS:
            raise ValueError(f"auto_offset_reset is {auto_offset_reset!r}; give 'earliest', 'latest' or None")
        check_topics(topics, "Consumer")
        self._cluster = Cluster(brokers, tls, long_polls=True)
        self._isolation = "READ_UNCOMMITTED" if read_uncommitted else "READ_COMMITTED"
        self._max_block = max_block
        decode = None if key_deserializer is None and value_deserializer is None else functools.partial(
            deserialize, key_deserializer=key_deserializer, value_deserializer=value_deserializer)
        self._reader = Reader(self._cluster, Member(group, topics if group else ()), self._isolation, buffer_bytes,
                              _RESETS[auto_offset_reset], decode)
        for topic in topics:
            name = topic.decode() if isinstance(topic, bytes) else topic
            self._reader.subscribed.add(name)
            found = self._cluster.find_topic(name, max_block)
            if found is None:
                self._reader.wait_for(name)
            elif group:
                self._reader.initial_partitions[name] = len(found.leaders)
            else:
                self._assign(name, found, (), None)

    def __enter__(self) -> Consumer[Key, Value]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[Record[Key, Value]]:
        return self

    def __next__(self) -> Record[Key, Value]:
        try:
            return self._reader.next()
        except Closed:
            raise StopIteration from None

    def poll(self, timeout: float = 1.0) -> list[Record[Key, Value]]:
        """Returns records from one partition as soon as any are available, or an empty list after `timeout` seconds."""
        return self._reader.poll(time.monotonic() + timeout)

    def commit(self, positions: Mapping[tuple[str, int], int] | None = None) -> None:
        """Commits the current positions for the group. Call it after processing the records returned so far: after a
        failure or a rebalance, reading resumes from the last commit.

        `positions` commits specific offsets instead. It maps (topic, partition) to the offset of the next record to
        read. To commit one record: commit({(record.topic, record.partition): record.offset + 1})."""
        self._require_group()
        with self._reader.exclusive():
            if positions is None:
                positions = {tp: source.position for tp, source in self._reader.sources.items()
                             if source.position >= 0 or source.explicit}
            offsets = [{"topic": tp[0], "partition": tp[1],
                        "offset": offset if offset >= 0 else self._offset_at(tp, offset)}
                       for tp, offset in positions.items()]
            member = self._reader.member
            if offsets:
                self._cluster.call_with_retries(f"commit() for {member}", "OffsetCommit", {
                    "group_id": member.group, "offsets": offsets, "member_id": member.id,
                    "generation_id": member.generation}, self._max_block, member.on_commit_in_doubt)

    def committed(self, topic: str, partition: int) -> int | None:
        """Returns the group's committed offset for the partition, or None if there is none."""
        self._require_group()
        offset = self._committed([(topic, partition)])[topic, partition]
        return offset if offset >= 0 else None

    def assignment(self) -> list[tuple[str, int]]:
        """Returns the assigned partitions as sorted (topic, partition) pairs."""
        return sorted(self._reader.sources)

    def position(self, topic: str, partition: int) -> int:
        """Returns the offset after the last record returned. Before the first record, it may be OLDEST."""
        return self._sources(topic, partition)[0].position

    def seek(self, topic: str, to: int | datetime.datetime, partition: int | None = None) -> None:
        """Moves the position of one partition, or of all assigned partitions of the topic. `to` is an offset, OLDEST,
        NEWEST, or a datetime, which selects the first record with a timestamp at or after it."""
        with self._reader.exclusive():
            sources = self._sources(topic, partition)
            starts = [self._start((topic, source.partition), to) for source in sources]
            for source, start in zip(sources, starts, strict=False):
                self._reader.read(Source(topic, source.partition, start, source.topic_id, explicit=True))

    def assign(self, topic: str, *partitions: int, start: int | datetime.datetime | None = None) -> None:
        """Adds these partitions of a topic, or all of them, to the assignment. They are not shared with the group.

        `start` accepts the same values as seek(). By default each partition starts at the group's committed offset, or
        where auto_offset_reset says if there is none. Raises Error if the topic does not exist."""
        with self._reader.exclusive():
            if self._reader.member.topics:
                raise ValueError("the group gives this consumer its partitions; to choose, make one without topics")
            self._assign(topic, self._cluster.topic(topic, self._max_block), partitions, start)

    def close(self) -> None:
        """Leaves the group and closes the connections. Ends any iteration, even in another thread."""
        self._reader.close()

    def _assign(self, topic: str, found: TopicMetadata, partitions: tuple[int, ...],
                start: int | datetime.datetime | None) -> None:
        count = len(found.leaders)
        for partition in partitions:
            if not 0 <= partition < count:
                raise Error(errors.UNKNOWN_TOPIC_OR_PARTITION, f"there is no partition {partition} of {count}",
                            f"topic {topic}", errors.OTHER_PARTITION)
        tps = [(topic, partition) for partition in partitions or range(count)]
        self._reader.initial_partitions[topic] = count
        if start is None:
            starts = {tp: offset if offset >= 0 else self._start(tp, self._reader.default_start(*tp))
                      for tp, offset in self._committed(tps).items()}
        else:
            starts = {tp: self._start(tp, start) for tp in tps}
        for tp in tps:
            self._reader.read(Source(*tp, starts[tp], found.id, explicit=start is not None))
        if not partitions:
            self._reader.whole_topics.add(topic)

    def _require_group(self) -> None:
        if not self._reader.member.group:
            raise ValueError("positions are kept for groups; give the consumer one")

    def _sources(self, topic: str, partition: int | None) -> list[Source]:
        found = [source for tp, source in self._reader.sources.items()
                 if tp[0] == topic and partition in (None, tp[1])]
        if not found:
            raise ValueError(f"no such partition of {topic} is read; consumers in a group get theirs with the records")
        return found

    def _committed(self, tps: list[TopicPartition]) -> dict[TopicPartition, int]:
        """The committed offsets, with OLDEST where the group has none."""
        group = self._reader.member.group
        if not group or not tps:
            return dict.fromkeys(tps, OLDEST)
        found = self._cluster.call_with_retries(f"positions of group {group}", "OffsetFetch",
                                                offset_fetch_request(group, tps), self._max_block)
        return {(row.topic, row.partition): row.offset if row.offset >= 0 else OLDEST for row in found.offsets}

    def _offset_at(self, tp: TopicPartition, time_ms: int) -> int:
        """The first offset with a timestamp at or after `time_ms`, which may also be OLDEST or NEWEST."""
        return int(self._cluster.call_with_retries(f"offsets of {tp[0]}-{tp[1]}", "ListOffsets", {
            "topic": tp[0], "partition": tp[1], "timestamp_ms": time_ms, "isolation": self._isolation},
            self._max_block).offset)

    def _start(self, tp: TopicPartition, to: int | datetime.datetime) -> int:
        if isinstance(to, datetime.datetime):
            end = self._offset_at(tp, NEWEST)  # first, so that a record written in between is not skipped
            found = self._offset_at(tp, max(0, round(to.timestamp() * 1000)))
            return end if found < 0 else found
        offset = _checked(to)
        # Resolve NEWEST now, so that a reconnect resumes from the same offset.
        return self._offset_at(tp, NEWEST) if offset == NEWEST else offset


def _checked(offset: int) -> int:
    with contextlib.suppress(TypeError):
        if operator.index(offset) >= OLDEST:
            return operator.index(offset)
    raise ValueError(f"{offset!r} is no place in a partition; give an offset, moldau.OLDEST, moldau.NEWEST or a "
                     "datetime")
