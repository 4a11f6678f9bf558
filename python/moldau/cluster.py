"""What a cluster is asked, and what is known of its topics."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from moldau import errors, tls
from moldau.errors import Error
from moldau.links import Links
from moldau.messages import METHODS
from moldau.monitor import Monitor

_ANSWER_SECONDS = 10.0  # after that another broker is asked
_LEAST_ANSWER_SECONDS = 0.1  # so long the last one is given, however late it is asked
_QUICK_REFUSAL_SECONDS = 0.05  # a broker that has gone, or stops, shows that sooner
_NEW_TOPIC_SECONDS = 2.0  # so long a topic that was just made may be unknown to some brokers


class Topic(NamedTuple):
    """The topic that has a name now. One that is deleted and made again has another id."""

    id: bytes
    leaders: list[int]  # of its partitions; -1: there is none


def pauses() -> Iterator[float]:
    """Seconds between one try and the next."""
    pause = 0.01
    while True:
        yield pause
        pause = min(2 * pause, 0.5)


def _was_sent(why: Error) -> bool:
    """Whether a broker may have what was not answered. gRPC has no other sign than its text that there was none."""
    return why.code == errors.NETWORK_EXCEPTION and "failed to connect" not in why.why


class Cluster(Links):
    def __init__(self, brokers: str, files: tls.Tls | None, long_polls: bool = False) -> None:
        """`long_polls`: see Monitor."""
        super().__init__(brokers, files)
        self.monitor = Monitor(self, long_polls)
        self._former: dict[str, set[bytes]] = {}  # ids of deleted topics, by name
        self.topics: dict[str, Topic] = {}  # that were asked for, by name

    def call(self, name: str, request: Mapping[str, Any], broker: int = -1, timeout: float = _ANSWER_SECONDS) -> Any:
        """Asks one broker once. Raises Error if that fails; errors that the reply tells of are left to the caller."""
        message = METHODS[name].request(**request)
        address, reply = self.start(lambda channel: METHODS[name].on(channel)(message, timeout=timeout), broker)
        return self.outcome(address, lambda: reply)

    def produce(self, requests: list[dict[str, Any]], leader: int, timeout: float) -> list[Any]:
        """The response to each request. Several share a call as a bundle. Raises Error as call() does."""
        if len(requests) == 1:
            return [self.call("Produce", requests[0], leader, timeout)]
        # No need to wait for `takes_bundles`: every release that has Metadata accepts them.
        method = METHODS["ProduceStream"]
        message = method.request(bundle=requests)
        address, call = self.start(lambda channel: method.on(channel)(message, timeout=timeout), leader)
        replies = [reply for one in self.outcome(address, lambda: list(call)) for reply in one.bundle or [one]]
        if len(replies) != len(requests):
            raise Error(errors.NETWORK_EXCEPTION, f"{address} answered {len(replies)} of {len(requests)} requests")
        return replies

    def ask(self, what: str, name: str, request: Mapping[str, Any], within: float,
            lingers: Callable[[], None] = lambda: None, new_topic_seconds: float = _NEW_TOPIC_SECONDS) -> Any:
        """Asks until the answer has no error that passes by itself. Raises Error, which says `what` failed, after
        about `within` seconds at the latest.

        `lingers` is called if a broker that hangs may have the question still, and do much later what it says."""
        began = time.monotonic()
        until, new_topic_until = began + within, began + min(within, new_topic_seconds)
        rests = pauses()
        while True:
            asked_at = time.monotonic()
            left = max(until - asked_at, _LEAST_ANSWER_SECONDS)
            try:
                with self.monitor.waiting(began):
                    return errors.check(self.call(name, request, timeout=min(left, _ANSWER_SECONDS)))
            except Error as why:
                if _was_sent(why) and time.monotonic() - asked_at > _QUICK_REFUSAL_SECONDS:
                    lingers()
                patience = new_topic_until if why.code == errors.UNKNOWN_TOPIC_OR_PARTITION else until
                if not why.retriable or time.monotonic() >= patience:
                    raise why.about(what) from None
            time.sleep(next(rests))

    def topic(self, name: str, within: float, create: bool = False) -> Topic:
        """Asks for it. Raises Error if there is none."""
        return self.learn(self.ask(f"topic {name}", "Metadata", {
            "topics": [name], "allow_auto_topic_creation": create}, within))

    def find_topic(self, name: str, within: float) -> Topic | None:
        """The same, but None at once if the broker does not know it."""
        try:
            return self.learn(self.ask(f"topic {name}", "Metadata", {"topics": [name]}, within, new_topic_seconds=0))
        except Error as why:
            if why.code != errors.UNKNOWN_TOPIC_OR_PARTITION:
                raise
            return None

    def learn(self, reply: Any) -> Topic:
        """What is known now of the topic that a reply to Metadata tells of."""
        row, = reply.topics
        told = Topic(row.topic_id, [one.leader.id for one in sorted(row.partitions, key=lambda one: int(one.index))])
        with self._lock:
            known = self.topics.get(row.name, told)
            former = self._former.setdefault(row.name, set())
            # Of one topic they only get more: who tells of fewer, or of a topic that was deleted, lags behind.
            if told.id in former or (told.id == known.id and len(told.leaders) < len(known.leaders)):
                return known
            if told.id != known.id:
                former.add(known.id)
            self.topics[row.name] = told
            return told

    def forget(self, topic: str) -> None:
        with self._lock:
            self.topics.pop(topic, None)
            self._former.pop(topic, None)
