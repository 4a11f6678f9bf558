"""The measurements of one application in one event, and the rules for when Moldau's are worse than Kafka's."""

import dataclasses
import re
from collections.abc import Iterable
from typing import NamedTuple

AFFECTED, HEALTHY = "affected", "healthy"
PRODUCERS = ("acks=0", "acks=1", "acks=all", "idempotent", "transactional", "retries=0")
KIP_848, SHARE = "kip848-group", "share-group"
CONSUMERS = ("consumer", "group", KIP_848, SHARE)
NEW_CONSUMERS = ("new-consumer", "new-group")  # start during the event
BULK = "bulk"  # acks=all with a backlog; starts during the event
BULK_SENDERS = 32

COUNTS = ("errors", "lost", "doubled", "rebalances")
STATES = ("running", "hung", "crashed")  # from good to bad
UNKNOWN = "unknown"

NOISE_SHARE = 0.25
NOISE = 2  # in seconds for a pause; for errors and records, per record that the role has in flight


class Cell(NamedTuple):
    event: str
    client: str
    traffic: str
    role: str

    def __str__(self) -> str:
        return " ".join(self)


@dataclasses.dataclass(frozen=True)
class Seen:
    state: str = UNKNOWN
    errors: int = 0
    lost: int = 0
    doubled: int = 0
    rebalances: int = 0
    pause: float = 0.0  # the longest time between two records, in seconds
    note: str = ""  # the first error, or why the state is unknown


Results = dict[Cell, Seen]


def senders(role: str) -> int:
    return BULK_SENDERS if role == BULK else 1


def depends_on_timing(cell: Cell, count: str) -> bool:
    """Whether the count depends on the requests that were in flight when the event happened."""
    if cell.traffic == HEALTHY or count == "rebalances":
        return False
    if count == "lost":
        return cell.role in ("acks=0", "acks=1", *CONSUMERS)
    return count == "errors" or cell.role not in ("idempotent", "transactional")


def not_comparable(cell: Cell, moldau: Seen) -> list[str]:
    """The measures that say nothing if the application hung or crashed on Kafka."""
    measures = ["errors", "pause"]  # they grow with time
    if cell.role == "acks=0":
        measures.append("lost")
    if moldau.state == "running" and moldau.rebalances == 1:
        measures.append("rebalances")  # the one by which it recovered
    return measures


def worse_in(cell: Cell, moldau: Seen, kafka: Seen) -> list[str]:
    """The measures in which Moldau is worse. Both states must be known."""
    def limit(count: str) -> float:
        value = getattr(kafka, count)
        return value * (1 + NOISE_SHARE) + NOISE * senders(cell.role) if depends_on_timing(cell, count) else value

    worse = [count for count in COUNTS if getattr(moldau, count) > limit(count)]
    if moldau.pause > kafka.pause * (1 + NOISE_SHARE) + NOISE:
        worse.append("pause")
    if STATES.index(moldau.state) > STATES.index(kafka.state):
        worse.append(moldau.state)
    if kafka.state != "running":
        return [measure for measure in worse if measure not in not_comparable(cell, moldau)]
    return worse


class Exemption(NamedTuple):
    """A row of the table in docs/compatibility.md."""

    cells: tuple[frozenset[str], ...]  # the allowed values for each field of Cell; empty means any
    measures: frozenset[str]
    cause: str

    def covers(self, cell: Cell, measure: str) -> bool:
        return measure in self.measures and all(
            not values or value in values for value, values in zip(cell, self.cells, strict=True))


def parse_exemptions(page: str) -> list[Exemption]:
    table = page.split("<!-- twin -->")[1].split("<!-- /twin -->")[0]
    exemptions = []
    for row in table.strip().splitlines()[2:]:
        *columns, cause = (column.strip() for column in row.strip().strip("|").split("|"))
        names = [frozenset(re.findall(r"`([^`]+)`", column)) for column in columns]
        if len(columns) != len(Cell._fields) + 1 or not cause or not names[-1] or any(
                not found and column != "any" for found, column in zip(names, columns, strict=True)):
            raise ValueError(f"expected event, client, traffic, role (`names` or any), measures and a cause: {row}")
        exemptions.append(Exemption(tuple(names[:-1]), names[-1], cause))
    return exemptions


class Verdict(NamedTuple):
    outcome: str  # ok, varies, named, worse or unknown
    worse_in: list[str]

    @property
    def fails(self) -> bool:
        return self.outcome in ("worse", UNKNOWN)


def judge(cell: Cell, moldau: Seen, kafka: Seen, exemptions: Iterable[Exemption], timed: bool = True,
          earlier: Iterable[Seen] = ()) -> Verdict:
    """timed: whether pauses are compared. earlier: the outcomes of other runs on Kafka."""
    def worse_than(other: Seen) -> list[str]:
        return [measure for measure in worse_in(cell, moldau, other) if timed or measure != "pause"]

    if UNKNOWN in (moldau.state, kafka.state):
        return Verdict(UNKNOWN, [])
    worse = worse_than(kafka)
    if not worse:
        return Verdict("ok", [])
    if not all(map(worse_than, earlier)):
        return Verdict("varies", worse)
    named = all(any(exemption.covers(cell, measure) for exemption in exemptions) for measure in worse)
    return Verdict("named" if named else "worse", worse)
