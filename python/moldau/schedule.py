"""Which partitions a producer's worker sends next.

A call costs Python far more than a record, so the partitions of one leader share one. While the leader has its maximum
of calls in flight, their batches grow.
"""

from __future__ import annotations

from typing import NamedTuple, Union

from moldau.outbox import Partition

_MAX_CALLS_PER_LEADER = 2
_MAX_BUNDLE_BATCHES = 256  # that brokers accept
_MAX_BUNDLE_BYTES = 2 << 20  # no batch is added beyond that

# The id of a leader, or a partition that is sent by itself.
Lane = Union[int, Partition]


class Turn(NamedTuple):
    """One attempt to send the first batch of each of these partitions."""

    lane: Lane
    partitions: list[Partition]


class Schedule:
    """Used under the producer's lock."""

    def __init__(self) -> None:
        self._ready: dict[Lane, dict[Partition, None]] = {}  # both in the order of their arrival
        self._calls: dict[Lane, int] = {}  # in flight
        self._in_flight: set[Partition] = set()

    def add(self, partition: Partition) -> bool:
        """Whether that makes another turn possible."""
        if partition in self._in_flight or not (partition.waiting or partition.batches):
            return False
        # Responses come in the order of the requests, so a partition in trouble would delay the rest of a bundle.
        lane = partition.leader if partition.leader >= 0 and not partition.failing else partition
        ready = self._ready.get(lane)
        if ready is not None:
            ready[partition] = None
            return False
        self._ready[lane] = {partition: None}
        return self._has_room(lane)

    def has_turn(self) -> bool:
        return any(map(self._has_room, self._ready))

    def begin(self) -> Turn | None:
        while (lane := next(filter(self._has_room, self._ready), None)) is not None:
            ready = self._ready.pop(lane)
            partitions = self._take(ready)
            if ready:
                self._ready[lane] = ready
            if partitions:
                self._in_flight.update(partitions)
                self._calls[lane] = self._calls.get(lane, 0) + 1
                return Turn(lane, partitions)
        return None

    def end(self, turn: Turn) -> None:
        self._calls[turn.lane] -= 1
        if not self._calls[turn.lane]:
            del self._calls[turn.lane]
        self._in_flight.difference_update(turn.partitions)
        for partition in turn.partitions:
            self.add(partition)

    def _has_room(self, lane: Lane) -> bool:
        return self._calls.get(lane, 0) < _MAX_CALLS_PER_LEADER

    def _take(self, ready: dict[Partition, None]) -> list[Partition]:
        taken: list[Partition] = []
        size = 0
        for partition in list(ready)[:_MAX_BUNDLE_BATCHES]:
            # It is in two lanes if its leader changed while it waited, and a signal handler may have flushed it.
            if partition not in self._in_flight and not partition.idle:
                size += partition.take().size
                if taken and size > _MAX_BUNDLE_BYTES:
                    break
                taken.append(partition)
            del ready[partition]
        return taken
