"""Sends records."""

from __future__ import annotations

import contextlib
import operator
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any, Generic, NamedTuple

from moldau import errors
from moldau.batch import MOST_BYTES, lay_out, memory_of
from moldau.cluster import Cluster
from moldau.compression import codec_named
from moldau.errors import Error
from moldau.outbox import Partition, Topic
from moldau.schedule import Schedule, Turn
from moldau.serialization import Data, Headers, KeyIn, ValueIn, check_callable, serialize
from moldau.tls import Tls

_MOST_WORKERS = 100  # each has one call under way, and brokers take 256 of one connection
_IDLE_SECONDS = 0.1  # so long a worker waits for more; and so does a program's end, unless the producer is closed
_LOOK_AGAIN_SECONDS = 300.0  # for new partitions and brokers
_LOOK_SOON_SECONDS = 0.05  # for a leader, and for a topic that the brokers don't know: it may have been made again
_UNUSED_SECONDS = 600.0  # after that a topic is forgotten
_CALL_SECONDS = 31.0  # how long a call may take, as connections may be slow
_UNKNOWN = (errors.UNKNOWN_TOPIC_ID, errors.UNKNOWN_TOPIC_OR_PARTITION)


class Position(NamedTuple):
    """Where a record is. The offset is -1 where it is not known: the record had arrived before its leader failed."""

    partition: int
    offset: int


class Producer(Generic[KeyIn, ValueIn]):
    """Sends records. Each arrives once, and those of a partition in their order, whatever fails meanwhile (a leader, a
    connection), or is reported as failed. Arrived means that all in-sync replicas have it on disk.

    `brokers`: HOST:PORT of one or more, with commas between them; the others are found from there. The port is that of
    the controller listener, 19092.
    `key_serializer`, `value_serializer`: turn what send() is given into str or bytes, as json.dumps does. They are not
    called for None.
    `compression_type`: "gzip", or "snappy", "lz4" or "zstd" with the package python-snappy, lz4 or zstandard.
    `batch_bytes`: of records that leave together, before compression. A batch that the topic rejects is split.
    `buffer_bytes`: memory for records that have not arrived. While they need more, send() waits.
    `max_block`: how many seconds send() waits for room, and for a topic to be known; then it raises Error.
    `delivery_timeout`: after so many seconds a record fails that has not arrived.

    All methods may be called from any thread, and by handlers of signals. A program waits at its end for what it has
    sent, but only flush() and the end of a `with` tell whether it has arrived.
    """

    # A handler of a signal interrupts the main thread anywhere. It may raise an exception, or use this same producer.
    # So a record is handed over in one step, by append(), and flush() does what should have followed. All that takes
    # several steps is done by workers, which no signal interrupts.

    def __init__(self, brokers: str, *, tls: Tls | None = None, batch_bytes: int = 512 << 10,
                 buffer_bytes: int = 64 << 20, max_block: float = 60.0, delivery_timeout: float = 120.0,
                 key_serializer: Callable[[KeyIn], Data | None] | None = None,
                 value_serializer: Callable[[ValueIn], Data | None] | None = None,
                 compression_type: str | None = None) -> None:
        check_callable(key_serializer=key_serializer, value_serializer=value_serializer)
        self._key_serializer = key_serializer
        self._value_serializer = value_serializer
        self._codec = codec_named(compression_type)
        self._cluster = Cluster(brokers, tls)
        self._batch_bytes = min(batch_bytes, MOST_BYTES)
        self._buffer_bytes = buffer_bytes
        self._max_block = max_block
        self._delivery_timeout = delivery_timeout
        self._lock = threading.RLock()  # of all that follows, and of the partitions
        self._changed = threading.Condition(self._lock)  # notified when batches are done
        self._closed = False
        self._topics: dict[str, Topic] = {}
        self._buffered = 0
        self._schedule = Schedule()
        self._called = threading.Condition(self._lock)  # notified when that has another turn
        self._workers: set[int] = set()  # threads that look there
        self._idle = 0  # of them
        # Since the last flush(), of records without a report:
        self._lost = 0
        self._first_failure: Exception | None = None

    def __enter__(self) -> Producer[KeyIn, ValueIn]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def send(self, topic: str, value: ValueIn | None, *, key: KeyIn | None = None, headers: Headers | None = (),
             partition: int | None = None, timestamp_ms: int | None = None) -> None:
        """Takes a record over. If it fails later, flush() raises the Error.

        Keys, values and the values of headers are str, which is sent as UTF-8, or bytes or any other buffer. Headers
        are a dict, or a list of pairs.

        Records with the same key go to the same partition. A value of None deletes the key from a compacted topic. A
        topic that does not exist is made if the brokers have auto.create.topics.enable.
        """
        self._add(topic, value, key, headers, partition, timestamp_ms, None)

    def deliver(self, topic: str, value: ValueIn | None, *, key: KeyIn | None = None, headers: Headers | None = (),
                partition: int | None = None, timestamp_ms: int | None = None) -> Future[Position]:
        """The same, for who must know of each record: result() is its position, or raises the Error. Functions that are
        given to add_done_callback() must be short. They may send(), but not flush()."""
        report: Future[Position] = Future()
        report.set_running_or_notify_cancel()  # it can't be cancelled any more
        self._add(topic, value, key, headers, partition, timestamp_ms, report)
        return report

    def flush(self, timeout: float | None = None) -> None:
        """Waits until all that was sent before has arrived or failed. Raises Error if some has failed since the last
        flush(), except what deliver() has sent. It raises also after so many seconds; the rest is still sent then."""
        self._cluster.refuse_if_inherited()
        self._refuse_to_worker()
        with self._lock:
            partitions = [one for topic in self._topics.values() for one in topic.partitions if not one.idle]
            ends = [(one, one.taken + len(one.waiting)) for one in partitions]
            for one in partitions:
                self._schedule.add(one)
            self._called.notify_all()
            needs_worker = not self._idle and self._schedule.has_turn()
        if needs_worker:
            self._start_worker()
        with self._lock:
            if not self._changed.wait_for(lambda: all(one.done >= end for one, end in ends), timeout):
                raise Error(errors.REQUEST_TIMED_OUT, f"some are still on their way after {timeout:g} s", "records")
            lost, self._lost = self._lost, 0
            failure, self._first_failure = self._first_failure, None
        if isinstance(failure, Error):
            failure = failure.about(f"{lost} records have not arrived; the first: {failure.what}")
        if failure is not None:
            raise failure

    def close(self, timeout: float | None = None) -> None:
        """flush(), and then closes the connections. So does the end of a `with`. What has not arrived by then fails."""
        if self._cluster.inherited:
            return  # the process that has called fork() sends what is left
        self._refuse_to_worker()
        self._closed = True
        try:
            self.flush(timeout)
        finally:
            self._cluster.close()

    def _refuse_to_worker(self) -> None:
        if threading.get_ident() in self._workers:
            raise RuntimeError("functions given to add_done_callback() can't flush() or close(): they would wait "
                               "for themselves")

    def _add(self, name: str, value: Any, key: Any, headers: Headers | None, index: int | None,
             timestamp_ms: int | None, report: Future[Position] | None) -> None:
        self._cluster.refuse_if_inherited()
        if key is not None and (type(key) is not bytes or self._key_serializer is not None):
            key = serialize(key, self._key_serializer, "key")
        if type(value) is not bytes or self._value_serializer is not None:
            value = serialize(value, self._value_serializer, "value")
        body = lay_out(key, value, headers)
        if len(body) > MOST_BYTES:
            raise Error(errors.MESSAGE_TOO_LARGE, "it has more than 16 MiB", f"record for {name}")
        timestamp_ms = time.time_ns() // 1_000_000 if timestamp_ms is None else _checked(timestamp_ms)
        topic = self._topics.get(name) or self._learn(name, self._max_block)
        if index is not None and index >= topic.count:
            self._learn(name, self._max_block)  # it may have got more
        with self._lock:
            if self._buffered >= self._buffer_bytes:
                self._wait_for_room()
            if self._closed:
                raise ValueError("the producer is closed")
            topic = self._topics.setdefault(name, topic)  # it may have been forgotten meanwhile
            partition = topic.choose(key, index, len(body))
            partition.waiting.append((time.monotonic(), timestamp_ms, body, report))
            self._buffered += memory_of(len(body), 1, report is not None)
            needs_worker = self._schedule.add(partition) and not self._wake_worker()
        if needs_worker:
            self._start_worker()

    def _wait_for_room(self) -> None:
        if threading.get_ident() in self._workers:
            return  # which would have to make it
        if not self._changed.wait_for(lambda: self._buffered < self._buffer_bytes, self._max_block):
            raise Error(errors.REQUEST_TIMED_OUT, f"no room for {self._max_block:g} s, as too little has arrived",
                        "the producer's buffer is full")

    def _learn(self, name: str, within: float) -> Topic:
        found = self._cluster.topic(name, within, create=True)
        now = time.monotonic()
        with self._lock:
            if name not in self._topics:
                self._forget_topics(now - _UNUSED_SECONDS)
                self._topics[name] = Topic(name, self._batch_bytes, now)
            # Another thread may have heard of a newer one meanwhile.
            self._topics[name].take_over(self._cluster.topics.get(name, found))
            return self._topics[name]

    def _forget_topics(self, before: float) -> None:
        """Those that were not used since then. Some programs send to ever new ones, such as one for each reply."""
        for topic in [topic for topic in self._topics.values() if topic.asked_at < before and topic.idle]:
            del self._topics[topic.name]
            self._cluster.forget(topic.name)

    def _look_again(self, topic: Topic, age: float) -> None:
        """Unless it was asked for within so many seconds."""
        if time.monotonic() >= topic.asked_at + age:
            topic.asked_at = time.monotonic()
            if age == _LOOK_AGAIN_SECONDS:  # the topic may allow more by now
                topic.max_batch_bytes = self._batch_bytes
            with contextlib.suppress(Error):
                self._learn(topic.name, within=1)

    def _wake_worker(self) -> bool:
        """False: none is idle. Each worker that begins a turn finds another one for the next."""
        self._called.notify()
        return self._idle > 0

    def _start_worker(self) -> None:
        """It is no daemon, so that the program waits for it at its end."""
        if len(self._workers) >= _MOST_WORKERS:
            return
        main = threading.main_thread()
        # Later, while functions of atexit run, nobody would wait for it.
        if main.is_alive() or threading.current_thread() is not main:
            with contextlib.suppress(RuntimeError):  # no more threads: in Python 3.12.1, once the main thread has ended
                threading.Thread(target=self._work, args=(_IDLE_SECONDS,), name="moldau-producer", daemon=False).start()
                return
        if not self._workers:
            self._work(0)

    def _work(self, patience: float) -> None:
        """Takes turns, until there has been none for so many seconds."""
        me = threading.get_ident()
        try:
            while turn := self._next_turn(me, patience):
                try:
                    self._take_turn(turn.partitions)
                finally:
                    with self._lock:
                        self._schedule.end(turn)
        finally:
            self._workers.discard(me)  # if it has not left in order

    def _next_turn(self, worker: int, patience: float) -> Turn | None:
        """None: the worker is not needed any more."""
        with self._lock:
            if worker not in self._workers and len(self._workers) >= _MOST_WORKERS:
                return None
            self._workers.add(worker)
            self._idle += 1
            self._called.wait_for(lambda: self._schedule.has_turn() or self._closed, patience)
            self._idle -= 1
            turn = self._schedule.begin()
            if turn is None:
                self._workers.discard(worker)
            needs_worker = self._schedule.has_turn() and not self._wake_worker()
        if needs_worker:
            self._start_worker()
        return turn

    def _take_turn(self, partitions: list[Partition]) -> None:
        """It is over after each try, so that no partition holds up the others."""
        retries = [partition for partition in partitions if partition.failing]
        with self._cluster.monitor.waiting(min(partition.first_attempt_at for partition in partitions)):
            live = [partition for partition in partitions if self._check(partition)]
            try:
                outcomes = self._send(live) if live else []
            except Exception as failure:  # or flush() would wait for ever
                outcomes = [failure] * len(live)
            for partition, outcome in zip(live, outcomes):
                self._conclude(partition, outcome)
            # The first retry is immediate. Only a partition that is sent by itself has further ones.
            for partition in retries:
                if partition.failing and partition.batches:
                    time.sleep(next(partition.pauses))

    def _time_left(self, partition: Partition) -> float:
        return partition.batches[0].begun + self._delivery_timeout - time.monotonic()

    def _check(self, partition: Partition) -> bool:
        """Whether its batch is to be sent now. Fails the batch if it never can be."""
        topic, before = partition.topic, partition.failure
        soon = partition.leader < 0 or before.code in _UNKNOWN
        try:
            self._look_again(topic, _LOOK_SOON_SECONDS if soon else _LOOK_AGAIN_SECONDS)
            if partition.index >= topic.count:
                raise Error(errors.UNKNOWN_TOPIC_OR_PARTITION, "the topic was made again with fewer partitions",
                            to_do="send them again")
            if self._time_left(partition) <= 0:
                raise Error(before.code, "delivery_timeout is over, and they may have arrived or not. The last "
                                         f"failure: {before.why}")
        except Exception as why:
            self._fail(partition, why)
            return False
        if partition.leader >= 0:
            return True
        # A broker would wait for a leader, and this thread for the broker.
        partition.handle_error(Error(errors.LEADER_NOT_AVAILABLE, "the partition has no leader"), not_appended=True)
        return False

    def _send(self, partitions: list[Partition]) -> list[Any]:
        """The response for each. Raises Error if the call fails."""
        left = max(0.0, min(map(self._time_left, partitions)))
        requests = [partition.request(self._cluster, self._codec, left) for partition in partitions]
        return self._cluster.produce(requests, partitions[0].leader, min(left + 1, _CALL_SECONDS))

    def _conclude(self, partition: Partition, outcome: Any) -> None:
        """With a response, or the exception of the call."""
        try:
            if isinstance(outcome, Error):
                return partition.handle_error(outcome)
            if isinstance(outcome, Exception):
                raise outcome
            offset = partition.handle_reply(outcome)
        except Exception as why:
            return self._fail(partition, why)
        if offset is not None:
            self._finish(partition, offset, None)

    def _fail(self, partition: Partition, why: Exception) -> None:
        partition.abandon()
        self._finish(partition, -1, why if self._cluster.close.alive else Error(
            errors.REQUEST_TIMED_OUT, "the producer was closed, and they may have arrived or not"))

    def _finish(self, partition: Partition, offset: int, why: Exception | None) -> None:
        batch = partition.batches[0]
        if isinstance(why, Error):
            why = why.about(f"records for {partition}")
        with self._lock:
            self._buffered -= batch.memory  # first, as who is told may send more
            self._changed.notify_all()
        for index, report in batch.reports:
            with contextlib.suppress(SystemExit):  # by a function of the program's: it would end this thread
                if why is None:
                    report.set_result(Position(partition.index, offset + index if offset >= 0 else -1))
                else:  # each has its own, as Python adds to an exception wherever it is raised
                    report.set_exception(why.about(why.what) if isinstance(why, Error) else why)
        with self._lock:
            del partition.batches[0]
            partition.done += batch.count
            unreported = batch.count - len(batch.reports)
            if why is not None and unreported:
                self._lost += unreported
                self._first_failure = self._first_failure or why
            self._changed.notify_all()


def _checked(timestamp_ms: int) -> int:
    """One that does not fit would fail its whole batch."""
    with contextlib.suppress(TypeError):
        if 0 <= operator.index(timestamp_ms) < 1 << 63:
            return operator.index(timestamp_ms)
    raise ValueError(f"timestamp_ms is {timestamp_ms!r}, but has to be a whole number of milliseconds since 1970, such "
                     "as int(time.time() * 1000)")
