"""Formats the results of bench/security/security.py as a table, and as a section of docs/benchmarks.md."""

import statistics
from collections.abc import Iterator
from typing import Any, NamedTuple

from bench.common.report import KAFKA, MOLDAU, SECURITY, machine_line, spread

Result = dict[str, Any]


class Row(NamedTuple):
    figure: str
    label: str
    unit: str
    divisor: str = ""  # the figure is divided by this one
    min_ratio: float | None = None  # relative to Apache Kafka
    maximum: float | None = None


ROWS = (
    Row("produce_mb_cpu_s", "produce by TLS 1.3, 1 KiB records, for one CPU second of the brokers", "MB",
        min_ratio=2),
    Row("consume_mb_cpu_s", "consume by TLS 1.3, the same", "MB", min_ratio=2),
    Row("produce_mb_s", "produce by TLS 1.3, one producer", "MB/s"),
    Row("consume_mb_s", "consume by TLS 1.3, one consumer", "MB/s"),
    Row("handshakes_s", "TLS handshakes", "a second", min_ratio=3),
    Row("handshakes_cpu_s", "the same, for one CPU second of the brokers", ""),
    Row("open_p99_ms", "p99 of produce at 5 MB/s, open cluster", "ms"),
    Row("p99_ms", "the same, secured", "ms"),
    Row("p99_ms", "secured relative to open", "times", divisor="open_p99_ms", maximum=1.2),
    Row("logins_s", "log-ins by TLS and SCRAM-SHA-256 meanwhile", "a second"),
    Row("p99_meanwhile_ms", "p99 of produce during log-ins", "ms"),
    Row("p99_meanwhile_ms", "relative to no log-ins", "times", divisor="p99_ms", maximum=1.5),
)
MAX_RIGHTS_NS = 1000


def values(rounds: list[dict[str, float]], row: Row) -> list[float]:
    return [entry[row.figure] / (entry[row.divisor] if row.divisor else 1) for entry in rounds
            if row.figure in entry and (not row.divisor or row.divisor in entry)]


def times(result: Result, row: Row) -> list[float]:
    """The ratio of Moldau's value to Apache Kafka's, within each round."""
    return [ours[row.figure] / theirs[row.figure]
            for ours, theirs in zip(*(result["load"].get(side, []) for side in (MOLDAU, KAFKA)), strict=False)
            if row.figure in ours and row.figure in theirs]


def rows(result: Result) -> Iterator[str]:
    for row in ROWS:
        ours, theirs = (values(result["load"].get(side, []), row) for side in (MOLDAU, KAFKA))
        if not ours and not theirs:
            continue
        ratios = times(result, row) if row.min_ratio else []
        aim, missed = "", False
        if row.min_ratio:
            aim, missed = f"≥ {row.min_ratio:g}×", bool(ratios) and statistics.median(ratios) < row.min_ratio
        if row.maximum:
            aim, missed = f"≤ {row.maximum:g}", bool(ours) and statistics.median(ours) > row.maximum
        cells = [spread(cell) if cell else "–" for cell in (ours, theirs)]
        yield (f"| {row.label} | {row.unit} | {aim}{', **missed**' if missed else ''} | {' | '.join(cells)} | "
               f"{spread(ratios) + '×' if ratios else ''} |")
    if result["rights"]:
        longest = max(result["rights"].values())
        missed_aim = ", **missed**" if longest > MAX_RIGHTS_NS else ""
        yield (f"| a check among 10,000 ACLs, the slowest of {len(result['rights'])} shapes | µs | ≤ 1{missed_aim} | "
               f"{longest / 1000:.2f} | | |")


def table(result: Result) -> str:
    return "\n".join([f"| What | Unit | Aim | {MOLDAU} | {KAFKA} | Ratio |", "|---|---|---|---|---|---|",
                      *rows(result)])


def section(result: Result) -> str:
    """The section of docs/benchmarks.md."""
    machine = result["machine"]
    rounds = max((len(entry) for entry in result["load"].values()), default=0)
    return "\n".join([
        SECURITY, "",
        " and ".join(f"{side} {version}" for side, version in result["versions"].items()) + ": three combined nodes on "
        "one machine, with the same configuration, keys, users and ACLs. Clients authenticate over TLS 1.3, ACLs "
        "and quotas are enforced, and nodes use mutual TLS. Raw results: "
        "[bench/results/security.json](../bench/results/security.json).", "",
        f"{machine_line(machine)}. The nodes and their clients share the cores.",
        f"- Rounds: {rounds}.{' Shortened (--quick): a look, not a measurement.' if result['quick'] else ''}",
        "- Topics have 12 partitions and three replicas. Acknowledged means in the memory of all replicas "
        "(`write.caching=true` against Kafka's default), where the cost of TLS shows most.",
        "- For handshakes and log-ins, eight clients connect to the three brokers, send ApiVersions and "
        "disconnect, as fast as they are served. They run at the lowest priority, so they slow other clients only "
        "through the brokers.",
        *(f"- {note}" for note in result["notes"]),
        *(f"- Not measured: {label}: {reason}" for label, reason in result["failed"].items()),
        "", "    ./dev bench security", "", table(result)]) + "\n"
