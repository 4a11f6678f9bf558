"""kafka.txt: what the applications saw on Apache Kafka, in its last runs. A cell has a line for each outcome."""

import pathlib
from collections.abc import Mapping, Sequence

from tests.twin.cells import COUNTS, UNKNOWN, Cell, Results, Seen

PATH = pathlib.Path(__file__).resolve().parent / "kafka.txt"
ROW = "{:<15} {:<12} {:<8} {:<13} {:<7} {:>6} {:>4} {:>7} {:>10} {:>5} {}"
NOTE_LENGTH = 80
MAX_OUTCOMES = 3

Recording = Mapping[Cell, Sequence[Seen]]  # the newest outcome comes first


def parse(text: str) -> Recording:
    outcomes: dict[Cell, list[Seen]] = {}
    rows = [line.split(maxsplit=10) for line in text.splitlines() if not line.startswith("#")]
    for row in rows[1:]:
        state, *counts, pause = row[4:10]
        outcomes.setdefault(Cell(*row[:4]), []).append(Seen(state, *map(int, counts), float(pause), "".join(row[10:])))
    return outcomes


def render(outcomes: Recording, version: str) -> str:
    lines = [f"# What applications see on Apache Kafka {version}; pauses in seconds. Written by ./dev twin.",
             ROW.format(*Cell._fields, "state", *COUNTS, "pause", "first error")]
    for cell in sorted(outcomes):
        for seen in outcomes[cell]:
            counts = (getattr(seen, count) for count in COUNTS)
            lines.append(ROW.format(*cell, seen.state, *counts, f"{seen.pause:.1f}", seen.note[:NOTE_LENGTH]).rstrip())
    return "\n".join(lines) + "\n"


def read() -> Recording:
    return parse(PATH.read_text(encoding="utf-8")) if PATH.exists() else {}


def _is_same(a: Seen, b: Seen) -> bool:
    return abs(a.pause - b.pause) < 0.5 and all(getattr(a, name) == getattr(b, name) for name in ("state", *COUNTS))


def merged(outcomes: Recording, results: Results) -> Recording:
    """Each result becomes its cell's first outcome, and replaces any that is the same."""
    changed = {cell: [new, *(old for old in outcomes.get(cell, ()) if not _is_same(old, new))][:MAX_OUTCOMES]
               for cell, new in results.items() if new.state != UNKNOWN}
    return {**outcomes, **changed}


def update(results: Results, version: str) -> None:
    PATH.write_text(render(merged(read(), results), version), encoding="utf-8")
