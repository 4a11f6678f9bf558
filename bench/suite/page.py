"""Formats a run's results as docs/benchmarks.md."""

import collections
import statistics
import textwrap
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from bench.common.report import KAFKA, MOLDAU, machine_line, number
from bench.suite import rules, tables
from bench.suite.samples import Result

RAW_RESULTS = "bench/results/benchmarks.json"
PICTURE = "pictures/latency.svg"


class Part(NamedTuple):
    heading: str
    method: str
    rows: Callable[[Result], Iterable[tables.Comparison]] = lambda _: ()
    table: Callable[[Result], str] | None = None  # by default, the table shows the rows


PARTS = {
    "events": Part(
        "Small keyed events",
        "One producer sends 1 KiB records with random keys and a linger of 5 ms, in steps of rising rates. Ack latency "
        "lasts from when a record was due until it is acknowledged. A system does not keep up if records are left "
        f"unacknowledged, or its median exceeds {rules.MAX_P50_MS} ms (with the Java producer: and still grows, or "
        f"exceeds {rules.MAX_STEADY_P50_MS} ms). The highest step is given in records a second. It counts even if a "
        "lower step had a higher p99, and is 0 if no step qualified. The picture shows the steps at which a system "
        "kept up in most rounds, with the figures of those rounds.",
        tables.event_rows),
    "durability": Part(
        "Like with like",
        "The Java producer sends the same events. Not synced is Kafka's default, and `write.caching=true` in Moldau. "
        "Synced is Moldau's default, and `flush.messages=1` in Kafka. End-to-end latency lasts from when a record was "
        "due until a Java consumer has it. The highest step is measured without a consumer. With each system's "
        "default it therefore repeats the measurement above, later in the run, and a difference between the two shows "
        "how much that figure varies.",
        tables.durability_rows),
    "partitions": Part(
        "Thousands of partitions",
        "The Java producer sends half the rate of each system's own highest step, to topics of at most 1,000 "
        "partitions. Each large count has a new cluster, which runs alone: these rounds are not in turns. With 10,000 "
        "partitions the producer itself needs much CPU (`client_cores` in the raw results).",
        tables.partition_rows, tables.partition_table),
    "small": Part(
        "One small batch",
        "librdkafka sends 1,000 batches of one record a second, without linger. The bare pipeline is a reference "
        "without a broker's logic: a leader and two followers with one thread each, plain sockets, and the same writes "
        "and syncs. Its latency counts from the send. CPU and context switches are the sum of three nodes.",
        table=tables.small_batch_table),
    "large": Part(
        "Large batches",
        "One producer sends 1 KiB records without keys as fast as they are acknowledged. The bare pipeline copies "
        "chunks of 1 MiB to three files, and syncs them in the synced rows. It is a simple reference, which a broker "
        "can outrun.",
        tables.large_rows, tables.large_batch_table),
    "transactions": Part(
        "Transactions",
        "Ten Java producers commit transactions of one record as fast as they can.",
        tables.transaction_rows),
    "failover": Part(
        "Failover, start-up and memory",
        "Faults hit an idle broker that is not the active controller, and end when both survivors report new leaders. "
        "Defaults decide these times: `broker.session.timeout.ms` is 3 s in Moldau and 9 s in Kafka, and Moldau also "
        "fences a broker whose process is gone at once. A killed broker returns cold, and is a survivor in the next "
        "round. A new cluster is cold too, which is what its two rows measure. A slow restart is measured only once. "
        "[The lab](lab.md#beside-apache-kafka) has the outages that clients see.\n\n"
        "Memory is the sum of the three nodes' peak resident sizes, without the page cache. The peak is reset before "
        "each step, so a step's peak can be lower than that of the start. Most of Kafka's memory is its preset heap.",
        tables.failover_rows),
}


def wrap(text: str) -> str:
    return textwrap.fill(text, 120, subsequent_indent="  " if text.startswith("- ") else "", break_on_hyphens=False,
                         break_long_words=False)


def warm_up_text(result: Result) -> Iterator[str]:
    for system in result["versions"]:
        seconds, is_warm = collections.defaultdict[str, float](float), {}
        for warm_up in result["warm_ups"]:
            if warm_up["system"] == system:
                seconds[warm_up["load"]] += warm_up["seconds"]
                is_warm[warm_up["load"]] = warm_up["warm"]
        if seconds:
            unsettled = ", ".join(load for load, warm in is_warm.items() if not warm)
            yield (f"{system} {min(seconds.values()):.0f}–{max(seconds.values()):.0f} s"
                   + (f" (not warm when the time was up: {unsettled})" if unsettled else ""))


def idle_text(result: Result) -> Iterator[str]:
    for idle, measured in ((MOLDAU, KAFKA), (KAFKA, MOLDAU)):
        cores = [sample["idle_cores"] for sample in result["samples"]
                 if sample["system"] == measured and "idle_cores" in sample]
        if cores:
            yield f"{idle} {number(100 * statistics.median(cores))} %"


def setup(result: Result) -> list[str]:
    steal = [section["steal_percent"] for section in result["sections"].values()] or [0]
    versions = " and ".join(f"{system} {version}" for system, version in result["versions"].items())
    lines = [
        f"{machine_line(result['machine'])}. Brokers and clients share the cores and the disk. The host stole "
        f"{min(steal):.0f}–{max(steal):.0f} % of the CPU time, by section.",
        f"- {versions}: three combined nodes, 12 partitions, three replicas, `min.insync.replicas=2`, acks=all. "
        f"**Moldau syncs before it acknowledges; Kafka, by its default, does not.** Each Kafka node has the JVM flags "
        f"of its start script, with a heap of {result['heap']}B. Events, large batches and transactions go to "
        "one topic, whose full segments of 256 MiB retention deletes.",
        "- Each kind of load first runs until the system is warm: it keeps up, does not saturate the machine, and its "
        "CPU use has stopped falling. For transactions, only the CPU time of each counts. This took "
        f"{'; '.join(warm_up_text(result))}. Figures of a Kafka that was not warm are only in the raw results.",
        f"- Cells are the median (min–max) of {result['rounds']} round{'s' if result['rounds'] > 1 else ''} of "
        f"{result['step_seconds']:g} s, in turns. Ratios are computed within a round, and shown only if every round "
        f"has two figures above 0. A system is better if it leads in every round, and by {rules.MARGIN - 1:.0%} in "
        "the median.",
        f"- Kafka is short of CPU if brokers and clients together use over {rules.MAX_BUSY_SHARE:.0%} of the cores. "
        "Such a row has a ratio and a verdict only if both systems sustain the same rate, or if Kafka is better."]
    if idle := ", ".join(idle_text(result)):
        lines.append(f"- The cluster that waits for its turn stays up, and uses this much of one core: {idle}.")
    return lines


def decided_text(result: Result) -> str:
    rows = [row for each in PARTS.values() for row in each.rows(result)]
    sentences = [f"**{label}:** {' · '.join(titles)}."
                 for verdict, label in ((KAFKA, "Kafka is better in"), (rules.UNDECIDED, "Undecided"))
                 if (titles := [row.title for row in rows if row.verdict() == verdict])]
    if sentences:
        return " ".join(sentences)
    return "Moldau is better in every row that has a verdict." if any(row.verdict() == MOLDAU for row in rows) else ""


def withheld_text(result: Result, reason: str) -> str:
    headings = [each.heading for each in PARTS.values() if any(row.verdict() == reason for row in each.rows(result))]
    return f"**No verdict where {reason},** in rows of: {' · '.join(headings)}." if headings else ""


def part(result: Result, name: str, picture: bool = False) -> str:
    heading, method, rows, table = PARTS[name]
    failures = [wrap(f"**Failed:** {failure['reason'].splitlines()[0]}")
                for failure in result["failed"] if failure["section"] == name]
    image = [f"![p50 and p99 latency against offered load, for both systems and both clients]({PICTURE})"]
    return "\n\n".join([f"## {heading}", *map(wrap, method.split("\n\n")), *(image if picture else []),
                        table(result) if table else tables.comparison_table(rows(result)), *failures])


def terminal_report(result: Result) -> str:
    return "\n\n".join([*(part(result, name) for name in PARTS if name in result["sections"]),
                        "\n".join(map(wrap, setup(result)))])


def page(result: Result) -> str:
    trial = "**A trial of the harness (`--quick`), not a measurement: Kafka is not warm.**" if result["quick"] else ""
    minutes = sum(section["seconds"] for section in result["sections"].values()) / 60
    intro = (f"`./dev bench` wrote this page and its [raw results](../{RAW_RESULTS}) in one run of {minutes:.0f} "
             "minutes. [Performance](performance.md) explains the bottlenecks, and lists the other benchmarks.")
    blocks = ["# Benchmarks", trial, wrap(intro), "\n".join(map(wrap, setup(result))), wrap(decided_text(result)),
              *(wrap(withheld_text(result, reason)) for reason in (tables.COLD, tables.STARVED)),
              *(part(result, name, picture=name == "events") for name in PARTS if name in result["sections"])]
    return "\n\n".join(filter(None, blocks)) + "\n"
