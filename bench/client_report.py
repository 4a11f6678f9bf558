"""Turns the figures of bench/client.py into a table, and into its part of docs/benchmarks.md."""

import statistics
from collections.abc import Iterator
from typing import Any

from report import CLIENT, machine_line, number, spread

Result = dict[str, Any]

CLIENTS = ("native", "librdkafka")


# How many times better than librdkafka Moldau's own client is to be; and what it is to reach.
RATIOS = {**{f"{prefix}{mode}_client_s_gb": 4 for prefix in ("", "small_") for mode in ("produce", "consume")},
          "p50_ms": 1, "p99_ms": 1}
FIGURES = {"consume_mb_s": 2000}
LEAST_SHARE = 0.8  # of the bare pipeline


def rows() -> Iterator[tuple[str, str, str, bool]]:
    """The figure, what it is, its unit, whether more is better."""
    for load, what in (("produce", "1 KiB records"), ("consume", "1 KiB records"), ("small_produce", "100 B records"),
                       ("small_consume", "100 B records"), ("cached_produce", "1 KiB records, `write.caching=true`")):
        mode = load.rpartition("_")[2]
        yield f"{load}_mb_s", f"{mode}, {what}", "MB/s", True
        yield f"{load}_client_s_gb", f"client's CPU for one GB {mode}d", "s", False
        yield f"{load}_node_s_gb", f"node's CPU for one GB {mode}d", "s", False
    for name in ("p50", "p99"):
        yield f"{name}_ms", f"produce latency at 10 MB/s, no linger, {name}", "ms", False


def table(result: Result) -> str:
    """A ratio is taken within a round."""
    lines = ["| What | Unit | Aim | Moldau's own | librdkafka | Ratio |", "|---|---|---|---|---|---|"]
    for figure, what, unit, more in rows():
        cells = []
        for client in CLIENTS:
            found = [one[client][figure] for one in result["rounds"] if figure in one.get(client, {})]
            cells.append(spread(found) if found else "–")
        both = [(one["native"][figure], one["librdkafka"][figure]) for one in result["rounds"]
                if all(figure in one.get(client, {}) for client in CLIENTS)]
        ratios = [own / other if more else other / own for own, other in both]
        aim = aim_of(figure, [own for own, _ in both], ratios)
        ratio = spread(ratios) + "×" if both else ""
        lines.append(f"| {what} | {unit}, {'more' if more else 'less'} is better | {aim} | "
                     f"{' | '.join(cells)} | {ratio} |")
    return "\n".join([*lines, *(share_row(*one) for one in result["replicated"].items())])


def share_row(durability: str, rounds: list[dict[str, float]]) -> str:
    shares = [one["produce_mb_s"] / one["pipeline_mb_s"] for one in rounds]
    share = statistics.median(shares)
    return (f"| produce to three replicas, {durability}: share of the bare pipeline, which copies "
            f"{spread([one['pipeline_mb_s'] for one in rounds])} MB/s | | "
            f"≥ {LEAST_SHARE:.0%}{missed(share < LEAST_SHARE)} | "
            f"{share:.0%} ({min(shares):.0%}–{max(shares):.0%}) | | |")


def missed(so: bool) -> str:
    return ", **missed**" if so else ""


def aim_of(figure: str, own: list[float], ratios: list[float]) -> str:
    """With whether the median reaches it."""
    if figure in RATIOS:
        return f"≥ {RATIOS[figure]}×{missed(bool(ratios) and statistics.median(ratios) < RATIOS[figure])}"
    if figure in FIGURES:
        return f"≥ {number(FIGURES[figure])}{missed(bool(own) and statistics.median(own) < FIGURES[figure])}"
    return ""


def section(result: Result) -> str:
    """The part of docs/benchmarks.md."""
    machine = result["machine"]
    return "\n".join([
        CLIENT, "",
        f"[Moldau's own client](client.md), over gRPC, beside librdkafka: both against one node of Moldau "
        f"{result['version']}, in turns, with the same load generator (`moldau_load`). A cell is the median, with the "
        "lowest and highest of the rounds in brackets; a ratio is taken within a round and says how many times better "
        "Moldau's own client is. Raw figures: [bench/results/client.json](../bench/results/client.json).", "",
        f"{machine_line(machine)}, "
        f"Linux {machine['kernel']}. Client and node share the cores.",
        f"- Rounds: {len(result['rounds'])}."
        f"{' Shortened (--quick): a look, not a measurement.' if result['quick'] else ''}",
        "- One producer or consumer, three partitions, acks=all, which means on disk; a linger of 5 ms where nothing "
        "else is said. Each client reads what it has sent.",
        "- The bare pipeline (`moldau_pipeline`) is a sender, a leader and two followers on plain sockets, each with "
        "its file; with fdatasync where Moldau syncs.",
        "- Latency is measured open loop: from when a record was due, not from when it was sent.",
        *(f"- {note}" for note in result["notes"]),
        *(f"- Not measured: {what}: {why}" for what, why in result["failed"].items()),
        "", "    ./dev bench client", "", table(result)]) + "\n"
