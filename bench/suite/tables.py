"""Formats each section's results as a Markdown table."""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from bench.common.report import KAFKA, MOLDAU, markdown_table
from bench.suite import rules
from bench.suite.cluster import PARTITIONS
from bench.suite.samples import (
    BARE,
    CLIENTS,
    DURABILITIES,
    END_TO_END_RATE,
    MANY_PARTITIONS,
    TABLE_RATES,
    Result,
    Series,
    cell,
    has_median,
    paired,
    ratio_cell,
    select,
    series,
)


class Comparison(NamedTuple):
    title: str
    ours: Series
    theirs: Series
    more_is_better: bool

    def winner(self) -> str:
        """Empty unless both were measured, and one has a figure."""
        if not self.ours or not self.theirs:
            return ""
        if has_median(self.ours) != has_median(self.theirs):
            return MOLDAU if has_median(self.ours) else KAFKA
        pairs = paired(self.ours, self.theirs)
        if not has_median(self.ours) or not pairs:
            return ""
        return rules.winner([a for a, _ in pairs], [b for _, b in pairs], self.more_is_better)

    def cells(self) -> list[str]:
        verdict = {MOLDAU: MOLDAU, KAFKA: "**Kafka**", rules.UNDECIDED: "**undecided**", "": "–"}[self.winner()]
        return [self.title, cell(self.ours), cell(self.theirs), ratio_cell(self.ours, self.theirs), verdict]


def compare(result: Result, title: str, load: str, figure: str, more_is_better: bool = False,
            **labels: object) -> Comparison:
    ours, theirs = (series(result, system, load, figure, **labels) for system in (MOLDAU, KAFKA))
    return Comparison(title, ours, theirs, more_is_better)


def event_rows(result: Result) -> Iterator[Comparison]:
    for client, name in CLIENTS.items():
        yield compare(result, f"{name}: most records/s at p99 ≤ {rules.MAX_P99_MS} ms", f"{client} limit",
                      "highest_rate", True)
        for rate in TABLE_RATES:
            yield compare(result, f"{name}, {rate:,}/s: p99, ms", client, "p99_ms", rate=rate)
            yield compare(result, f"{name}, {rate:,}/s: brokers' CPU, cores", client, "cores", rate=rate)


def durability_rows(result: Result) -> Iterator[Comparison]:
    for durability, name in DURABILITIES.items():
        yield compare(result, f"{name}: most records/s at p99 ≤ {rules.MAX_P99_MS} ms", f"{durability} limit",
                      "highest_rate", True)
        for percentile in ("p50", "p99"):
            yield compare(result, f"{name}, {END_TO_END_RATE:,}/s: end to end, {percentile}, ms",
                          f"{durability} end to end", f"{percentile}_ms")


def large_rows(result: Result) -> Iterator[Comparison]:
    yield compare(result, "large batches, librdkafka: MB/s", "large librdkafka", "mb_per_s", True)
    yield compare(result, "large batches, librdkafka: brokers' CPU, s/GB", "large librdkafka", "cpu_s_per_gb")


def transaction_rows(result: Result) -> Iterator[Comparison]:
    yield compare(result, "transactions a second", "transactions", "transactions_per_s", True)
    yield compare(result, "brokers' CPU per transaction, ms", "transactions", "cpu_ms")


def failover_rows(result: Result) -> Iterator[Comparison]:
    yield compare(result, "broker killed → new leaders, s", "kill", "seconds")
    yield compare(result, "broker frozen → new leaders, s", "freeze", "seconds")
    yield compare(result, "new cluster started → first topic, s", "start", "seconds")
    yield compare(result, f"killed broker restarted with {MANY_PARTITIONS[-1]:,} partitions → in service, s",
                  "restart", "seconds")
    yield compare(result, "peak memory of three nodes at start, MB", "start", "peak_mb")
    yield compare(result, f"peak memory at {TABLE_RATES[-1]:,} records/s, MB", "java", "peak_mb", rate=TABLE_RATES[-1])
    yield compare(result, "peak memory with large batches, MB", "large librdkafka", "peak_mb")


def comparisons(result: Result) -> list[Comparison]:
    sections = (event_rows, durability_rows, large_rows, transaction_rows, failover_rows)
    return [row for rows in sections for row in rows(result)]


def comparison_table(rows: Callable[[Result], Iterator[Comparison]], result: Result) -> str:
    return markdown_table(["", MOLDAU, KAFKA, "Moldau ÷ Kafka", "Better"],
                          [row.cells() for row in rows(result) if row.ours or row.theirs])


def partition_table(result: Result) -> str:
    def row(system: str, rate: int) -> Sequence[str]:
        few, *many = (series(result, system, "partitions", "p99_ms", partitions=count)
                      for count in (PARTITIONS, *MANY_PARTITIONS))
        return [f"{system}, {rate:,}/s", cell(few),
                *(text for p99 in many for text in (cell(p99), ratio_cell(p99, few)))]

    header = ["p99, ms", f"{PARTITIONS} partitions",
              *(text for count in MANY_PARTITIONS for text in (f"{count:,}", f"÷ {PARTITIONS}'s"))]
    return markdown_table(header, [row(system, samples[0]["rate"]) for system in (MOLDAU, KAFKA)
                                   if (samples := select(result, system, "partitions"))])


def small_batch_table(result: Result) -> str:
    rows = []
    for figure, title in (("cpu_us", "CPU, µs"), ("context_switches", "context switches"), ("p50_ms", "p50, ms")):
        rows.append([title])
        for shape in ("synced", "cached"):
            ours, bare = (series(result, system, f"small {shape}", figure) for system in (MOLDAU, BARE))
            rows[-1] += [cell(ours), cell(bare), ratio_cell(ours, bare)]
    return markdown_table(["Per batch", "Moldau, synced", "bare", "ratio", "`write.caching=true`", "bare, no sync",
                           "ratio"], rows)


def large_batch_table(result: Result) -> str:
    rows = []
    for title, system, client, durability in (("Moldau, its own client", MOLDAU, "native", "synced"),
                                              ("Moldau, librdkafka", MOLDAU, "librdkafka", "synced"),
                                              (f"{KAFKA}, librdkafka", KAFKA, "librdkafka", "cached")):
        speed, cpu = (series(result, system, f"large {client}", figure) for figure in ("mb_per_s", "cpu_s_per_gb"))
        bare = series(result, BARE, f"large {durability}", "mb_per_s")
        if speed:
            rows.append([title, cell(speed), cell(cpu), cell(bare), ratio_cell(speed, bare, 100)])
    return markdown_table(["", "MB/s", "brokers' CPU, s/GB", "bare pipeline, MB/s", "share of it, %"], rows)
