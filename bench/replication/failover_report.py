"""Formats the results of bench/replication/failover.py as a table, and as a section of docs/lab.md."""

import re
import statistics
from collections.abc import Iterator
from typing import Any

from bench.common.report import KAFKA, MOLDAU, machine_line

HEADING = "## Beside Apache Kafka"
SECTION = re.compile(rf"^{HEADING}\n.*?(?=^## |\Z)", re.MULTILINE | re.DOTALL)
NOT_SEEN = "not seen"


def seconds(runs: list[dict[str, Any]], key: str) -> str:
    """The median, and the lowest and highest if they differ from it."""
    values = [run[key] for run in runs]
    if not values:
        return "–"
    if min(values) < 0:
        return "never"
    low, middle, high = (f"{value:.1f} s" if value >= 10 else f"{value:.2f} s"
                         for value in (min(values), statistics.median(values), max(values)))
    return middle if low == high else f"{middle} ({low.removesuffix(' s')}–{high.removesuffix(' s')})"


def recovery(runs: list[dict[str, Any]]) -> str:
    """The lab reports 0 if the metadata listed full ISRs when the fault ended, which is no measured recovery."""
    seen = [run for run in runs if run["recovered_s"] != 0]
    if len(seen) == len(runs):
        return seconds(runs, "recovered_s")
    return f"{seconds(seen, 'recovered_s')}; {NOT_SEEN} in {len(runs) - len(seen)} of {len(runs)}" if seen else NOT_SEEN


def lost(runs: list[dict[str, Any]]) -> str:
    """The maximum over the runs."""
    if not runs:
        return "–"
    worst = max(run["lost"] for run in runs)
    if worst <= 0 and min(run["lost"] for run in runs) < 0:
        return "not known"
    return f"**{worst:,}**" if worst else "0"


def table(result: dict[str, Any]) -> Iterator[str]:
    yield (f"| | longest outage, {MOLDAU} | {KAFKA} | in sync again after, {MOLDAU} | {KAFKA} | "
           f"lost, {MOLDAU} | {KAFKA} |")
    yield "|---" * 7 + "|"
    for scenario, sides in result["runs"].items():
        both = [sides.get(side, []) for side in (MOLDAU, KAFKA)]
        cells = [*(seconds(runs, "outage_s") for runs in both), *(recovery(runs) for runs in both),
                 *(lost(runs) for runs in both)]
        yield f"| `{scenario}` | {' | '.join(cells)} |"


def section(result: dict[str, Any]) -> str:
    versions = " and ".join(f"{side} {version}" for side, version in result["versions"].items())
    rounds = max((len(runs) for sides in result["runs"].values() for runs in sides.values()), default=0)
    each = "of one run" if rounds == 1 else f"the median of {rounds} runs, with the lowest and highest"
    return "\n".join([
        HEADING, "",
        f"{versions}, three nodes on one machine, with the defaults of each, the same scenarios and the same clients "
        f"(`./dev bench failover`). Times are {each}. The outage is that of the partition that stalled longest. The "
        "lost columns count acknowledged records, in the worst run. Kafka's JVM has just started, so the table "
        "compares timeouts and lost records, not speed: for that, see the [benchmarks](benchmarks.md).",
        "", *table(result), "",
        f'The time until all replicas are in sync again counts from the end of the fault. It is "{NOT_SEEN}" if the '
        "metadata listed full ISRs at that moment. Then either no replica was out of sync, or the cluster had not yet "
        "reported it, so an outage is still possible.", "",
        f"{machine_line(result['machine'])}.", *(f"- {note}" for note in result["notes"]), "",
        "A power loss destroys unsynced data, and Apache Kafka acknowledges before it syncs unless "
        "`flush.messages=1` is set. Raw results: [bench/results/failover.json](../bench/results/failover.json).", ""])


def with_section(text: str, new: str) -> str:
    """Replaces the page's section with the new one, or appends that if there is none."""
    if SECTION.search(text):
        return SECTION.sub(lambda _: f"{new}\n", text).rstrip("\n") + "\n"
    return f"{text.rstrip()}\n\n{new}"
