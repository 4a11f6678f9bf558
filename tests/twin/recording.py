"""kafka.txt: what the applications saw on Apache Kafka, one line a cell."""

import pathlib

from tests.twin.cells import COUNTS, Cell, Results, Seen

PATH = pathlib.Path(__file__).resolve().parent / "kafka.txt"
ROW = "{:<15} {:<12} {:<8} {:<13} {:<7} {:>6} {:>4} {:>7} {:>10} {:>5} {}"
NOTE_LENGTH = 80


def parse(text: str) -> Results:
    results = {}
    rows = [line.split(maxsplit=10) for line in text.splitlines() if not line.startswith("#")]
    for row in rows[1:]:
        state, *counts, pause = row[4:10]
        results[Cell(*row[:4])] = Seen(state, *map(int, counts), float(pause), "".join(row[10:]))
    return results


def render(results: Results, version: str) -> str:
    lines = [f"# What applications see on Apache Kafka {version}; pauses in seconds. Written by ./dev twin.",
             ROW.format(*Cell._fields, "state", *COUNTS, "pause", "first error")]
    for cell, seen in sorted(results.items()):
        counts = (getattr(seen, count) for count in COUNTS)
        lines.append(ROW.format(*cell, seen.state, *counts, f"{seen.pause:.1f}", seen.note[:NOTE_LENGTH]).rstrip())
    return "\n".join(lines) + "\n"


def read() -> Results:
    return parse(PATH.read_text(encoding="utf-8")) if PATH.exists() else {}


def update(results: Results, version: str) -> None:
    """Replaces the lines of these cells, and keeps the others."""
    PATH.write_text(render(read() | results, version), encoding="utf-8")
