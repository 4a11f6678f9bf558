"""Formats the results of bench/storage/partitions.py as a table, and as a section of docs/benchmarks.md."""

import statistics
from typing import Any, NamedTuple

from bench.common.report import KAFKA, MANY_PARTITIONS, MOLDAU, machine_line, spread

Result = dict[str, Any]
Figures = dict[str, float]

PARTS = ("latency", "throughput", "restart")
SYNCED, CACHED = f"{MOLDAU} synced", f"{MOLDAU} cached"
KAFKA_CACHED, KAFKA_SYNCED = f"{KAFKA} cached", f"{KAFKA} synced"
# The column heading of each side. Those without an option are the defaults.
SIDES = {SYNCED: MOLDAU, CACHED: f"{MOLDAU}, `write.caching=true`", KAFKA_CACHED: KAFKA,
         KAFKA_SYNCED: f"{KAFKA}, `flush.messages=1`"}
MIN_ACKNOWLEDGED = 0.99  # share of the records; below it, p99 is unknown


class Row(NamedTuple):
    """The targets apply to Moldau with its defaults."""

    figure: str
    label: str
    unit: str
    aim: float | None = None
    more: bool = False  # higher is better
    divisor: str = ""  # the figure is divided by this one
    baseline: str = ""  # the side that the divisor is from, if it is another


ROWS = (
    Row("12_linger5_p50_ms", "produce latency at 5 MB/s, linger 5 ms, 12 partitions, p50", "ms", aim=8),
    Row("12_linger5_p99_ms", "the same, p99", "ms", aim=20),
    Row("1000_linger5_p50_ms", "with 1,000 partitions, p50", "ms"),
    Row("1000_linger5_p99_ms", "the same, p99", "ms"),
    Row("1000_linger5_p99_ms", "that p99 relative to 12 partitions", "times", aim=1.5, divisor="12_linger5_p99_ms"),
    Row("10000_linger5_p50_ms", "with 10,000 partitions, p50", "ms"),
    Row("10000_linger5_p99_ms", "the same, p99", "ms"),
    Row("10000_linger5_p99_ms", "that p99 relative to 12 partitions", "times", aim=3, divisor="12_linger5_p99_ms"),
    Row("1000_native_p50_ms", "with Moldau's own client, 1,000 partitions, p50", "ms"),
    Row("1000_native_p99_ms", "the same, p99", "ms"),
    Row("10000_native_p50_ms", "with Moldau's own client, 10,000 partitions, p50", "ms"),
    Row("10000_native_p99_ms", "the same, p99", "ms"),
    Row("12_linger0_p50_ms", "without linger, 12 partitions, p50", "ms", aim=3),
    Row("12_linger0_p99_ms", "the same, p99", "ms", aim=15),
    Row("12_linger5_cpu_s", "CPU of the three brokers for a second of 5 MB/s, linger 5 ms, 12 partitions", "s"),
    Row("1000_linger5_cpu_s", "with 1,000 partitions", "s"),
    Row("1000_linger5_cpu_s", f"relative to {KAFKA}'s", "times", aim=1 / 8, divisor="1000_linger5_cpu_s",
        baseline=KAFKA_CACHED),
    Row("10000_linger5_cpu_s", "with 10,000 partitions", "s"),
    Row("1000_linger5_client_cpu_s", "CPU of the client meanwhile, 1,000 partitions", "s"),
    Row("12_closed_mb_s", "throughput, one producer, 12 partitions", "MB/s"),
    Row("12_closed_mb_s", "relative to `write.caching=true`", "times", aim=0.9, more=True,
        divisor="12_closed_mb_s", baseline=CACHED),
    Row("1000_closed_mb_s", "with 1,000 partitions", "MB/s"),
    Row("1000_closed_mb_s", "relative to `write.caching=true`", "times", aim=0.8, more=True,
        divisor="1000_closed_mb_s", baseline=CACHED),
    Row("10000_back_s", "a broker killed (-9) at 5 MB/s, 10,000 partitions: started again → in service", "s", aim=5),
)


def rounds(result: Result, side: str) -> list[Figures]:
    """The measurements of each round, merged over all parts."""
    parts = [result[part].get(side, []) for part in PARTS]
    return [{figure: value for part in parts for found in part[number:number + 1] for figure, value in found.items()}
            for number in range(max(map(len, parts)))]


def values(result: Result, row: Row, side: str) -> list[float]:
    """Each ratio is computed within a round."""
    if row.baseline and side != SYNCED:
        return []
    return [own[row.figure] / (other[row.divisor] if row.divisor else 1)
            for own, other in zip(rounds(result, side), rounds(result, row.baseline or side), strict=False)
            if row.figure in own and (not row.divisor or row.divisor in other)]


def aim(row: Row, found: list[float]) -> str:
    """The target, marked if the median misses it."""
    if row.aim is None:
        return ""
    median = statistics.median(found) if found else row.aim
    missed = median < row.aim if row.more else median > row.aim
    return f"{'≥' if row.more else '≤'} {row.aim:g}{', **missed**' if missed else ''}"


def cell(result: Result, row: Row, side: str) -> str:
    found = values(result, row, side)
    if not found:
        return "" if row.baseline else "–"
    partitions, load, *_ = row.figure.split("_")
    known = all(entry.get(f"{partitions}_{load}_acknowledged_share", 1) >= MIN_ACKNOWLEDGED
                for entry in rounds(result, side))
    return f"{'' if known else '> '}{spread(found)}"


def line(result: Result, row: Row) -> str:
    cells = [row.label, row.unit, aim(row, values(result, row, SYNCED)), *(cell(result, row, side) for side in SIDES)]
    return f"| {' | '.join(cells)} |"


def table(result: Result) -> str:
    measured = [row for row in ROWS if any(values(result, row, side) for side in SIDES)]
    return "\n".join([f"| What | Unit | Aim | {' | '.join(SIDES.values())} |", f"|---|---|---|{'---|' * len(SIDES)}",
                      *(line(result, row) for row in measured)])


def section(result: Result) -> str:
    """The section of docs/benchmarks.md."""
    machine = result["machine"]
    count = max((len(found) for part in PARTS for found in result[part].values()), default=0)
    return "\n".join([
        MANY_PARTITIONS, "",
        "The cost of an acknowledged record when a load is spread over few partitions, and over thousands. "
        + " and ".join(f"{side} {version}" for side, version in result["versions"].items()) + ": three combined nodes "
        "on one machine, three replicas of each partition, `min.insync.replicas=2`, acks=all; the same client "
        "(`moldau_load`, on librdkafka unless a row says otherwise) for both. "
        "By default Moldau's acknowledgements mean on disk, Apache Kafka's in "
        "memory; `write.caching=true` and `flush.messages=1` reverse that. Raw results: "
        "[bench/results/partitions.json](../bench/results/partitions.json).", "",
        f"{machine_line(machine)}. The three nodes and the client share the cores and the disk.",
        f"- Rounds: {count}.{' Shortened (--quick): a look, not a measurement.' if result['quick'] else ''}",
        "- One producer sends 1 KiB records, each to a random partition of one topic "
        "(`sticky.partitioning.linger.ms=0`). The same load runs as a warm-up for 6 s, or for 30 s with 10,000 "
        "partitions.",
        "- A cell that begins with > excludes the records, more than 1 %, that were still unacknowledged a minute "
        "after the last was due.",
        "- CPU time covers the whole load, including any backlog served after its end, divided by the load's "
        "duration.",
        "- The killed broker is restarted once others lead its partitions. It is in service when all three "
        "brokers say so.",
        "- Kafka's missing cells take minutes each to measure; `--all-of-kafka` includes them.",
        "- At 4,900 records a second (5 MB/s), librdkafka sends a request for nearly every record of 1,000 "
        "partitions. Kafka handles a connection's requests one at a time, and with acks=all each waits for the "
        "followers.",
        *(f"- {note}" for note in result["notes"]),
        *(f"- Not measured: {label}: {reason}" for label, reason in result["failed"].items()),
        "", "    ./dev bench partitions", "", table(result)]) + "\n"
