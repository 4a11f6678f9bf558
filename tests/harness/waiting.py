"""Polling for a condition."""

import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")

TIMEOUT_SECONDS = 120  # ample even on a machine that is busy with other tests


def poll(condition: Callable[[], T | None], seconds: float, interval: float, max_interval: float = 0) -> T | None:
    """The first true value that condition() returns, or None after the timeout.

    The pause between attempts grows from `interval` to `max_interval`."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() >= deadline:
            return None
        time.sleep(interval)
        interval = max(interval, min(1.5 * interval, max_interval))
    return value


def wait_until(condition: Callable[[], T | None], what: str, seconds: float = TIMEOUT_SECONDS) -> T:
    """For tests: a timeout is a failed assertion. It backs off, because many conditions start a process."""
    value = poll(condition, seconds, 0.02, max_interval=0.3)
    assert value is not None, f"{what}: not within {seconds} s"
    return value


def until(request: Callable[[], T | None], what: str, seconds: float = TIMEOUT_SECONDS, pause: float = 0.001) -> T:
    """For requests to nodes that may not serve yet: retries after an OSError too. A timeout is a RuntimeError."""
    def attempt() -> T | None:
        try:
            return request()
        except OSError:
            return None

    value = poll(attempt, seconds, pause)
    if value is None:
        raise RuntimeError(f"{what}: not within {seconds} s")
    return value
