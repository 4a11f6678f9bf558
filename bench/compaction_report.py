"""Formats the results of bench/compaction.py as a table, and as a section of docs/benchmarks.md."""

from collections.abc import Callable, Iterator
from typing import Any

from report import COMPACTION, KAFKA, MOLDAU, number

Figures = dict[str, Any]  # of one side
Result = dict[str, Any]
MIB = (1 << 20) / 1e6


def ratio(data: Figures) -> float:
    return float(data["meanwhile"]["p99"] / data["alone"]["p99"])


# (part, label, unit, measurement, target, whether the target is met)
Row = tuple[str, str, str, Callable[[Figures], float], str, Callable[[Figures, Figures | None], bool]]
ROWS: list[Row] = [
    ("cleaning", "a log is compacted at", "MB/s", lambda data: float(data["mb_s"]), "≥ 3× Kafka",
     lambda ours, theirs: theirs is None or ours["mb_s"] >= 3 * theirs["mb_s"]),
    ("cleaning", "memory that this takes", "MB", lambda data: float(data["memory_mb"]), "≤ 64 MiB (67.1 MB)",
     lambda ours, _: ours["memory_mb"] <= 64 * MIB),
    ("cleaning", "p99 of produce at 10 MB/s without it", "ms", lambda data: data["alone"]["p99"] / 1000, "",
     lambda *_: True),
    ("cleaning", "the same meanwhile", "ms", lambda data: data["meanwhile"]["p99"] / 1000, "", lambda *_: True),
    ("cleaning", "the one to the other", "times", ratio, "≤ 1.5", lambda ours, _: ratio(ours) <= 1.5),
    ("commits", "another broker is made coordinator → it knows all positions, longest", "s",
     lambda data: max(data["moved_s"]), "≤ 0.5", lambda ours, _: max(ours["moved_s"]) <= 0.5),
    ("commits", "all brokers restarted: the partition has a leader → that knows all positions", "s",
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
        yield (f"- {side}: {data['positions'] / 1e6:.1f} M positions committed in {data['commit_s']:.0f} s, of which "
               f"{data['log_mb']:.0f} MB were left to read.")


def section(result: Result) -> str:
    """The section of docs/benchmarks.md."""
    versions = " and ".join(f"{side} {version}" for side, version in result["versions"].items())
    machine = result["machine"]
    quick = ["- Shortened (--quick): a look, not a measurement."] if result["quick"] else []
    return "\n".join([
        COMPACTION, "",
        f"{versions}: three combined nodes on one machine, one side after the other, each with its defaults, but that "
        "they look for logs to compact every second. Raw figures: "
        "[bench/results/compaction.json](../bench/results/compaction.json).", "",
        f"- Machine: {machine['cores']} cores ({machine['cpu']}), {machine['memory_gb']} GB, "
        f"Linux {machine['kernel']}. The nodes and their clients share the cores.", *quick,
        "- The log that is compacted has one replica, so that one broker is at it, as on a machine of its own. The "
        "producer writes to 12 partitions of three replicas meanwhile. MB/s are the log's bytes by the time that all "
        "passes take.",
        "- Memory is what the broker holds at most while it compacts and takes produces, beyond the most that it held "
        "when it only took these.",
        "- A thousand groups commit ten positions each, again and again, all in one partition of "
        "`__consumer_offsets`, for as long as told below. However many commits there are, a hundred million too, "
        "compaction leaves a coordinator the last of each group and the active segment to read: 100 MiB at most.",
        *workloads(result), *[f"- {note}" for note in result["notes"]],
        "", "    ./dev bench compaction", "", table(result),
        *(f"\nNot measured: {label}: {reason}" for label, reason in result["failed"].items())]) + "\n"
