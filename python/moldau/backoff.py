"""Exponential back-off."""

from typing import NamedTuple

_MAX_DOUBLINGS = 10  # keeps the power from overflowing a float


class Backoff(NamedTuple):
    """A delay that doubles with each consecutive failure, up to a maximum."""

    initial_seconds: float
    max_seconds: float

    def delay(self, earlier_failures: int) -> float:
        """The seconds to wait after a failure that follows this many others."""
        return min(self.initial_seconds * (1 << min(earlier_failures, _MAX_DOUBLINGS)), self.max_seconds)
