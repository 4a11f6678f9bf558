"""Reads records."""

from __future__ import annotations

import contextlib
import datetime
import functools
import operator
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Generic

from moldau import errors
from moldau.calls import NEWEST, OLDEST, Member, Place, Source, positions_of
from moldau.cluster import Cluster, Topic
from moldau.errors import Error
from moldau.links import Closed
from moldau.reader import Reader
from moldau.serialization import Key, Record, Value, check_callable, deserialize
from moldau.tls import Tls

_RESETS = {None: None, "earliest": OLDEST, "latest": NEWEST}


class Consumer(Generic[Key, Value]):
    """Reads records of topics, those of a partition in their order. It is an iterator, which waits for more:

        for record in moldau.Consumer("localhost:19092", "greetings"):

    `brokers`: as for a Producer.
    `topics`: one that does not exist is waited for, and then read from its beginning.
    `group`: shares the topics with the other consumers of that name, those with a Kafka client too: each partition is
    read by one of them, from where commit() was called last. Without a group, all partitions are read.
    `auto_offset_reset`: "earliest" or "latest": where to start in a partition without a committed offset, and where to
    continue if the position is out of range. By default it starts at the earliest, and raises Error if out of range.
    `key_deserializer`, `value_deserializer`: turn bytes into a record's key and value, as json.loads does. They are not
    called for None. If one raises an exception, the consumer raises DeserializationError.
    `read_uncommitted`: whether records of transactions that are open or were aborted are read, too.
    `buffer_bytes`: what is read ahead, of all partitions together.
    `max_block`: how many seconds the cluster is asked for anything but records; then Error is raised.

    Without topics it reads what assign() chooses. To be used by one thread at a time; any may close() it. Those in a
    group take records once a minute at least, or others are given their partitions. A consumer ends with close(), with
    a `with`, or when nobody has it any more.
    """

    def __init__(self, brokers: str, *topics: str, group: str = "", tls: Tls | None = None,
                 read_uncommitted: bool = False, buffer_bytes: int = 64 << 20, max_block: float = 60.0,
                 auto_offset_reset: str | None = None, key_deserializer: Callable[[bytes], Key] | None = None,
                 value_deserializer: Callable[[bytes], Value] | None = None) -> None:
        check_callable(key_deserializer=key_deserializer, value_deserializer=value_deserializer)
        if auto_offset_reset not in _RESETS:
            raise ValueError(f"auto_offset_reset is {auto_offset_reset!r}; give 'earliest', 'latest' or None")
        for topic in topics:
            if not isinstance(topic, (str, bytes)):
                raise TypeError(f"{topic!r} is no name of a topic; give each as an argument of its own, such as "
                                "Consumer(brokers, 'one', 'two')")
        self._cluster = Cluster(brokers, tls, long_polls=True)
        self._isolation = "READ_UNCOMMITTED" if read_uncommitted else "READ_COMMITTED"
        self._max_block = max_block
        decode = None if key_deserializer is None and value_deserializer is None else functools.partial(
            deserialize, of_key=key_deserializer, of_value=value_deserializer)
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
        """Records of one partition as soon as there are some; none after so many seconds."""
        return self._reader.poll(time.monotonic() + timeout)

    def commit(self, positions: Mapping[tuple[str, int], int] | None = None) -> None:
        """Keeps the positions behind the records that were taken, for who reads next in the group. To be called once
        these are processed: what is not committed is read again after a failure, or when others take over.

        `positions`: these instead, by topic and partition; each is the offset of the next record to read. Behind one
        record: commit({(record.topic, record.partition): record.offset + 1}).
        """
        self._need_group()
        with self._reader.alone():
            if positions is None:
                positions = {place: source.position for place, source in self._reader.sources.items()
                             if source.position >= 0 or source.chosen}
            offsets = [{"topic": place[0], "partition": place[1],
                        "offset": offset if offset >= 0 else self._offset_at(place, offset)}
                       for place, offset in positions.items()]
            member = self._reader.member
            if offsets:
                self._cluster.ask(f"commit() for {member}", "OffsetCommit", {
                    "group_id": member.group, "offsets": offsets, "member_id": member.id,
                    "generation_id": member.generation}, self._max_block, member.commit_lingers)

    def committed(self, topic: str, partition: int) -> int | None:
        """The position that the group keeps; None: it keeps none."""
        self._need_group()
        offset = self._committed([(topic, partition)])[topic, partition]
        return offset if offset >= 0 else None

    def assignment(self) -> list[tuple[str, int]]:
        """The partitions that are read now: topic and number of each."""
        return sorted(self._reader.sources)

    def position(self, topic: str, partition: int) -> int:
        """The offset behind the records that were taken; before the first of them it may be OLDEST."""
        return self._sources(topic, partition)[0].position

    def seek(self, topic: str, to: int | datetime.datetime, partition: int | None = None) -> None:
        """Goes on from an offset, OLDEST, NEWEST, or the first record that is as new as a time; in one partition, or in
        all of the topic that are read."""
        with self._reader.alone():
            sources = self._sources(topic, partition)
            starts = [self._start((topic, source.partition), to) for source in sources]
            for source, start in zip(sources, starts):
                self._reader.read(Source(topic, source.partition, start, source.topic_id, chosen=True))

    def assign(self, topic: str, *partitions: int, start: int | datetime.datetime | None = None) -> None:
        """Reads these partitions of a topic, or all, without sharing them, beside those that were assigned before.

        `start`: as for seek(). Without it they are read from where the group has committed, if there is one, or else
        from where auto_offset_reset says. Raises Error if the topic does not exist.
        """
        with self._reader.alone():
            if self._reader.member.topics:
                raise ValueError("the group gives this consumer its partitions; to choose, make one without topics")
            self._assign(topic, self._cluster.topic(topic, self._max_block), partitions, start)

    def close(self) -> None:
        """Leaves the group, and closes the connections. An iteration ends, also in another thread."""
        self._reader.close()

    def _assign(self, topic: str, found: Topic, partitions: tuple[int, ...],
                start: int | datetime.datetime | None) -> None:
        count = len(found.leaders)
        for partition in partitions:
            if not 0 <= partition < count:
                raise Error(errors.UNKNOWN_TOPIC_OR_PARTITION, f"there is no partition {partition} of {count}",
                            f"topic {topic}", errors.OTHER_PARTITION)
        places = [(topic, partition) for partition in partitions or range(count)]
        self._reader.initial_partitions[topic] = count
        if start is None:
            starts = {place: offset if offset >= 0 else self._start(place, self._reader.default_start(*place))
                      for place, offset in self._committed(places).items()}
        else:
            starts = {place: self._start(place, start) for place in places}
        for place in places:
            self._reader.read(Source(*place, starts[place], found.id, chosen=start is not None))
        if not partitions:
            self._reader.whole.add(topic)

    def _need_group(self) -> None:
        if not self._reader.member.group:
            raise ValueError("positions are kept for groups; give the consumer one")

    def _sources(self, topic: str, partition: int | None) -> list[Source]:
        found = [source for place, source in self._reader.sources.items()
                 if place[0] == topic and partition in (None, place[1])]
        if not found:
            raise ValueError(f"no such partition of {topic} is read; consumers in a group get theirs with the records")
        return found

    def _committed(self, places: list[Place]) -> dict[Place, int]:
        """OLDEST where the group has no committed offset."""
        group = self._reader.member.group
        if not group or not places:
            return dict.fromkeys(places, OLDEST)
        found = self._cluster.ask(f"positions of group {group}", "OffsetFetch", positions_of(group, places),
                                  self._max_block)
        return {(row.topic, row.partition): row.offset if row.offset >= 0 else OLDEST for row in found.offsets}

    def _offset_at(self, place: Place, time_ms: int) -> int:
        """Of the first record that is as new; or of OLDEST or NEWEST."""
        return int(self._cluster.ask(f"offsets of {place[0]}-{place[1]}", "ListOffsets", {
            "topic": place[0], "partition": place[1], "timestamp_ms": time_ms, "isolation": self._isolation},
            self._max_block).offset)

    def _start(self, place: Place, to: int | datetime.datetime) -> int:
        if isinstance(to, datetime.datetime):
            end = self._offset_at(place, NEWEST)  # first, so that a record which comes in between is not passed over
            found = self._offset_at(place, max(0, round(to.timestamp() * 1000)))
            return end if found < 0 else found
        offset = _checked(to)
        # The newest of this moment: when a connection is lost, another one is to go on there.
        return self._offset_at(place, NEWEST) if offset == NEWEST else offset


def _checked(offset: int) -> int:
    with contextlib.suppress(TypeError):
        if operator.index(offset) >= OLDEST:
            return operator.index(offset)
    raise ValueError(f"{offset!r} is no place in a partition; give an offset, moldau.OLDEST, moldau.NEWEST or a "
                     "datetime")
