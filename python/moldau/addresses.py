"""At which addresses brokers are, and which of them to leave alone for a while."""

from __future__ import annotations

import re
from collections.abc import Collection

from moldau.views import Views

# gRPC would take port 443, and a URL for the name of a host.
_WITHOUT_PORT = re.compile(r"[^:\[\]]*:?|\[.*\]:?|https?://.*")
# How long an address is left alone, in seconds: first, and at most.
_FAILED = (0.25, 30.0)
# It has never answered: clients may have no way to where the nodes reach each other, and to try it takes seconds.
_UNREACHABLE = (60.0, 600.0)


class Addresses:
    """Any broker passes on what is for another one, so that one address which answers is enough."""

    def __init__(self, given: str) -> None:
        if not isinstance(given, str):
            raise TypeError(f"the brokers are {given!r}; give one text, such as 'one:19092,two:19092'")
        self._given = [address.strip() for address in given.split(",") if address.strip()]
        if not self._given:
            raise ValueError("the address of the brokers is empty; give HOST:PORT of one, such as localhost:19092")
        for address in self._given:
            if _WITHOUT_PORT.fullmatch(address):
                raise ValueError(f"{address!r} is not HOST:PORT, such as localhost:19092 or [::1]:19092")
        self._brokers: dict[int, str] = {}
        self._reached: set[str] = set()
        self._failures: dict[str, tuple[int, float]] = {}  # how many in a row, and until when others are taken
        self._turn = 0
        self._probe_turn = 0
        self._lacks_broker = False  # one was needed that no response has listed
        self.views = Views()

    def of(self, broker: int, now: float) -> str:
        """Where to send what is for that broker; -1: for any."""
        known = self._brokers.get(broker)
        # After a failure only probes go there until one succeeds: a silent machine would stall each attempt.
        if known is not None and known not in self._failures and not self.views.is_isolated(known):
            return known
        self._lacks_broker |= known is None and broker >= 0
        # In turn, so that a broker which refuses is not asked for ever.
        every = self._all()
        first = self._turn % len(every)
        return min(every[first:] + every[:first], key=lambda address: (
            max(now, self._left_alone_until(address)), self.views.is_isolated(address), address in self._failures,
            address not in self._reached, self.views.disputes(address)))

    def learn(self, address: str, brokers: dict[int, str], now: float) -> None:
        """From a Metadata response of that address."""
        if brokers:
            self.views.report(address, brokers, now)
            self._brokers = self.views.brokers()
            self.views.retain(self._all())
            self._lacks_broker = False

    def to_probe(self, now: float, routine: bool, busy: Collection[str]) -> list[str]:
        """The addresses in doubt, and the next of the others to compare them with. `routine`: that one in any case."""
        due = [address for address in self._all() if address not in busy and self._left_alone_until(address) <= now]
        doubtful = [address for address in due if address in self._failures or self.views.disputes(address)]
        others = [address for address in due if address not in doubtful]
        if not others or not (doubtful or self._lacks_broker or (routine and len(self._brokers) > 1)):
            return doubtful
        self._probe_turn += 1
        return [*doubtful, others[self._probe_turn % len(others)]]

    def is_needed(self, address: str) -> bool:
        """Whether it should answer. Clients may have no way to where the nodes reach each other, but they need one that
        leads to any."""
        return address in self._reached or not self._reached

    def answered(self, address: str) -> bool:
        """Whether it had failed before."""
        self._reached.add(address)
        return self._failures.pop(address, None) is not None

    def failed(self, address: str, now: float) -> int:
        """How many times in a row; 0: of the same failure as before, as a connection has many calls."""
        self.views.failed(address)
        count, until = self._failures.get(address, (0, 0.0))
        if now < until:
            return 0
        first, most = _FAILED if address in self._reached else _UNREACHABLE
        self._failures[address] = (count + 1, now + min(first * 2 ** min(count, 10), most))
        self._turn += 1
        return count + 1

    def _all(self) -> list[str]:
        return list(dict.fromkeys((*self._given, *self._brokers.values())))

    def _left_alone_until(self, address: str) -> float:
        return self._failures.get(address, (0, 0.0))[1]
