"""A producer's unacknowledged records, by topic and partition."""

import time
from collections import deque
from typing import Any

from moldau import errors
from moldau.batch import Batch, Message, ProducerState
from moldau.cluster import RETRY_BACKOFF, Cluster, TopicMetadata
from moldau.compression import Codec
from moldau.errors import Error
from moldau.partitioner import partition_of_key

_REPLICA_SECONDS = 5.0  # how long a leader may wait for the other replicas, and a broker for a leader
_MAX_EPOCH = 0x7FFF
_MAX_SEQUENCE = 0x7FFFFFFF
_NOT_ATTEMPTED = Error(errors.REQUEST_TIMED_OUT, "earlier records took all that time")
# The leader expects another sequence or knows none, so the batch was certainly not appended.
_OUT_OF_SEQUENCE = (errors.OUT_OF_ORDER_SEQUENCE_NUMBER, errors.UNKNOWN_PRODUCER_ID)
_TOO_LARGE = (errors.MESSAGE_TOO_LARGE, errors.RECORD_LIST_TOO_LARGE)


def _init_producer_id(cluster: Cluster) -> ProducerState:
    reply = errors.check(cluster.call("InitProducerId", {}))
    return ProducerState(reply.producer_id, reply.producer_epoch, 0)


class Partition:
    """Sends one batch at a time, which preserves their order.

    The leader accepts each sequence once. After an abandoned batch the epoch is bumped, so that the leader rejects
    anything still in flight with the old epoch."""

    def __init__(self, topic: Topic, index: int) -> None:
        self.topic = topic
        self.index = index
        self.leader = -1  # -1: unknown
        self.waiting: deque[Message] = deque()
        self.batches: list[Batch] = []  # the first is in flight; there are more after a split
        self.failure = _NOT_ATTEMPTED  # of the last attempt
        self.failing = False  # the last attempt failed, even if it was for an earlier batch
        self.first_attempt_at = 0.0  # of the first batch
        self._backoffs = 0  # calls of next_delay() for the first batch
        self.taken = 0  # records taken from `waiting`
        self.done = 0  # of those, acknowledged or failed
        self._topic_id = b""  # the target of its batches; empty before the first
        self._state = ProducerState(-1, 0, 0)  # of the next batch
        self._in_doubt = False  # an attempt with this state may have been appended
        # That attempt preceded a split. The leader recognizes only whole batches as duplicates, not their parts.
        self._split_in_doubt = False

    def __str__(self) -> str:
        return f"{self.topic.name}-{self.index}"

    @property
    def idle(self) -> bool:
        return not self.waiting and not self.batches

    def take(self) -> Batch:
        """Returns the batch to send now, forming it if necessary."""
        if not self.batches:
            self.batches.append(Batch(self.waiting, self.topic.max_batch_bytes))
            self.failure, self._backoffs, self.first_attempt_at = _NOT_ATTEMPTED, 0, time.monotonic()
            self.taken += self.batches[0].count
        return self.batches[0]

    def request(self, cluster: Cluster, codec: Codec, timeout: float) -> dict[str, Any]:
        """Builds the request for one attempt to send the first batch."""
        topic_id = self.topic.id
        if self._topic_id != topic_id:
            self._topic_id = topic_id
            self._begin_epoch()
        if self._state.producer_id < 0:
            self._state = self.topic.initial_state(cluster)
        elif self._state.epoch > _MAX_EPOCH:
            self._state = _init_producer_id(cluster)
        return {"topic_id": topic_id, "partition": self.index, "batch": self.batches[0].encode(self._state, codec),
                "timeout_ms": max(1, int(min(timeout, _REPLICA_SECONDS) * 1000))}

    def handle_reply(self, reply: Any) -> int | None:
        """Returns the batch's base offset, or None if it must be retried. Raises Error if a retry can't succeed."""
        # With other errors, -1 only means that this broker does not know the leader.
        if reply.HasField("leader") and (reply.leader.id >= 0 or reply.error_code == errors.LEADER_NOT_AVAILABLE):
            self.leader = reply.leader.id
        # A duplicate was appended by an earlier attempt.
        if reply.error_code not in (0, errors.DUPLICATE_SEQUENCE_NUMBER):
            self.handle_error(Error(reply.error_code, reply.error_message), reply.not_appended)
            return None
        producer_id, epoch, sequence = self._state
        self._state = ProducerState(producer_id, epoch, (sequence + self.batches[0].count) & _MAX_SEQUENCE)
        self.failing = self._in_doubt = self._split_in_doubt = False
        return int(reply.base_offset)

    def handle_error(self, error: Error, not_appended: bool = False) -> None:
        """Prepares the next attempt. Raises Error if a retry can't succeed."""
        if error.code in _TOO_LARGE and self.batches[0].count > 1:
            return self._split()
        if self._split_in_doubt and not error.retriable:
            raise Error(error.code, f"they may have arrived or not, before their batch had to be split: {error.why}")
        if error.code in _OUT_OF_SEQUENCE:
            self._begin_epoch()
        elif not error.retriable:
            raise error
        else:
            self._in_doubt |= not not_appended
        self.failure, self.failing = error, True

    def next_delay(self) -> float:
        """The seconds to wait before the next attempt. The delay grows with each call for the same batch."""
        self._backoffs += 1
        return RETRY_BACKOFF.delay(self._backoffs - 1)

    def abandon(self) -> None:
        """Call before reporting the first batch as failed."""
        if self._split_in_doubt:  # the other parts could be duplicated in the next epoch
            self.batches = [Batch(deque(message for batch in self.batches for message in batch.messages))]
        self._begin_epoch()

    def _split(self) -> None:
        """The halves keep the sequences of the whole, and the topic's later batches are limited to their size."""
        batch = self.batches[0]
        self.topic.max_batch_bytes = min(self.topic.max_batch_bytes, batch.size // 2)
        self._split_in_doubt |= self._in_doubt
        self.batches[:1] = batch.halves()

    def _begin_epoch(self) -> None:
        self._state = ProducerState(self._state.producer_id, self._state.epoch + 1, 0)
        self._in_doubt = self._split_in_doubt = False


class Topic:
    def __init__(self, name: str, batch_bytes: int, now: float) -> None:
        self.name = name
        self.id = b""
        self.partitions: list[Partition] = []
        self.count = 0  # current partitions; any further ones are from a deleted topic of that name
        self.refreshed_at = now
        self.max_batch_bytes = batch_bytes  # lowered after a batch was too large for the topic
        self._initial_state: ProducerState | None = None
        self._sticky_index = -1  # the partition for records without a key
        self._sticky_bytes = 0  # left before moving to the next partition

    @property
    def idle(self) -> bool:
        return all(partition.idle for partition in self.partitions)

    def initial_state(self, cluster: Cluster) -> ProducerState:
        """The initial state of each partition. A topic that was forgotten gets a new producer id, since its sequences
        restart."""
        self._initial_state = self._initial_state or _init_producer_id(cluster)
        return self._initial_state

    def update(self, metadata: TopicMetadata) -> None:
        self.id, self.count = metadata.id, len(metadata.leaders)
        for index in range(len(self.partitions), self.count):
            self.partitions.append(Partition(self, index))
        for partition, leader in zip(self.partitions, metadata.leaders, strict=False):
            partition.leader = leader

    def choose(self, key: bytes | None, index: int | None, size: int) -> Partition:
        """Chooses the partition for a record of `size` bytes."""
        if index is None:
            index = self._sticky_partition(size) if key is None else partition_of_key(key, self.count)
        if not 0 <= index < self.count:
            raise Error(errors.UNKNOWN_TOPIC_OR_PARTITION, f"there is no partition {index} of {self.count}",
                        f"record for {self.name}", errors.OTHER_PARTITION)
        return self.partitions[index]

    def _sticky_partition(self, size: int) -> int:
        """Records without a key stick to one partition until its batch is full or sent, and then move to the next
        partition that has a leader."""
        self._sticky_bytes -= size
        current = self._sticky_index
        if self._sticky_bytes < 0 or current >= self.count or not self.partitions[current].waiting:
            others = ((current + step) % self.count for step in range(1, self.count))
            with_leader = (index for index in others if self.partitions[index].leader >= 0)
            self._sticky_index = next(with_leader, (current + 1) % self.count)
            self._sticky_bytes = self.max_batch_bytes - size
        return self._sticky_index
