"""Formats the results of bench/storage/compaction.py as a table, and as a section of docs/benchmarks.md."""

from collections.abc import Callable, Iterator
from typing import Any

from bench.common.report import COMPACTION, KAFKA, MOLDAU, machine_line, number

Figures = dict[str, Any]  # of one side
Result = dict[str, Any]
MIB = (1 << 20) / 1e6


def ratio(data: Figures) -> float:
    return float(data["meanwhile"]["p99"] / data["alone"]["p99"])


# (part, label, unit, measurement, target, whether the target is met)
Row = tuple[str, str, str, Callable[[Figures], float], str, Callable[[Figures, Figures | None], bool]]
ROWS: list[Row] = [
    ("cleaning", "compaction throughput", "MB/s", lambda data: float(data["mb_s"]), "≥ 3× Kafka",
     lambda ours, theirs: theirs is None or ours["mb_s"] >= 3 * theirs["mb_s"]),
    ("cleaning", "memory for compaction", "MB", lambda data: float(data["memory_mb"]), "≤ 64 MiB (67.1 MB)",
     lambda ours, _: ours["memory_mb"] <= 64 * MIB),
    ("cleaning", "p99 of produce at 10 MB/s without compaction", "ms", lambda data: data["alone"]["p99"] / 1000, "",
     lambda *_: True),
    ("cleaning", "with compaction", "ms", lambda data: data["meanwhile"]["p99"] / 1000, "", lambda *_: True),
    ("cleaning", "relative to without", "times", ratio, "≤ 1.5", lambda ours, _: ratio(ours) <= 1.5),
    ("commits", "coordinator moved → all offsets loaded, longest", "s",
     lambda data: max(data["moved_s"]), "≤ 0.5", lambda ours, _: max(ours["moved_s"]) <= 0.5),
    ("commits", "all brokers restarted: leader elected → all offsets loaded", "s",
     lambda data: float(data["restarted_s"]), "≤ 0.5", lambda ours, _: ours["restarted_s"] <= 0.5),
]


def rows(result: Result) -> Iterator[str]:
    for part, label, unit, figure, aim, reached in ROWS:
        ours, theirs = (result[part].get(side) for side in (MOLDAU, KAFKA))
        cells = [number(figure(data)) if data else "–" for data in (ours, theirs)]
        missed = ", **missed**" if ours and not reached(ours, theirs) else ""
        yield f"| {label} | {unit} | {aim}{missed} | {' | '.join(cells)} |"


def table(result: Result) -> str:
    return "\n".join([f"| What | Unit | Aim | {MOLDAU} | {KAFKA} |", "|---|---|---|---|---|", *rows(result)])


def workloads(result: Result) -> Iterator[str]:
    """Describes the work that each side did."""
    for side, data in result["cleaning"].items():
        yield (f"- {side}: {data['gb']:.2f} GB with {data['keys'] / 1e6:g} M keys, each twice, "
               f"in {data['seconds']:.0f} s (passes: {data['passes']}); {data['kept_gb']:.2f} GB were left."
               f"{'' if data['finished'] else ' It was not done then: its MB/s are fewer than the table says.'}")
    for side, data in result["commits"].items():
        yield (f"- {side}: {data['positions'] / 1e6:.1f} M offsets committed in {data['commit_s']:.0f} s, of which "
               f"{data['log_mb']:.0f} MB were left to read.")


def section(result: Result) -> str:
    """The section of docs/benchmarks.md."""
    versions = " and ".join(f"{side} {version}" for side, version in result["versions"].items())
    machine = result["machine"]
    quick = ["- Shortened (--quick): a look, not a measurement."] if result["quick"] else []
    return "\n".join([
        COMPACTION, "",
        f"{versions}: three combined nodes on one machine, one system after the other. Both have their defaults, "
        "except that they check for logs to compact every second. Raw results: "
        "[bench/results/compaction.json](../bench/results/compaction.json).", "",
        f"{machine_line(machine)}. The nodes and their clients share the cores.", *quick,
        "- The compacted log has one replica, so that only one broker compacts, as on its own machine. Meanwhile "
        "a producer writes to 12 partitions of three replicas. MB/s is the log's size divided by the duration of "
        "all passes.",
        "- Memory is the broker's peak while it compacts and serves produces, minus its peak while it only serves "
        "produces.",
        "- A thousand groups repeatedly commit ten offsets each, all to one partition of `__consumer_offsets`. "
        "However many commits there are, compaction leaves a coordinator only each group's latest offsets and the "
        "active segment to read: 100 MiB at most.",
        *workloads(result), *[f"- {note}" for note in result["notes"]],
        "", "    ./dev bench compaction", "", table(result),
        *(f"\nNot measured: {label}: {reason}" for label, reason in result["failed"].items())]) + "\n"
