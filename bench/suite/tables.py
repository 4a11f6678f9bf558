"""Formats each section's results as a Markdown table."""

import math
import statistics
from collections.abc import Iterable, Iterator, Sequence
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
    NOT_WARM,
    TABLE_RATES,
    Result,
    Series,
    cell,
    has_median,
    is_complete,
    numbers,
    ratio_cell,
    select,
    series,
    starved_rounds,
)

# The reasons why a row has neither a ratio nor a verdict.
COLD, STARVED = "Kafka was not warm", "Kafka was short of CPU"
VERDICTS = {MOLDAU: MOLDAU, KAFKA: "**Kafka**", rules.UNDECIDED: "**undecided**", "": "–",
            COLD: f"none: {COLD}", STARVED: f"none: {STARVED}"}


def kafka_cell(values: Series, starved: int) -> str:
    return cell(values) + (f"; short of CPU in {starved} of {len(values)}" if starved else "")


class Comparison(NamedTuple):
    title: str
    ours: Series
    theirs: Series
    more_is_better: bool
    starved: int  # the number of rounds in which Kafka was short of CPU
    has_same_rate: bool  # whether both systems were offered one fixed rate

    def leader(self) -> str:
        """Empty unless both have the same rounds, and one has a median. A round without a figure counts as lost."""
        if self.ours.keys() != self.theirs.keys() or not (has_median(self.ours) or has_median(self.theirs)):
            return ""
        worst = -math.inf if self.more_is_better else math.inf
        ours, theirs = ([worst if isinstance(value, str) else value for _, value in sorted(values.items())]
                        for values in (self.ours, self.theirs))
        return rules.winner(ours, theirs, self.more_is_better)

    def verdict(self) -> str:
        """A key of VERDICTS. If Kafka leads although it is short of CPU, its lead counts."""
        if NOT_WARM in self.theirs.values():
            return COLD
        is_sustained = self.has_same_rate and is_complete(self.ours) and is_complete(self.theirs)
        if self.starved and not is_sustained and self.leader() != KAFKA:
            return STARVED
        return self.leader()

    def cells(self) -> list[str]:
        ratio = "–" if self.verdict() == STARVED else ratio_cell(self.ours, self.theirs)
        return [self.title, cell(self.ours), kafka_cell(self.theirs, self.starved), ratio, VERDICTS[self.verdict()]]


def compare(result: Result, title: str, load: str, figure: str, more_is_better: bool = False,
            **labels: object) -> Comparison:
    ours, theirs = (series(result, system, load, figure, **labels) for system in (MOLDAU, KAFKA))
    return Comparison(title, ours, theirs, more_is_better, starved_rounds(result, load, **labels), "rate" in labels)


def highest_step_row(result: Result, name: str, load: str) -> Comparison:
    """The title names the first step, because that differs between sections and decides what 0 means."""
    first = min((sample["rate"] for system in (MOLDAU, KAFKA) for sample in select(result, system, load)),
                default=TABLE_RATES[0])
    return compare(result, f"{name}: highest step from {first:,}/s on with ack p99 ≤ {rules.MAX_P99_MS} ms",
                   f"{load} limit", "highest_rate", True)


def event_rows(result: Result) -> Iterator[Comparison]:
    for client, name in CLIENTS.items():
        yield highest_step_row(result, name, client)
        for rate in TABLE_RATES:
            yield compare(result, f"{name}, {rate:,}/s: ack p99, ms", client, "p99_ms", rate=rate)
            yield compare(result, f"{name}, {rate:,}/s: brokers' CPU, cores", client, "cores", rate=rate)


def durability_rows(result: Result) -> Iterator[Comparison]:
    for durability, name in DURABILITIES.items():
        yield highest_step_row(result, name, durability)
        for percentile in ("p50", "p99"):
            yield compare(result, f"{name}, {END_TO_END_RATE:,}/s: end-to-end {percentile}, ms",
                          f"{durability} end to end", f"{percentile}_ms", rate=END_TO_END_RATE)


def partition_rows(result: Result) -> Iterator[Comparison]:
    """The systems have different rates there, so each is compared with itself."""
    def slowdown(system: str, count: int) -> Series:
        few, many = (series(result, system, "partitions", "p99_ms", partitions=n) for n in (PARTITIONS, count))
        if not is_complete(few):
            return few if NOT_WARM in few.values() else {}
        return {round_: p99 if isinstance(p99, str) else p99 / statistics.median(numbers(few))
                for round_, p99 in many.items()}

    for count in MANY_PARTITIONS:
        yield Comparison(f"the growth of p99 with {count:,} partitions", slowdown(MOLDAU, count),
                         slowdown(KAFKA, count), more_is_better=False,
                         starved=starved_rounds(result, "partitions", partitions=count), has_same_rate=False)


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
    yield compare(result, "peak memory from launch to the first topic, MB", "start", "peak_mb")
    yield compare(result, f"peak memory within a step of {TABLE_RATES[-1]:,} records/s, MB", "java", "peak_mb",
                  rate=TABLE_RATES[-1])
    yield compare(result, "peak memory within a step of large batches, MB", "large librdkafka", "peak_mb")


def comparison_table(rows: Iterable[Comparison]) -> str:
    return markdown_table(["", MOLDAU, KAFKA, "Moldau ÷ Kafka", "Better"],
                          [row.cells() for row in rows if row.ours or row.theirs])


def partition_table(result: Result) -> str:
    def row(system: str, rate: int) -> Sequence[str]:
        few, *many = (series(result, system, "partitions", "p99_ms", partitions=count)
                      for count in (PARTITIONS, *MANY_PARTITIONS))
        return [f"{system}, {rate:,}/s", cell(few),
                *(text for p99 in many for text in (cell(p99), ratio_cell(p99, few)))]

    header = ["ack p99, ms", f"{PARTITIONS} partitions",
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
    return markdown_table(["Per batch", "Moldau, synced", "bare, synced", "Moldau ÷ bare", "Moldau, not synced",
                           "bare, not synced", "Moldau ÷ bare"], rows)


def large_batch_table(result: Result) -> str:
    def row(system: str, client: str, durability: str) -> Sequence[str]:
        load = f"large {client}"
        speed, cpu = (series(result, system, load, figure) for figure in ("mb_per_s", "cpu_s_per_gb"))
        bare = series(result, BARE, f"large {durability}", "mb_per_s")
        return [f"{system}, {DURABILITIES[durability]}, {CLIENTS.get(client, 'its own client')}",
                kafka_cell(speed, starved_rounds(result, load)) if system == KAFKA else cell(speed),
                cell(cpu), cell(bare), ratio_cell(speed, bare)]

    subjects = ((MOLDAU, "native", "synced"), (MOLDAU, "librdkafka", "synced"), (KAFKA, "librdkafka", "cached"))
    return markdown_table(["", "MB/s", "brokers' CPU, s/GB", "bare pipeline, MB/s", "MB/s ÷ bare"],
                          [row(system, client, durability) for system, client, durability in subjects
                           if select(result, system, f"large {client}")])
