"""What a producer has to send, by topic and partition."""

from __future__ import annotations

import time
from collections import deque
from typing import Any

from moldau import cluster, errors
from moldau.batch import Batch, Message, Numbers
from moldau.cluster import Cluster, pauses
from moldau.compression import Codec
from moldau.errors import Error
from moldau.partitioner import partition_of_key

_REPLICA_SECONDS = 5.0  # how long a leader may wait for the other replicas, and a broker for a leader
_MOST_EPOCH = 0x7FFF
_MOST_SEQUENCE = 0x7FFFFFFF
_NONE_YET = Error(errors.REQUEST_TIMED_OUT, "earlier records took all that time")
# The leader has another sequence, or none, before that of the batch. For certain, it was not appended.
_OUT_OF_SEQUENCE = (errors.OUT_OF_ORDER_SEQUENCE_NUMBER, errors.UNKNOWN_PRODUCER_ID)
_TOO_LARGE = (errors.MESSAGE_TOO_LARGE, errors.RECORD_LIST_TOO_LARGE)


def _init_producer_id(to: Cluster) -> Numbers:
    given = errors.check(to.call("InitProducerId", {}))
    return Numbers(given.producer_id, given.producer_epoch, 0)


class Partition:
    """One batch is under way at a time, so that they arrive in their order.

    The leader takes each sequence once. Behind a batch that was given up the next epoch begins, as the leader refuses
    whatever is still on its way with an older one.
    """

    def __init__(self, topic: Topic, index: int) -> None:
        self.topic = topic
        self.index = index
        self.leader = -1  # none is known
        self.waiting: deque[Message] = deque()
        self.batches: list[Batch] = []  # the first is in flight; there are more after a split
        self.failure = _NONE_YET  # of the last try to send it
        self.failing = False  # the last attempt failed, be it of an earlier batch
        self.pauses = pauses()  # between the tries
        self.first_attempt_at = 0.0  # of that batch
        self.taken = 0  # records that were in `waiting`
        self.done = 0  # of them have arrived or failed
        self._topic_id = b""  # that its batches leave for; empty: none has
        self._numbers = Numbers(-1, 0, 0)  # of the next batch
        self._in_doubt = False  # an attempt with these numbers may have been appended
        # That was before a split. The leader recognizes only whole batches as duplicates, not their parts.
        self._split_in_doubt = False

    def __str__(self) -> str:
        return f"{self.topic.name}-{self.index}"

    @property
    def idle(self) -> bool:
        return not self.waiting and not self.batches

    def take(self) -> Batch:
        """What is to be sent now."""
        if not self.batches:
            self.batches.append(Batch(self.waiting, self.topic.max_batch_bytes))
            self.failure, self.pauses, self.first_attempt_at = _NONE_YET, pauses(), time.monotonic()
            self.taken += self.batches[0].count
        return self.batches[0]

    def request(self, to: Cluster, codec: Codec, within: float) -> dict[str, Any]:
        """For one attempt to send the first batch."""
        topic_id = self.topic.id
        if self._topic_id != topic_id:
            self._topic_id = topic_id
            self._begin_epoch()
        if self._numbers.producer_id < 0:
            self._numbers = self.topic.first_numbers(to)
        elif self._numbers.epoch > _MOST_EPOCH:
            self._numbers = _init_producer_id(to)
        return {"topic_id": topic_id, "partition": self.index, "batch": self.batches[0].lay_out(self._numbers, codec),
                "timeout_ms": max(1, int(min(within, _REPLICA_SECONDS) * 1000))}

    def handle_reply(self, reply: Any) -> int | None:
        """The offset of the batch; None: it is to be sent again. Raises Error if that is pointless."""
        # With other errors, -1 says only that the broker does not know.
        if reply.HasField("leader") and (reply.leader.id >= 0 or reply.error_code == errors.LEADER_NOT_AVAILABLE):
            self.leader = reply.leader.id
        # A duplicate was appended by an earlier attempt.
        if reply.error_code not in (0, errors.DUPLICATE_SEQUENCE_NUMBER):
            self.handle_error(Error(reply.error_code, reply.error_message), reply.not_appended)
            return None
        producer_id, epoch, sequence = self._numbers
        self._numbers = Numbers(producer_id, epoch, (sequence + self.batches[0].count) & _MOST_SEQUENCE)
        self.failing = self._in_doubt = self._split_in_doubt = False
        return int(reply.base_offset)

    def handle_error(self, why: Error, not_appended: bool = False) -> None:
        """Prepares the next attempt. Raises Error if that is pointless."""
        if why.code in _TOO_LARGE and self.batches[0].count > 1:
            return self._split()
        if self._split_in_doubt and not why.retriable:
            raise Error(why.code, f"they may have arrived or not, before their batch had to be split: {why.why}")
        if why.code in _OUT_OF_SEQUENCE:
            self._begin_epoch()
        elif not why.retriable:
            raise why
        else:
            self._in_doubt |= not not_appended
        self.failure, self.failing = why, True

    def abandon(self) -> None:
        """Before the first batch is reported as failed."""
        if self._split_in_doubt:  # in the next epoch the other parts might arrive twice
            self.batches = [Batch(deque(message for batch in self.batches for message in batch.messages))]
        self._begin_epoch()

    def _split(self) -> None:
        """The halves have the sequences of the whole, and the topic's next batches are no larger than they are."""
        batch = self.batches[0]
        self.topic.max_batch_bytes = min(self.topic.max_batch_bytes, batch.size // 2)
        self._split_in_doubt |= self._in_doubt
        self.batches[:1] = batch.halves()

    def _begin_epoch(self) -> None:
        self._numbers = Numbers(self._numbers.producer_id, self._numbers.epoch + 1, 0)
        self._in_doubt = self._split_in_doubt = False


class Topic:
    def __init__(self, name: str, batch_bytes: int, now: float) -> None:
        self.name = name
        self.id = b""
        self.partitions: list[Partition] = []
        self.count = 0  # of those that it has; others were of a former topic of that name
        self.asked_at = now
        self.max_batch_bytes = batch_bytes  # lower once a batch was too large for the topic
        self._first_numbers: Numbers | None = None
        self._turn = -1  # the partition of records without a key
        self._turn_bytes = 0  # that are left for it

    @property
    def idle(self) -> bool:
        return all(partition.idle for partition in self.partitions)

    def first_numbers(self, to: Cluster) -> Numbers:
        """Of each partition. A topic that was forgotten gets another producer id, as its sequences begin again."""
        self._first_numbers = self._first_numbers or _init_producer_id(to)
        return self._first_numbers

    def take_over(self, now: cluster.Topic) -> None:
        self.id, self.count = now.id, len(now.leaders)
        for index in range(len(self.partitions), self.count):
            self.partitions.append(Partition(self, index))
        for partition, leader in zip(self.partitions, now.leaders):
            partition.leader = leader

    def choose(self, key: bytes | None, index: int | None, size: int) -> Partition:
        """For a record of that size."""
        if index is None:
            index = self._in_turn(size) if key is None else partition_of_key(key, self.count)
        if not 0 <= index < self.count:
            raise Error(errors.UNKNOWN_TOPIC_OR_PARTITION, f"there is no partition {index} of {self.count}",
                        f"record for {self.name}", errors.OTHER_PARTITION)
        return self.partitions[index]

    def _in_turn(self, size: int) -> int:
        """Records without a key fill a batch, or what of it leaves before, and then one of the next partition that has
        a leader."""
        self._turn_bytes -= size
        if self._turn_bytes < 0 or self._turn >= self.count or not self.partitions[self._turn].waiting:
            others = ((self._turn + step) % self.count for step in range(1, self.count))
            led = (index for index in others if self.partitions[index].leader >= 0)
            self._turn = next(led, (self._turn + 1) % self.count)
            self._turn_bytes = self.max_batch_bytes - size
        return self._turn
