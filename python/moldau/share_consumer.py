"""The share consumer, which reads topics as a queue."""

import functools
import math
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from moldau.cluster import Cluster
from moldau.links import Closed
from moldau.serialization import (
    DeserializationError,
    check_callable,
    check_topics,
    deserialize,
    record_of,
)
from moldau.share_reader import AcknowledgeResult, AcknowledgeType, ShareReader
from moldau.tls import Tls


@dataclass(frozen=True)
class ShareRecord[Key = bytes, Value = bytes]:
    """A record that is locked for one ShareConsumer. It has the fields of a Record, and `delivery_count`, which is 1
    for the first delivery."""

    topic: str
    partition: int
    offset: int
    timestamp_ms: int
    key: Key | None
    value: Value | None
    headers: tuple[tuple[str, bytes | None], ...]
    delivery_count: int
    _call: object = field(default=None, repr=False, compare=False)  # holds the lock


class ShareConsumer[Key = bytes, Value = bytes]:
    """Reads topics as a queue (KIP-932). The members of a share group, which may use any Kafka client, read the same
    partitions, and each record is locked for one of them at a time:

        with moldau.ShareConsumer("localhost:19092", "mails", group="mailers") as consumer:
            for mail in consumer:
                consumer.acknowledge(mail, moldau.ACCEPT if send(mail.value) else moldau.RELEASE)

    A record that is not acknowledged is delivered again once its lock expires or its consumer closes.

    `brokers`, `tls`, `key_deserializer`, `value_deserializer`: as for Consumer.
    `topics`: the topics to read. One that does not exist is read once it is created.
    `group`: the share group. Its configs determine where it starts in a partition (share.auto.offset.reset, by default
        at the end), and how records are retried.
    `max_poll_records`: how many records are locked at once. All of them must be acknowledged within `lock_timeout`.
    `max_block`: for how many seconds the constructor tries to reach a broker before it raises Error.

    Use a consumer from one thread at a time; any thread may close() it.
    """

    def __init__(self, brokers: str, *topics: str, group: str, tls: Tls | None = None, max_poll_records: int = 500,
                 max_block: float = 60.0, key_deserializer: Callable[[bytes], Key] | None = None,
                 value_deserializer: Callable[[bytes], Value] | None = None) -> None:
        check_callable(key_deserializer=key_deserializer, value_deserializer=value_deserializer)
        check_topics(topics, "ShareConsumer")
        if not topics or not group:
            raise ValueError("give topics and a group, such as ShareConsumer(brokers, 'jobs', group='workers')")
        if max_poll_records < 1:
            raise ValueError(f"max_poll_records is {max_poll_records}; give at least 1")
        self._cluster = Cluster(brokers, tls, long_polls=True)
        # The reply lists the other brokers, which take over if this one fails.
        self._cluster.call_with_retries("the brokers", "Metadata", {}, max_block)
        self._reader = ShareReader(self._cluster, group, topics, max_poll_records)
        self._deserialize = functools.partial(deserialize, key_deserializer=key_deserializer,
                                              value_deserializer=value_deserializer)

    def __enter__(self) -> ShareConsumer[Key, Value]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[ShareRecord[Key, Value]]:
        return self

    def __next__(self) -> ShareRecord[Key, Value]:
        try:
            return self._take(math.inf, 1)[0]
        except Closed:
            raise StopIteration from None

    @property
    def lock_timeout(self) -> float | None:
        """How many seconds a record stays locked after its delivery or renewal. None before the first record."""
        return self._reader.lock_timeout

    def poll(self, timeout: float = 1.0) -> list[ShareRecord[Key, Value]]:
        """Sends pending acknowledgements, and returns records as soon as any are available, or an empty list after
        `timeout` seconds. Raises Error if the group or a topic can't be read; the next call joins again.

        A record that a deserializer fails on is released, and DeserializationError is raised in its place."""
        return self._take(time.monotonic() + timeout, math.inf)

    def acknowledge(self, record: ShareRecord[Any, Any], type: AcknowledgeType = AcknowledgeType.ACCEPT) -> None:
        """Sets the outcome of a record, which the next commit(), poll(), iteration or close() sends. Until then,
        another call for the same record replaces it."""
        with self._reader.exclusive():
            self._reader.acknowledge(record._call, (record.topic, record.partition, record.offset),
                                     AcknowledgeType(type))

    def commit(self, timeout: float = 30.0) -> list[AcknowledgeResult]:
        """Sends pending acknowledgements, waits up to `timeout` seconds until they are stored, and returns the result
        of each. Before them come the failures, up to 10,000, of those sent since the last commit(). Reports failures
        only in its result."""
        with self._reader.exclusive():
            return self._reader.commit(time.monotonic() + timeout)

    def close(self) -> None:
        """Sends pending acknowledgements, releases all other records, and leaves the group. Waits up to three seconds.
        Ends any iteration, even in another thread."""
        self._reader.close()

    def _take(self, deadline: float, limit: float) -> list[ShareRecord[Key, Value]]:
        with self._reader.exclusive():
            deliveries = self._reader.fetch(deadline)
            records: list[ShareRecord[Key, Value]] = []
            while deliveries and len(records) < limit:
                call, run, message = deliveries[0]
                try:
                    record = self._deserialize(record_of(run.topic, run.partition, message))
                except DeserializationError:
                    if records:
                        break  # the next call raises it
                    deliveries.popleft()
                    self._reader.acknowledge(call, (run.topic, run.partition, message.offset), AcknowledgeType.RELEASE)
                    raise
                deliveries.popleft()
                records.append(ShareRecord(*record, run.delivery_count, call))
            return records
