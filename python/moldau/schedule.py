"""Decides which partitions a producer's worker sends next.

A call costs Python far more than a record, so the partitions of one leader share a call. Their batches grow while the
leader has the maximum number of calls in flight."""

from typing import NamedTuple

from moldau.outbox import Partition

_MAX_CALLS_PER_LEADER = 2
_MAX_BUNDLE_BATCHES = 256  # the brokers' limit
_MAX_BUNDLE_BYTES = 2 << 20  # no batch is added beyond this

# The id of a leader, or a partition that is sent by itself.
Destination = int | Partition


class Task(NamedTuple):
    """One attempt to send the first batch of each of these partitions."""

    destination: Destination
    partitions: list[Partition]


class Schedule:
    """Used under the producer's lock."""

    def __init__(self) -> None:
        self._ready: dict[Destination, dict[Partition, None]] = {}  # both in insertion order
        self._calls: dict[Destination, int] = {}  # in flight
        self._in_flight: set[Partition] = set()

    def add(self, partition: Partition) -> bool:
        """Marks the partition as ready. Returns whether that makes another task possible."""
        if partition in self._in_flight or not (partition.waiting or partition.batches):
            return False
        # Responses come in request order, so a failing partition would delay the rest of a bundle.
        destination = partition.leader if partition.leader >= 0 and not partition.failing else partition
        ready = self._ready.get(destination)
        if ready is not None:
            ready[partition] = None
            return False
        self._ready[destination] = {partition: None}
        return self._has_capacity(destination)

    def has_task(self) -> bool:
        return any(map(self._has_capacity, self._ready))

    def begin(self) -> Task | None:
        while (destination := next(filter(self._has_capacity, self._ready), None)) is not None:
            ready = self._ready.pop(destination)
            partitions = self._take(ready)
            if ready:
                self._ready[destination] = ready
            if partitions:
                self._in_flight.update(partitions)
                self._calls[destination] = self._calls.get(destination, 0) + 1
                return Task(destination, partitions)
        return None

    def end(self, task: Task) -> None:
        self._calls[task.destination] -= 1
        if not self._calls[task.destination]:
            del self._calls[task.destination]
        self._in_flight.difference_update(task.partitions)
        for partition in task.partitions:
            self.add(partition)

    def _has_capacity(self, destination: Destination) -> bool:
        return self._calls.get(destination, 0) < _MAX_CALLS_PER_LEADER

    def _take(self, ready: dict[Partition, None]) -> list[Partition]:
        taken: list[Partition] = []
        size = 0
        for partition in list(ready)[:_MAX_BUNDLE_BATCHES]:
            # It has two destinations if its leader changed while it waited, and a signal handler may have flushed it.
            if partition not in self._in_flight and not partition.idle:
                size += partition.take().size
                if taken and size > _MAX_BUNDLE_BYTES:
                    break
                taken.append(partition)
            del ready[partition]
        return taken
