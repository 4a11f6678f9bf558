"""Detects a broker that is cut off or frozen while calls wait for it, and fails those calls."""

import contextlib
import math
import queue
import threading
import time
import weakref
from collections.abc import Iterator
from typing import Any

from moldau.errors import Error
from moldau.links import Closed, Links
from moldau.messages import METHODS

_STALLED_SECONDS = 0.5  # a call that takes longer triggers probes
_FAST_INTERVAL_SECONDS = 0.1  # between probes, while a call is stalled
_SLOW_INTERVAL_SECONDS = 0.25
_PROBE_TIMEOUT_SECONDS = 5.0
_IDLE_SECONDS = 1.0  # the thread ends after this long without calls
# A broker in a controlled shutdown is omitted too. It ends its JoinGroup calls itself, whereas cancelling one there
# would remove the member from its group.
_MEMBERSHIP_GRACE_SECONDS = 2.0


class Monitor:
    """Probes each address in turn for the brokers in service, on a thread that runs while there are calls."""

    def __init__(self, links: Links, long_polls: bool) -> None:
        """`long_polls`: some calls wait for records, so silence proves nothing and probing never pauses."""
        self._links = weakref.ref(links)
        self._long_polls = long_polls
        self._lock = threading.RLock()  # guards the next three fields
        self._waiting: dict[object, float] = {}  # start times
        self._used_at = 0.0
        self._thread: threading.Thread | None = None
        self._probes: dict[str, Any] = {}  # in flight, by address
        self._completed: queue.SimpleQueue[str] = queue.SimpleQueue()
        self._isolated_since: dict[str, float] = {}
        self._probe_at = 0.0

    @contextlib.contextmanager
    def waiting(self, since: float = math.inf) -> Iterator[None]:
        """Wraps a wait for the cluster. `since` is the time of the first attempt of a call that should be quick."""
        token = object()
        try:
            with self._lock:
                self._waiting[token] = since
                if self._thread is None or not self._thread.is_alive():
                    self._thread = threading.Thread(target=self._run, name="moldau-monitor", daemon=True)
                    with contextlib.suppress(RuntimeError):  # out of threads: calls then end by their timeouts
                        self._thread.start()
            yield
        finally:
            self._used_at = time.monotonic()
            self._waiting.pop(token, None)

    def _run(self) -> None:
        with contextlib.suppress(Closed):
            while self._is_needed():
                try:
                    completed = self._completed.get(timeout=_FAST_INTERVAL_SECONDS / 2)
                except queue.Empty:
                    completed = None
                self._step(completed, time.monotonic())

    def _is_needed(self) -> bool:
        with self._lock:
            if self._thread is not threading.current_thread():
                return False  # a signal handler has started another one
            if self._waiting or self._probes or time.monotonic() < self._used_at + _IDLE_SECONDS:
                return True
            self._thread = None
            return False

    def _step(self, completed: str | None, now: float) -> None:
        links = self._links()  # only for this step, or the client would never be collected
        if links is None:
            raise Closed
        links.check_open()
        if completed is not None:
            with contextlib.suppress(Error):
                links.result_of(completed, self._probes.pop(completed).result)
            self._disconnect(links, now)
        if now >= self._probe_at:
            self._disconnect(links, now)
            self._probe(links, now)

    def _disconnect(self, links: Links, now: float) -> None:
        known, self._isolated_since = self._isolated_since, {}
        for address in links.isolated():
            since = self._isolated_since[address] = known.get(address, now)
            if address not in known:
                links.disconnect(address)
            elif now >= since + _MEMBERSHIP_GRACE_SECONDS:
                self._isolated_since[address] = math.inf  # only once: it may be the only way to the cluster
                links.disconnect(address, membership=True)

    def _probe(self, links: Links, now: float) -> None:
        waiting = list(self._waiting.values())
        stalled = now >= min(waiting, default=math.inf) + _STALLED_SECONDS
        addresses, urgent = links.to_probe(routine=stalled or self._long_polls, busy=self._probes.keys())
        self._probe_at = now + (_FAST_INTERVAL_SECONDS if stalled or urgent else _SLOW_INTERVAL_SECONDS)
        if not waiting and now >= self._used_at + _IDLE_SECONDS:
            return
        for address in addresses:
            self._start_probe(links, address)

    def _start_probe(self, links: Links, address: str) -> None:
        try:
            call = METHODS["Metadata"].on(links.channel(address)).future(
                METHODS["Metadata"].request(), timeout=_PROBE_TIMEOUT_SECONDS)
        except ValueError:
            links.check_open()  # if another thread closed it, gRPC has raised this
            raise
        self._probes[address] = call
        call.add_done_callback(lambda _: self._completed.put(address))
