"""The comparison as a table for each event, or as JSON."""

import collections
import dataclasses
import json
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from tests.twin.cells import COUNTS, UNKNOWN, Cell, Seen, Verdict

LEGEND = """Each cell has the longest pause in seconds, on Moldau/on Kafka, and what else the application saw:
e errors, l lost records, d doubled records, r rebalances, H hung, C crashed.
! worse on Moldau   * worse, and named in docs/compatibility.md   ~ no worse than an earlier run on Kafka
? unknown   - the client has no such role"""
MARKS = {"ok": "", "varies": "~", "named": "*", "worse": "!", UNKNOWN: ""}


class Comparison(NamedTuple):
    moldau: Seen
    kafka: Seen
    verdict: Verdict


def brief(seen: Seen) -> str:
    if seen.state == UNKNOWN:
        return "?"
    letters = "".join(count[0] for count in COUNTS if getattr(seen, count))
    return f"{seen.pause:.1f}{letters}{'' if seen.state == 'running' else seen.state[0].upper()}"


def in_words(seen: Seen) -> str:
    if seen.state == UNKNOWN:
        return f"unknown: {seen.note}"
    parts = [*([] if seen.state == "running" else [seen.state]), f"pause {seen.pause:.1f} s",
             *(f"{count} {getattr(seen, count)}" for count in COUNTS if getattr(seen, count))]
    return ", ".join(parts) + (f" ({seen.note})" if seen.note else "")


def table(event: str, rows: Sequence[tuple[str, str]], clients: Sequence[str],
          comparisons: Mapping[Cell, Comparison]) -> Iterator[str]:
    def text(cell: Cell) -> str:
        found = comparisons.get(cell)
        return f"{MARKS[found.verdict.outcome]}{brief(found.moldau)}/{brief(found.kafka)}" if found else "-"

    lines = [[event, *clients], *([f"{traffic} {role}", *(text(Cell(event, client, traffic, role))
                                                          for client in clients)] for traffic, role in rows)]
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    for line in lines:
        yield "  ".join(map(str.ljust, line, widths, strict=False)).rstrip()


def details(comparisons: Mapping[Cell, Comparison]) -> Iterator[str]:
    for cell, (moldau, kafka, verdict) in comparisons.items():
        if verdict.outcome != "ok":
            yield f"{verdict.outcome}: {cell}" + (f": {', '.join(verdict.worse_in)}" if verdict.worse_in else "")
            yield f"    Moldau: {in_words(moldau)}"
            yield f"    Kafka:  {in_words(kafka)}"


def summary(comparisons: Mapping[Cell, Comparison]) -> str:
    outcomes = collections.Counter(comparison.verdict.outcome for comparison in comparisons.values())
    return (f"{len(comparisons)} cells: {outcomes['ok']} no worse than Kafka, "
            f"{outcomes['varies']} no worse than an earlier run on it, {outcomes['named']} worse and named, "
            f"{outcomes['worse']} worse, {outcomes[UNKNOWN]} unknown")


def as_json(comparisons: Mapping[Cell, Comparison]) -> str:
    def measurements(seen: Seen) -> dict[str, object]:
        return {"state": UNKNOWN, "note": seen.note} if seen.state == UNKNOWN else dataclasses.asdict(seen)

    return json.dumps([{**cell._asdict(), **verdict._asdict(), "moldau": measurements(moldau),
                        "kafka": measurements(kafka)}
                       for cell, (moldau, kafka, verdict) in comparisons.items()], indent=1)
