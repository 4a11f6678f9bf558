"""Which addresses lead to a broker that is cut off or frozen, judged by the brokers that each lists as in service.

Such a broker does not fail its calls, and does not know that others have taken over: it still lists itself. The others
omit it as soon as the controller has fenced it.
"""

import dataclasses
from collections.abc import Collection

# A bootstrap address may lead to any broker. It gets this long to agree with the others, as a healthy one will.
_GRACE_SECONDS = 0.5


@dataclasses.dataclass
class _Dispute:
    since: float
    confirmed: bool = False


class Views:
    """An address is disputed by a witness that omits its broker, or a broker that it lists."""

    def __init__(self) -> None:
        self._views: dict[str, dict[int, str]] = {}  # by address: the advertised addresses in its last response
        self._witnesses: dict[str, None] = {}  # addresses that have not failed since, the most recent last
        self._disputes: dict[str, dict[str, _Dispute]] = {}  # by disputed address, then by witness; none is empty

    def brokers(self) -> dict[int, str]:
        """The advertised addresses of the brokers that any witness lists."""
        return {broker: address for witness in self._witnesses for broker, address in self._views[witness].items()}

    def report(self, witness: str, brokers: dict[int, str], now: float) -> None:
        advertised = set(brokers.values())
        omitted = {address for view in self._views.values() for broker, address in view.items()
                   if broker not in brokers} - advertised
        self._views[witness] = brokers
        self._witnesses.pop(witness, None)
        self._witnesses[witness] = None
        for address in {*self._views, *self._disputes, *omitted} - {witness}:
            if address not in omitted and self._views.get(address, {}).keys() <= brokers.keys():
                self._withdraw(address, witness)
                continue
            dispute = self._disputes.setdefault(address, {}).setdefault(witness, _Dispute(now))
            dispute.confirmed = address in omitted or (
                address not in advertised and now >= dispute.since + _GRACE_SECONDS)

    def failed(self, witness: str) -> None:
        """Its view can't be refreshed, so it no longer counts against others."""
        self._witnesses.pop(witness, None)
        for address in list(self._disputes):
            self._withdraw(address, witness)

    def retain(self, addresses: Collection[str]) -> None:
        """Forgets all others."""
        for address in self._views.keys() - addresses:
            self.failed(address)
            del self._views[address]

    def disputes(self, address: str) -> int:
        return len(self._disputes.get(address, ()))

    def has_recent_dispute(self, now: float) -> bool:
        """Whether the next responses may confirm one."""
        return any(not dispute.confirmed and now < dispute.since + 4 * _GRACE_SECONDS
                   for disputes in self._disputes.values() for dispute in disputes.values())

    def is_isolated(self, address: str) -> bool:
        """A cut-off broker is a witness too, and omits brokers that have come back since. It is outvoted."""
        accusers = self._accusers(address)
        return any(len(self._accusers(accuser)) <= len(accusers) for accuser in accusers)

    def isolated(self) -> set[str]:
        return set(filter(self.is_isolated, self._disputes))

    def _accusers(self, address: str) -> list[str]:
        return [witness for witness, dispute in self._disputes.get(address, {}).items() if dispute.confirmed]

    def _withdraw(self, address: str, witness: str) -> None:
        disputes = self._disputes.get(address, {})
        disputes.pop(witness, None)
        if not disputes:
            self._disputes.pop(address, None)
