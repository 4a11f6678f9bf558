"""Requests to a cluster, with retries, and the cache of topic metadata."""

import time
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from moldau import errors, tls
from moldau.backoff import Backoff
from moldau.errors import Error
from moldau.links import Links
from moldau.messages import METHODS
from moldau.monitor import Monitor

RETRY_BACKOFF = Backoff(0.01, 0.5)
_ATTEMPT_SECONDS = 10.0  # after this, the request goes to another broker
_MIN_ATTEMPT_SECONDS = 0.1  # the last attempt gets this long, even past the deadline
_FAST_FAILURE_SECONDS = 0.05  # a broker that is down or shutting down fails a call faster
_NEW_TOPIC_SECONDS = 2.0  # some brokers may not know a newly created topic for this long


class TopicMetadata(NamedTuple):
    """The current topic of a name. A topic that is deleted and recreated gets a new id."""

    id: bytes
    leaders: list[int]  # by partition; -1: no leader


def _was_sent(error: Error) -> bool:
    """Whether a failed request may have reached a broker. Only gRPC's message shows that it never connected."""
    return error.code == errors.NETWORK_EXCEPTION and "failed to connect" not in error.why


class Cluster(Links):
    def __init__(self, brokers: str, files: tls.Tls | None, long_polls: bool = False) -> None:
        """`long_polls`: see Monitor."""
        super().__init__(brokers, files)
        self.monitor = Monitor(self, long_polls)
        self._deleted_ids: dict[str, set[bytes]] = {}  # by topic name
        self.topics: dict[str, TopicMetadata] = {}  # by name

    def call(self, name: str, request: Mapping[str, Any], broker: int = -1, timeout: float = _ATTEMPT_SECONDS) -> Any:
        """Sends one request, without retries. Raises Error if the call fails; the caller checks the reply for
        errors."""
        message = METHODS[name].request(**request)
        address, reply = self.start(lambda channel: METHODS[name].on(channel)(message, timeout=timeout), broker)
        return self.result_of(address, lambda: reply)

    def produce(self, requests: list[dict[str, Any]], leader: int, timeout: float) -> list[Any]:
        """Returns the response to each request. Several requests share one call as a bundle. Raises Error as call()
        does."""
        if len(requests) == 1:
            return [self.call("Produce", requests[0], leader, timeout)]
        # No need to wait for `takes_bundles`: every release that has Metadata accepts them.
        method = METHODS["ProduceStream"]
        message = method.request(bundle=requests)
        address, call = self.start(lambda channel: method.on(channel)(message, timeout=timeout), leader)
        replies = [reply for one in self.result_of(address, lambda: list(call)) for reply in one.bundle or [one]]
        if len(replies) != len(requests):
            raise Error(errors.NETWORK_EXCEPTION, f"{address} answered {len(replies)} of {len(requests)} requests")
        return replies

    def call_with_retries(self, operation: str, name: str, request: Mapping[str, Any], timeout: float,
                          on_in_doubt: Callable[[], None] = lambda: None,
                          new_topic_seconds: float = _NEW_TOPIC_SECONDS) -> Any:
        """Retries the request until it succeeds or fails with an error that is not retriable. Raises an Error that
        names the `operation`, after about `timeout` seconds at most.

        Calls `on_in_doubt` if a hung broker may still hold an attempt and apply it much later."""
        started_at = time.monotonic()
        deadline, new_topic_deadline = started_at + timeout, started_at + min(timeout, new_topic_seconds)
        failures = 0
        while True:
            sent_at = time.monotonic()
            remaining = max(deadline - sent_at, _MIN_ATTEMPT_SECONDS)
            try:
                with self.monitor.waiting(started_at):
                    return errors.check(self.call(name, request, timeout=min(remaining, _ATTEMPT_SECONDS)))
            except Error as error:
                if _was_sent(error) and time.monotonic() - sent_at > _FAST_FAILURE_SECONDS:
                    on_in_doubt()
                limit = new_topic_deadline if error.code == errors.UNKNOWN_TOPIC_OR_PARTITION else deadline
                if not error.retriable or time.monotonic() >= limit:
                    raise error.about(operation) from None
            time.sleep(RETRY_BACKOFF.delay(failures))
            failures += 1

    def topic(self, name: str, timeout: float, create: bool = False) -> TopicMetadata:
        """Fetches the topic's metadata. Raises Error if the topic does not exist."""
        return self.update_topic(self.call_with_retries(f"topic {name}", "Metadata", {
            "topics": [name], "allow_auto_topic_creation": create}, timeout))

    def find_topic(self, name: str, timeout: float) -> TopicMetadata | None:
        """Like topic(), but returns None immediately if the broker does not know the topic."""
        try:
            return self.update_topic(self.call_with_retries(
                f"topic {name}", "Metadata", {"topics": [name]}, timeout, new_topic_seconds=0))
        except Error as error:
            if error.code != errors.UNKNOWN_TOPIC_OR_PARTITION:
                raise
            return None

    def update_topic(self, reply: Any) -> TopicMetadata:
        """Applies a Metadata reply to the cache, and returns the topic's current metadata."""
        row, = reply.topics
        partitions = sorted(row.partitions, key=lambda partition: int(partition.index))
        reported = TopicMetadata(row.topic_id, [partition.leader.id for partition in partitions])
        with self._lock:
            known = self.topics.get(row.name, reported)
            deleted_ids = self._deleted_ids.setdefault(row.name, set())
            # A topic never loses partitions: a reply with fewer, or with a deleted topic's id, is stale.
            if reported.id in deleted_ids or (reported.id == known.id and len(reported.leaders) < len(known.leaders)):
                return known
            if reported.id != known.id:
                deleted_ids.add(known.id)
            self.topics[row.name] = reported
            return reported

    def forget(self, topic: str) -> None:
        with self._lock:
            self.topics.pop(topic, None)
            self._deleted_ids.pop(topic, None)
