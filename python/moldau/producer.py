"""The producer."""

import contextlib
import operator
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any, NamedTuple

from moldau import errors
from moldau.batch import MAX_BATCH_BYTES, encode_body, memory_of
from moldau.cluster import Cluster
from moldau.compression import codec_named
from moldau.errors import Error
from moldau.outbox import Partition, Topic
from moldau.schedule import Schedule, Task
from moldau.serialization import Data, Headers, check_callable, serialize
from moldau.tls import Tls

_MAX_WORKERS = 100  # each has one call in flight, and brokers serve 256 per connection
_IDLE_SECONDS = 0.1  # an idle worker waits this long, which also delays exit unless the producer is closed
_METADATA_MAX_AGE_SECONDS = 300.0  # then check for new partitions and brokers
_METADATA_RETRY_SECONDS = 0.05  # while a partition has no leader, or its topic is unknown and may be recreated
_UNUSED_SECONDS = 600.0  # an unused topic is forgotten after this
_CALL_SECONDS = 31.0  # the timeout of a call; long, because connections may be slow
_UNKNOWN = (errors.UNKNOWN_TOPIC_ID, errors.UNKNOWN_TOPIC_OR_PARTITION)


class Position(NamedTuple):
    """The partition and offset of a written record. The offset is -1 if it is unknown, which happens when the record
    was written just before its leader failed."""

    partition: int
    offset: int


class Producer[KeyIn = Data, ValueIn = Data]:
    """Sends records. Each record is either written exactly once, in order within its partition, or reported as failed.
    This holds across leader changes and lost connections. A record is acknowledged once all in-sync replicas have it on
    disk.

    `brokers`: a comma-separated list of one or more HOST:PORT addresses; the other brokers are discovered through them.
        Use the port of the controller listener, 19092 by default.
    `tls`: the files for TLS connections. Without it, connections are plaintext.
    `key_serializer`, `value_serializer`: functions such as json.dumps that convert a key or value to str or bytes. They
        are not called for None.
    `compression_type`: "gzip", "snappy", "lz4" or "zstd". The last three need the package python-snappy, lz4 or
        zstandard.
    `batch_bytes`: max bytes per batch, before compression. A batch that is too large for its topic is split.
    `buffer_bytes`: max memory for unacknowledged records. send() blocks while the buffer is full.
    `max_block`: how many seconds send() blocks for buffer space or topic metadata before it raises Error.
    `delivery_timeout`: a record fails if it is not acknowledged within this many seconds.

    All methods may be called from any thread and from signal handlers. At exit, the interpreter waits for queued
    records, but only flush(), close() and the end of a `with` block report whether they were written.
    """

    # A signal handler can interrupt the main thread anywhere, and may raise an exception or use this producer. So a
    # record is queued in one atomic step, append(), and flush() makes up for any steps that were skipped after it. All
    # multi-step work is done by workers, which signals don't interrupt.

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
        self._batch_bytes = min(batch_bytes, MAX_BATCH_BYTES)
        self._buffer_bytes = buffer_bytes
        self._max_block = max_block
        self._delivery_timeout = delivery_timeout
        self._lock = threading.RLock()  # guards the fields below, and the partitions
        self._changed = threading.Condition(self._lock)  # notified when batches finish
        self._closed = False
        self._topics: dict[str, Topic] = {}
        self._buffered = 0
        self._schedule = Schedule()
        self._task_ready = threading.Condition(self._lock)  # notified when the schedule has a task
        self._workers: set[int] = set()  # thread ids
        self._idle = 0  # workers
        # Failures since the last flush(), of records without a Future:
        self._failed_records = 0
        self._first_failure: Exception | None = None

    def __enter__(self) -> Producer[KeyIn, ValueIn]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def send(self, topic: str, value: ValueIn | None, *, key: KeyIn | None = None, headers: Headers | None = (),
             partition: int | None = None, timestamp_ms: int | None = None) -> None:
        """Queues a record. If it fails later, flush() raises the Error.

        Keys, values and header values may be str (sent as UTF-8), bytes or any other buffer. `headers` is a dict
        or a list of pairs. A value of None is a tombstone: it deletes the key from a compacted topic.

        Unless `partition` is given, records with the same key go to the same partition. `timestamp_ms` counts from the
        Unix epoch and defaults to the current time. A missing topic is created if the brokers have
        auto.create.topics.enable."""
        self._add(topic, value, key, headers, partition, timestamp_ms, None)

    def deliver(self, topic: str, value: ValueIn | None, *, key: KeyIn | None = None, headers: Headers | None = (),
                partition: int | None = None, timestamp_ms: int | None = None) -> Future[Position]:
        """Like send(), but returns a Future whose result() is the record's Position or raises its Error. Callbacks
        added with add_done_callback() must be short. They may call send(), but not flush() or close()."""
        future: Future[Position] = Future()
        future.set_running_or_notify_cancel()  # it can't be cancelled any more
        self._add(topic, value, key, headers, partition, timestamp_ms, future)
        return future

    def flush(self, timeout: float | None = None) -> None:
        """Blocks until every record sent before this call is acknowledged or has failed. Raises Error if a record from
        send() has failed since the last flush(). Also raises Error after `timeout` seconds; the remaining records are
        still sent."""
        self._cluster.check_not_inherited()
        self._check_not_worker()
        with self._lock:
            partitions = [one for topic in self._topics.values() for one in topic.partitions if not one.idle]
            ends = [(one, one.taken + len(one.waiting)) for one in partitions]
            for one in partitions:
                self._schedule.add(one)
            self._task_ready.notify_all()
            needs_worker = not self._idle and self._schedule.has_task()
        if needs_worker:
            self._start_worker()
        with self._lock:
            if not self._changed.wait_for(lambda: all(one.done >= end for one, end in ends), timeout):
                raise Error(errors.REQUEST_TIMED_OUT, f"some are still on their way after {timeout:g} s", "records")
            lost, self._failed_records = self._failed_records, 0
            failure, self._first_failure = self._first_failure, None
        if isinstance(failure, Error):
            failure = failure.about(f"{lost} records have not arrived; the first: {failure.what}")
        if failure is not None:
            raise failure

    def close(self, timeout: float | None = None) -> None:
        """Flushes, and then closes the connections, as leaving a `with` block does. Records that are not acknowledged
        within `timeout` seconds fail."""
        if self._cluster.inherited:
            return  # the parent process sends the remaining records
        self._check_not_worker()
        self._closed = True
        try:
            self.flush(timeout)
        finally:
            self._cluster.close()

    def _check_not_worker(self) -> None:
        if threading.get_ident() in self._workers:
            raise RuntimeError("functions given to add_done_callback() can't flush() or close(): they would wait "
                               "for themselves")

    def _add(self, name: str, value: Any, key: Any, headers: Headers | None, index: int | None,
             timestamp_ms: int | None, future: Future[Position] | None) -> None:
        self._cluster.check_not_inherited()
        if key is not None and (type(key) is not bytes or self._key_serializer is not None):
            key = serialize(key, self._key_serializer, "key")
        if type(value) is not bytes or self._value_serializer is not None:
            value = serialize(value, self._value_serializer, "value")
        body = encode_body(key, value, headers)
        if len(body) > MAX_BATCH_BYTES:
            raise Error(errors.MESSAGE_TOO_LARGE, "it has more than 16 MiB", f"record for {name}")
        timestamp_ms = time.time_ns() // 1_000_000 if timestamp_ms is None else _checked(timestamp_ms)
        topic = self._topics.get(name) or self._fetch_metadata(name, self._max_block)
        if index is not None and index >= topic.count:
            self._fetch_metadata(name, self._max_block)  # partitions may have been added
        with self._lock:
            if self._buffered >= self._buffer_bytes:
                self._wait_for_space()
            if self._closed:
                raise ValueError("the producer is closed")
            topic = self._topics.setdefault(name, topic)  # it may have been forgotten meanwhile
            partition = topic.choose(key, index, len(body))
            partition.waiting.append((time.monotonic(), timestamp_ms, body, future))
            self._buffered += memory_of(len(body), 1, future is not None)
            needs_worker = self._schedule.add(partition) and not self._wake_worker()
        if needs_worker:
            self._start_worker()

    def _wait_for_space(self) -> None:
        if threading.get_ident() in self._workers:
            return  # a worker would wait for itself
        if not self._changed.wait_for(lambda: self._buffered < self._buffer_bytes, self._max_block):
            raise Error(errors.REQUEST_TIMED_OUT, f"no room for {self._max_block:g} s, as too little has arrived",
                        "the producer's buffer is full")

    def _fetch_metadata(self, name: str, timeout: float) -> Topic:
        found = self._cluster.topic(name, timeout, create=True)
        now = time.monotonic()
        with self._lock:
            if name not in self._topics:
                self._forget_topics(now - _UNUSED_SECONDS)
                self._topics[name] = Topic(name, self._batch_bytes, now)
            # Another thread may have fetched newer metadata in the meantime.
            self._topics[name].update(self._cluster.topics.get(name, found))
            return self._topics[name]

    def _forget_topics(self, before: float) -> None:
        """Forgets topics unused since `before`. Some programs keep sending to new topics, such as one per reply."""
        for topic in [topic for topic in self._topics.values() if topic.refreshed_at < before and topic.idle]:
            del self._topics[topic.name]
            self._cluster.forget(topic.name)

    def _refresh_metadata(self, topic: Topic, age: float) -> None:
        """Fetches the topic's metadata if it is at least `age` seconds old."""
        if time.monotonic() >= topic.refreshed_at + age:
            topic.refreshed_at = time.monotonic()
            if age == _METADATA_MAX_AGE_SECONDS:  # the topic's limit may have been raised
                topic.max_batch_bytes = self._batch_bytes
            with contextlib.suppress(Error):
                self._fetch_metadata(topic.name, timeout=1)

    def _wake_worker(self) -> bool:
        """Returns False if no worker is idle. Each worker that starts a task finds another for the next task."""
        self._task_ready.notify()
        return self._idle > 0

    def _start_worker(self) -> None:
        """Workers are not daemon threads, so the interpreter waits for them at exit."""
        if len(self._workers) >= _MAX_WORKERS:
            return
        main = threading.main_thread()
        # A thread started later, from an atexit function, would not be joined.
        if main.is_alive() or threading.current_thread() is not main:
            with contextlib.suppress(RuntimeError):  # no more threads: in Python 3.12.1, once the main thread has ended
                threading.Thread(target=self._work, args=(_IDLE_SECONDS,), name="moldau-producer", daemon=False).start()
                return
        if not self._workers:
            self._work(0)

    def _work(self, idle_timeout: float) -> None:
        """Runs tasks until there has been none for `idle_timeout` seconds."""
        worker = threading.get_ident()
        try:
            while task := self._next_task(worker, idle_timeout):
                try:
                    self._run_task(task.partitions)
                finally:
                    with self._lock:
                        self._schedule.end(task)
        finally:
            self._workers.discard(worker)  # in case of an exception

    def _next_task(self, worker: int, idle_timeout: float) -> Task | None:
        """Returns None if the worker should exit."""
        with self._lock:
            if worker not in self._workers and len(self._workers) >= _MAX_WORKERS:
                return None
            self._workers.add(worker)
            self._idle += 1
            self._task_ready.wait_for(lambda: self._schedule.has_task() or self._closed, idle_timeout)
            self._idle -= 1
            task = self._schedule.begin()
            if task is None:
                self._workers.discard(worker)
            needs_worker = self._schedule.has_task() and not self._wake_worker()
        if needs_worker:
            self._start_worker()
        return task

    def _run_task(self, partitions: list[Partition]) -> None:
        """Makes only one attempt, so that no partition delays the others."""
        retries = [partition for partition in partitions if partition.failing]
        with self._cluster.monitor.waiting(min(partition.first_attempt_at for partition in partitions)):
            live = [partition for partition in partitions if self._check(partition)]
            try:
                outcomes = self._send(live) if live else []
            except Exception as failure:  # or flush() would wait forever
                outcomes = [failure] * len(live)
            for partition, outcome in zip(live, outcomes, strict=False):
                self._handle_outcome(partition, outcome)
            # The first retry is immediate. Further ones happen only for a partition that is sent by itself.
            for partition in retries:
                if partition.failing and partition.batches:
                    time.sleep(partition.next_delay())

    def _time_left(self, partition: Partition) -> float:
        return partition.batches[0].created_at + self._delivery_timeout - time.monotonic()

    def _check(self, partition: Partition) -> bool:
        """Returns whether to send the partition's batch now. Fails the batch if it can never be sent."""
        topic, before = partition.topic, partition.failure
        soon = partition.leader < 0 or before.code in _UNKNOWN
        try:
            self._refresh_metadata(topic, _METADATA_RETRY_SECONDS if soon else _METADATA_MAX_AGE_SECONDS)
            if partition.index >= topic.count:
                raise Error(errors.UNKNOWN_TOPIC_OR_PARTITION, "the topic was made again with fewer partitions",
                            to_do="send them again")
            if self._time_left(partition) <= 0:
                raise Error(before.code, "delivery_timeout is over, and they may have arrived or not. The last "
                                         f"failure: {before.why}")
        except Exception as error:
            self._fail(partition, error)
            return False
        if partition.leader >= 0:
            return True
        # A broker would wait for a leader, and block this thread meanwhile.
        partition.handle_error(Error(errors.LEADER_NOT_AVAILABLE, "the partition has no leader"), not_appended=True)
        return False

    def _send(self, partitions: list[Partition]) -> list[Any]:
        """Returns the response for each partition. Raises Error if the call fails."""
        remaining = max(0.0, min(map(self._time_left, partitions)))
        requests = [partition.request(self._cluster, self._codec, remaining) for partition in partitions]
        return self._cluster.produce(requests, partitions[0].leader, min(remaining + 1, _CALL_SECONDS))

    def _handle_outcome(self, partition: Partition, outcome: Any) -> None:
        """`outcome` is a response, or the exception that the call raised."""
        try:
            if isinstance(outcome, Error):
                return partition.handle_error(outcome)
            if isinstance(outcome, Exception):
                raise outcome
            offset = partition.handle_reply(outcome)
        except Exception as error:
            return self._fail(partition, error)
        if offset is not None:
            self._finish(partition, offset, None)

    def _fail(self, partition: Partition, error: Exception) -> None:
        partition.abandon()
        self._finish(partition, -1, error if self._cluster.close.alive else Error(
            errors.REQUEST_TIMED_OUT, "the producer was closed, and they may have arrived or not"))

    def _finish(self, partition: Partition, offset: int, error: Exception | None) -> None:
        batch = partition.batches[0]
        if isinstance(error, Error):
            error = error.about(f"records for {partition}")
        with self._lock:
            self._buffered -= batch.memory  # first, because a callback may send more
            self._changed.notify_all()
        for index, future in batch.futures:
            with contextlib.suppress(SystemExit):  # from a user's callback: it would end this thread
                if error is None:
                    future.set_result(Position(partition.index, offset + index if offset >= 0 else -1))
                else:  # one copy each, because raising an exception extends its traceback
                    future.set_exception(error.about(error.what) if isinstance(error, Error) else error)
        with self._lock:
            del partition.batches[0]
            partition.done += batch.count
            without_future = batch.count - len(batch.futures)
            if error is not None and without_future:
                self._failed_records += without_future
                self._first_failure = self._first_failure or error
            self._changed.notify_all()


def _checked(timestamp_ms: int) -> int:
    """Validates a timestamp. An invalid one would fail its whole batch."""
    with contextlib.suppress(TypeError):
        if 0 <= operator.index(timestamp_ms) < 1 << 63:
            return operator.index(timestamp_ms)
    raise ValueError(f"timestamp_ms is {timestamp_ms!r}, but has to be a whole number of milliseconds since 1970, such "
                     "as int(time.time() * 1000)")
