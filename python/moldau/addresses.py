"""Tracks broker addresses, and backs off from those that fail."""

import re
from collections.abc import Collection

from moldau.backoff import Backoff
from moldau.views import Views

# gRPC would default to port 443, and treat a URL as a host name.
_WITHOUT_PORT = re.compile(r"[^:\[\]]*:?|\[.*\]:?|https?://.*")
# How long a failed address is avoided.
_FAILED_BACKOFF = Backoff(0.25, 30.0)
# For an address that has never responded. Clients may have no route to the addresses that nodes use among themselves,
# and each attempt takes seconds.
_UNREACHABLE_BACKOFF = Backoff(60.0, 600.0)


class Addresses:
    """Every broker forwards requests meant for another, so one reachable address is enough."""

    def __init__(self, bootstrap: str) -> None:
        if not isinstance(bootstrap, str):
            raise TypeError(f"the brokers are {bootstrap!r}; give one text, such as 'one:19092,two:19092'")
        self._bootstrap = [address.strip() for address in bootstrap.split(",") if address.strip()]
        if not self._bootstrap:
            raise ValueError("the address of the brokers is empty; give HOST:PORT of one, such as localhost:19092")
        for address in self._bootstrap:
            if _WITHOUT_PORT.fullmatch(address):
                raise ValueError(f"{address!r} is not HOST:PORT, such as localhost:19092 or [::1]:19092")
        self._brokers: dict[int, str] = {}
        self._reached: set[str] = set()
        self._failures: dict[str, tuple[int, float]] = {}  # how many in a row, and until when to avoid it
        self._rotation = 0
        self._probe_rotation = 0
        self._lacks_broker = False  # a request was for a broker that no response has listed
        self.views = Views()

    def address_for(self, broker: int, now: float) -> str:
        """Where to send requests for that broker; -1: for any broker."""
        known = self._brokers.get(broker)
        # After a failure only probes go there until one succeeds: a silent machine would stall each attempt.
        if known is not None and known not in self._failures and not self.views.is_isolated(known):
            return known
        self._lacks_broker |= known is None and broker >= 0
        # Rotate ties, so that a broker that rejects requests is not picked forever.
        candidates = self._all()
        first = self._rotation % len(candidates)
        return min(candidates[first:] + candidates[:first], key=lambda address: (
            max(now, self._retry_at(address)), self.views.is_isolated(address), address in self._failures,
            address not in self._reached, self.views.disputes(address)))

    def update(self, address: str, brokers: dict[int, str], now: float) -> None:
        """Applies a Metadata response from that address."""
        if brokers:
            self.views.report(address, brokers, now)
            self._brokers = self.views.brokers()
            self.views.retain(self._all())
            self._lacks_broker = False

    def to_probe(self, now: float, routine: bool, busy: Collection[str]) -> list[str]:
        """The addresses in doubt, plus the next healthy one to compare them with. With `routine`, that one is probed
        even if none is in doubt."""
        due = [address for address in self._all() if address not in busy and self._retry_at(address) <= now]
        doubtful = [address for address in due if address in self._failures or self.views.disputes(address)]
        others = [address for address in due if address not in doubtful]
        if not others or not (doubtful or self._lacks_broker or (routine and len(self._brokers) > 1)):
            return doubtful
        self._probe_rotation += 1
        return [*doubtful, others[self._probe_rotation % len(others)]]

    def is_needed(self, address: str) -> bool:
        """Whether a failure of this address matters. Clients may have no route to the addresses that nodes use among
        themselves, but they need one that reaches some broker."""
        return address in self._reached or not self._reached

    def unconfirmed_bootstrap(self) -> list[str]:
        """The bootstrap addresses, until any broker has responded."""
        return [] if self._reached else self._bootstrap

    def responded(self, address: str) -> bool:
        """Records a response. Returns whether the address had failed before."""
        self._reached.add(address)
        return self._failures.pop(address, None) is not None

    def failed(self, address: str, now: float) -> int:
        """Records a failure. Returns the number of consecutive failures, or 0 if this call failed along with an earlier
        one on the same connection."""
        self.views.failed(address)
        count, until = self._failures.get(address, (0, 0.0))
        if now < until:
            return 0
        backoff = _FAILED_BACKOFF if address in self._reached else _UNREACHABLE_BACKOFF
        self._failures[address] = (count + 1, now + backoff.delay(count))
        self._rotation += 1
        return count + 1

    def _all(self) -> list[str]:
        return list(dict.fromkeys((*self._bootstrap, *self._brokers.values())))

    def _retry_at(self, address: str) -> float:
        return self._failures.get(address, (0, 0.0))[1]
