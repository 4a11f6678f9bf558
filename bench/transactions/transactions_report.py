"""Formats the results of bench/transactions/transactions.py as a table, and as a section of docs/benchmarks.md."""

import statistics
from collections.abc import Iterator
from typing import Any

from bench.common.report import KAFKA, MOLDAU, TRANSACTIONS, machine_line, number, spread
from bench.replication.gaps import percentile

Result = dict[str, Any]

# (part, key, label, unit, whether higher is better, target ratio to Kafka)
ROWS = (
    ("load", "rate1", "transactions of one record, one producer", "a second", True, 3),
    ("load", "rate50", "the same, 50 producers", "a second", True, 3),
    ("load", "cpu50_ms", "CPU of all three brokers per transaction", "ms", False, None),
    ("load", "commit_p50_ms", "a commit at 100 transactions a second, ten producers, p50", "ms", False, None),
    ("load", "commit_p99_ms", "the same, p99", "ms", False, 5),
    ("load", "plain_records_s", "1 KiB records without transactions, one producer", "a second", True, None),
    ("load", "committed_records_s", "the same with a commit every 100 ms", "a second", True, None),
    ("streams", "words_s", "words counted by Kafka Streams", "a second", True, 1.5),
    ("streams", "cpu_s", "CPU of all three brokers for a million words", "s", False, 4),
)
MIN_SHARE = 0.95
LONGEST_WAIT_MS = 500


def compared(result: Result) -> Iterator[str]:
    for part, key, label, unit, higher_is_better, min_ratio in ROWS:
        rounds = [[entry.get(key) for entry in result[part].get(side, [])] for side in (MOLDAU, KAFKA)]
        found = [[value for value in side if value] for side in rounds]
        if not any(found):
            continue
        ratios = [ours / theirs if higher_is_better else theirs / ours
                  for ours, theirs in zip(*rounds, strict=False) if ours and theirs]
        aim = f"≥ {min_ratio}×" if min_ratio else ""
        if min_ratio and ratios and statistics.median(ratios) < min_ratio:
            aim += ", **missed**"
        cells = [spread(values) if values else "–" for values in found]
        yield (f"| {label} | {unit}, {'more' if higher_is_better else 'less'} is better | {aim} | "
               f"{' | '.join(cells)} | {spread(ratios) + '×' if ratios else '–'} |")


def absolute(result: Result) -> Iterator[str]:
    shares = [[entry["share"] for entry in result["load"].get(side, []) if "share" in entry]
              for side in (MOLDAU, KAFKA)]
    if any(shares):
        aim = f"≥ {MIN_SHARE:.0%}"
        if shares[0] and statistics.median(shares[0]) < MIN_SHARE:
            aim += ", **missed**"
        cells = [f"{statistics.median(values):.0%}" if values else "–" for values in shares]
        yield f"| throughput with those commits relative to none | | {aim} | {' | '.join(cells)} | |"
    waits = [[entry["wait_ms"] for entry in result["killed"].get(side, [])] for side in (MOLDAU, KAFKA)]
    if not any(waits):
        return
    for label, percent in (("longest wait for a commit when a broker is killed, p50", 50), ("the same, p99", 99)):
        aim = f"≤ {LONGEST_WAIT_MS}" if percent == 99 else ""
        if aim and waits[0] and percentile(waits[0], percent) > LONGEST_WAIT_MS:
            aim += ", **missed**"
        cells = [number(percentile(values, percent)) if values else "–" for values in waits]
        yield f"| {label} | ms, less is better | {aim} | {' | '.join(cells)} | |"


def table(result: Result) -> list[str]:
    return [f"| What | Unit | Aim | {MOLDAU} | {KAFKA} | Ratio |", "|---|---|---|---|---|---|", *compared(result),
            *absolute(result)]


def section(result: Result) -> str:
    """The section of docs/benchmarks.md."""
    machine, versions = result["machine"], result["versions"]
    rounds = max((len(entry) for part in ("load", "streams") for entry in result[part].values()), default=0)
    kills = ", ".join(f"{len(found)} kills of {side}" for side, found in result["killed"].items())
    quick = " Shortened (--quick): a look, not a measurement." if result["quick"] else ""
    return "\n".join([
        TRANSACTIONS, "",
        " and ".join(f"{side} {version}" for side, version in versions.items()) + ": three combined nodes on one "
        "machine, three replicas of each partition, each side with its defaults: Moldau's acknowledgements mean on "
        "disk, Kafka's in memory. The clients are Kafka's own, in Java, with their defaults. Raw results: "
        "[bench/results/transactions.json](../bench/results/transactions.json).", "",
        f"{machine_line(machine)}. The three nodes and the clients share the cores and the disk.",
        f"- Rounds: {rounds}; {kills or 'no kills'}.{quick}",
        "- The word count runs with `exactly_once_v2`, a commit every 100 ms and no cache, so that each word of the "
        "text is written as an update of its count.",
        "- The three brokers are killed (-9) in turn while ten producers commit 100 transactions a second. The "
        "wait is the longest of the ten, and includes waiting for the leader of a record's partition.",
        *(f"- {note}" for note in result["notes"]),
        *(f"- Not measured: {label}: {reason}" for label, reason in result["failed"].items()),
        "", "    ./dev bench transactions", "", *table(result)]) + "\n"
