"""Formats the results of bench/clients/client.py as a table, and as a section of docs/benchmarks.md."""

import statistics
from collections.abc import Iterator
from typing import Any

from bench.common.report import CLIENT, machine_line, number, spread

Result = dict[str, Any]

CLIENTS = ("native", "librdkafka")


# The targets of Moldau's client: as a ratio to librdkafka, and as absolute values.
RATIOS = {**{f"{prefix}{mode}_client_s_gb": 4 for prefix in ("", "small_") for mode in ("produce", "consume")},
          "p50_ms": 1, "p99_ms": 1}
FIGURES = {"consume_mb_s": 2000}
MIN_SHARE = 0.8  # of the bare pipeline


def rows() -> Iterator[tuple[str, str, str, bool]]:
    """Yields (key, label, unit, whether higher is better)."""
    for load, label in (("produce", "1 KiB records"), ("consume", "1 KiB records"), ("small_produce", "100 B records"),
                        ("small_consume", "100 B records"), ("cached_produce", "1 KiB records, `write.caching=true`")):
        mode = load.rpartition("_")[2]
        yield f"{load}_mb_s", f"{mode}, {label}", "MB/s", True
        yield f"{load}_client_s_gb", f"client's CPU for one GB {mode}d", "s", False
        yield f"{load}_node_s_gb", f"node's CPU for one GB {mode}d", "s", False
    for name in ("p50", "p99"):
        yield f"{name}_ms", f"produce latency at 10 MB/s, no linger, {name}", "ms", False


def table(result: Result) -> str:
    """Each ratio is computed within a round."""
    lines = ["| What | Unit | Aim | Moldau's own | librdkafka | Ratio |", "|---|---|---|---|---|---|"]
    for figure, label, unit, higher_is_better in rows():
        cells = []
        for client in CLIENTS:
            found = [entry[client][figure] for entry in result["rounds"] if figure in entry.get(client, {})]
            cells.append(spread(found) if found else "–")
        both = [(entry["native"][figure], entry["librdkafka"][figure]) for entry in result["rounds"]
                if all(figure in entry.get(client, {}) for client in CLIENTS)]
        ratios = [own / other if higher_is_better else other / own for own, other in both]
        aim = aim_of(figure, [own for own, _ in both], ratios)
        ratio = spread(ratios) + "×" if both else ""
        lines.append(f"| {label} | {unit}, {'more' if higher_is_better else 'less'} is better | {aim} | "
                     f"{' | '.join(cells)} | {ratio} |")
    return "\n".join([*lines, *(share_row(*entry) for entry in result["replicated"].items())])


def share_row(durability: str, rounds: list[dict[str, float]]) -> str:
    shares = [entry["produce_mb_s"] / entry["pipeline_mb_s"] for entry in rounds]
    share = statistics.median(shares)
    return (f"| produce to three replicas, {durability}: share of the bare pipeline, which copies "
            f"{spread([entry['pipeline_mb_s'] for entry in rounds])} MB/s | | "
            f"≥ {MIN_SHARE:.0%}{missed(share < MIN_SHARE)} | "
            f"{share:.0%} ({min(shares):.0%}–{max(shares):.0%}) | | |")


def missed(is_missed: bool) -> str:
    return ", **missed**" if is_missed else ""


def aim_of(figure: str, own: list[float], ratios: list[float]) -> str:
    """The target, marked if the median misses it."""
    if figure in RATIOS:
        return f"≥ {RATIOS[figure]}×{missed(bool(ratios) and statistics.median(ratios) < RATIOS[figure])}"
    if figure in FIGURES:
        return f"≥ {number(FIGURES[figure])}{missed(bool(own) and statistics.median(own) < FIGURES[figure])}"
    return ""


def section(result: Result) -> str:
    """The section of docs/benchmarks.md."""
    machine = result["machine"]
    return "\n".join([
        CLIENT, "",
        "[Moldau's own client](client.md), over gRPC, and librdkafka alternate against one node of Moldau "
        f"{result['version']}, with the same load generator (`moldau_load`). A ratio above 1 means that Moldau's "
        "client is ahead. Raw results: [bench/results/client.json](../bench/results/client.json).", "",
        f"{machine_line(machine)}. Client and node share the cores.",
        f"- Rounds: {len(result['rounds'])}."
        f"{' Shortened (--quick): a look, not a measurement.' if result['quick'] else ''}",
        "- One producer or consumer, three partitions, acks=all (on disk), and a linger of 5 ms unless stated "
        "otherwise. Each client reads the records that it sent.",
        "- The bare pipeline is described under [Replication](#replication).",
        *(f"- {note}" for note in result["notes"]),
        *(f"- Not measured: {label}: {reason}" for label, reason in result["failed"].items()),
        "", "    ./dev bench client", "", table(result)]) + "\n"
