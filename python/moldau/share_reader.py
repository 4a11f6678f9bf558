"""A share consumer's ShareConsume call and its acknowledgements."""

import contextlib
import enum
import functools
import queue
import threading
import time
from collections import deque
from collections.abc import Callable
from typing import Any, NamedTuple

import grpc

from moldau import errors
from moldau.calls import LEAVE_SECONDS, Completions, ExclusiveUse, RecurringCall
from moldau.cluster import Cluster
from moldau.errors import Error
from moldau.links import MEMBERSHIP, Closed
from moldau.messages import METHODS

_MAX_WAIT_SECONDS = 1.0  # of one request; short, because commit() and close() wait for its reply
_MAX_ACKNOWLEDGEMENTS = 2000  # keeps a request below the brokers' limit of 1 MiB
_MAX_UNREPORTED_FAILURES = 10_000  # for a program that never calls commit()
_EXPECT_REDELIVERY = "go on with poll(): the record may be delivered again, to any member"

Place = tuple[str, int, int]  # topic, partition, offset


class AcknowledgeType(enum.IntEnum):
    """The outcome of a record that a ShareConsumer has received."""

    ACCEPT = 1  # processed
    RELEASE = 2  # deliver it again, up to the group's share.delivery.count.limit
    REJECT = 3  # never deliver it again; it goes to the group's dead-letter topic, if any
    RENEW = 4  # still being processed: restart its lock, and acknowledge it again later


class AcknowledgeResult(NamedTuple):
    """The outcome of one acknowledge(). `error` is None if it took effect. With NETWORK_EXCEPTION (13) or
    REQUEST_TIMED_OUT (7) it may have. Otherwise the record is delivered again, as if it had been released."""

    topic: str
    partition: int
    offset: int
    type: AcknowledgeType
    error: Error | None


class ShareCall(RecurringCall):
    """A ShareConsume call, which has at most one request in flight. The membership lasts as long as it does."""

    def __init__(self, group: str, topics: tuple[str, ...]) -> None:
        super().__init__()
        self.group = group
        self.topics = topics
        self.awaits_reply = False
        self._requests: queue.SimpleQueue[Any] = queue.SimpleQueue()

    def __str__(self) -> str:
        return f"share group {self.group}"

    def send(self, cluster: Cluster, completions: Completions, **fields: Any) -> None:
        """Opens the call if there is none."""
        method = METHODS["ShareConsume"]
        if self.call is None:
            fields.update(group_id=self.group, topics=self.topics)
            requests = self._requests = queue.SimpleQueue()
            self.address, self.call = cluster.start(
                lambda channel: method.streaming_on(channel)(iter(requests.get, None)), number=MEMBERSHIP)
            # gRPC offers only a blocking iterator for streamed replies.
            threading.Thread(target=self._receive_replies, args=(self.call, requests, completions),
                             name="moldau-share", daemon=True).start()
        self._requests.put(method.request(**fields))
        self.awaits_reply = True

    def end_requests(self) -> None:
        """The broker then releases the records, leaves the group, and ends the call."""
        self._requests.put(None)

    def end(self) -> None:
        super().end()
        self.awaits_reply = False

    def _receive_replies(self, call: Any, requests: queue.SimpleQueue[Any], completions: Completions) -> None:
        """A result of None is the regular end of the call."""
        try:
            for reply in call:
                completions.put((self, call, functools.partial(lambda it: it, reply)))
            completions.put((self, call, lambda: None))
        except grpc.RpcError:
            completions.put((self, call, call.result))
        requests.put(None)  # ends the thread in which gRPC waits for requests


class ShareReader:
    """Fetches only while the program waits for records, so that no lock runs while it is busy."""

    def __init__(self, cluster: Cluster, group: str, topics: tuple[str, ...], max_records: int) -> None:
        self.lock_timeout: float | None = None
        self.exclusive = ExclusiveUse(cluster)
        self._cluster = cluster
        self._max_records = max_records
        self._member = ShareCall(group, topics)
        self._completions: Completions = queue.SimpleQueue()
        self._deliveries: deque[tuple[Any, Any, Any]] = deque()
        self._pending: dict[Place, AcknowledgeType] = {}  # empty without a call
        self._sent: list[dict[str, Any]] = []  # the acknowledgements of the request in flight
        self._sent_by_commit = False  # otherwise only their failures are reported
        self._committing = False
        self._results: list[AcknowledgeResult] = []  # for the next commit()
        self._error: Error | None = None  # for the next fetch() to raise
        self._closing = False

    def fetch(self, deadline: float) -> deque[tuple[Any, Any, Any]]:
        """Returns the unreturned records, which the caller removes. Each comes with its call and its AcquiredRecords
        message. Blocks until there are some, or until the deadline."""
        requested = False

        def step(now: float) -> bool:
            nonlocal requested
            if self._closing:
                raise Closed("the consumer is closed")
            if self._error is not None or self._deliveries:
                return True
            if not self._member.awaits_reply and now >= self._member.retry_at and (not requested or now < deadline):
                self._send(self._max_records, min(max(deadline - now, 0.0), _MAX_WAIT_SECONDS))
                requested = True
            return False

        self._run_until(deadline, step)
        error, self._error = self._error, None
        if error is not None:
            raise error
        self._send_pending()
        return self._deliveries

    def acknowledge(self, call: object, place: Place, outcome: AcknowledgeType) -> None:
        if call is not None and call is self._member.call:
            self._pending[place] = outcome
        else:  # sent on another call, it would make the partition's other acknowledgements fail too
            self._add_results(_acknowledgement(place, outcome),
                              Error(errors.INVALID_RECORD_STATE, "the membership that it was delivered to has ended"))

    def commit(self, deadline: float) -> list[AcknowledgeResult]:
        self._committing = True
        try:
            if not self._flush(deadline):
                self._fail_acknowledgements(Error(errors.REQUEST_TIMED_OUT, "no result in time"))
        finally:
            self._committing = self._sent_by_commit = False
        results, self._results = self._results, []
        return results

    def close(self) -> None:
        """Thread-safe. Wakes a thread that waits for records."""
        if self._cluster.inherited:
            return  # the membership belongs to the parent process
        deadline = time.monotonic() + LEAVE_SECONDS
        self._closing = True
        self._wake()
        if self.exclusive.lock.acquire(timeout=LEAVE_SECONDS):
            try:
                with contextlib.suppress(Closed):
                    if self._flush(deadline):
                        self._member.end_requests()
                        self._run_until(deadline, lambda _: self._member.call is None)
            finally:
                self.exclusive.lock.release()
        self._cluster.close()
        self._wake()

    def _wake(self) -> None:
        self._completions.put((self._member, object(), lambda: None))

    def _run_until(self, deadline: float, step: Callable[[float], bool]) -> bool:
        """Handles replies and calls `step` with the time until that returns True. Returns False at the deadline."""
        wait = 0.0
        while True:
            self._cluster.check_open()
            self._receive(wait)
            now = time.monotonic()
            if step(now):
                return True
            if now >= deadline:
                return False
            retry_at = self._member.retry_at
            wait = min(deadline, now + _MAX_WAIT_SECONDS, retry_at if retry_at > now else deadline) - now

    def _flush(self, deadline: float) -> bool:
        """Sends all pending acknowledgements. Returns whether their results arrived in time."""
        def step(_: float) -> bool:
            self._send_pending()
            return not self._pending and not self._sent

        return self._run_until(deadline, step)

    def _send_pending(self) -> None:
        if self._pending and not self._member.awaits_reply:
            self._send(0, 0.0)

    def _send(self, max_records: int, max_wait: float) -> None:
        self._sent, self._sent_by_commit = self._take_pending(), self._committing
        self._member.send(self._cluster, self._completions, acknowledgements=self._sent, max_records=max_records,
                          max_wait_ms=int(max_wait * 1000))

    def _take_pending(self) -> list[dict[str, Any]]:
        """As many as fit into one request, with adjacent offsets merged."""
        rows: list[dict[str, Any]] = []
        following = None
        for place, outcome in sorted(self._pending.items()):
            if (*place, outcome) == following:
                rows[-1]["last_offset"] += 1
            elif len(rows) == _MAX_ACKNOWLEDGEMENTS:
                break
            else:
                rows.append(_acknowledgement(place, outcome))
            following = place[0], place[1], place[2] + 1, outcome
            del self._pending[place]
        return rows

    def _receive(self, timeout: float) -> None:
        if not timeout and self._completions.empty():
            return
        try:
            with self._cluster.monitor.waiting():
                _, call, result = self._completions.get(timeout=timeout)
        except queue.Empty:
            return
        if call is not self._member.call:
            return  # it was abandoned
        try:
            reply = self._cluster.result_of(self._member.address, result)
        except Error as error:
            return self._end_call(error, report=not error.retriable)
        if reply is None:
            return self._end_call(Error(errors.NETWORK_EXCEPTION, "the call has ended"), report=False)
        self._handle_reply(reply)

    def _handle_reply(self, reply: Any) -> None:
        for row, result in zip(self._sent, reply.results, strict=False):
            self._add_results(row, Error(result.error_code, result.error_message) if result.error_code else None)
        self._sent = []
        if reply.error_code:
            return self._end_call(Error(reply.error_code, reply.error_message), report=True)
        self._member.awaits_reply = False
        self._member.failures = 0
        for run in reply.acquired:
            self.lock_timeout = reply.lock_timeout_ms / 1000
            self._deliveries.extend((self._member.call, run, record) for record in run.records)

    def _end_call(self, cause: Error, report: bool) -> None:
        """The broker releases all records of the call."""
        self._member.back_off()
        self._deliveries.clear()
        self._fail_acknowledgements(cause)
        if report:
            self._error = cause.about(str(self._member))

    def _fail_acknowledgements(self, cause: Error) -> None:
        rows = self._sent + [_acknowledgement(*row) for row in sorted(self._pending.items())]
        self._sent, self._pending = [], {}
        for row in rows:
            self._add_results(row, cause)

    def _add_results(self, row: dict[str, Any], cause: Error | None) -> None:
        if cause is None and not self._sent_by_commit:
            return
        topic, partition = row["topic"], row["partition"]
        for offset in range(row["first_offset"], row["last_offset"] + 1):
            if not self._committing and len(self._results) >= _MAX_UNREPORTED_FAILURES:
                return
            error = None if cause is None else Error(
                cause.code, cause.why, f"acknowledgement of {topic}-{partition} at offset {offset}", _EXPECT_REDELIVERY)
            self._results.append(AcknowledgeResult(topic, partition, offset, row["type"], error))


def _acknowledgement(place: Place, outcome: AcknowledgeType) -> dict[str, Any]:
    topic, partition, offset = place
    return {"topic": topic, "partition": partition, "first_offset": offset, "last_offset": offset, "type": outcome}
