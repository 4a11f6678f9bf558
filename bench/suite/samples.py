"""Queries over a run's results. A sample is one measurement: its system, load, labels and figures."""

import statistics
from collections.abc import Sequence
from typing import Any

from bench.common.report import spread
from bench.suite import rules

BARE = "bare pipeline"
CLIENTS = {"java": "Java producer", "librdkafka": "librdkafka"}
TABLE_RATES = (1000, 5000)
DURABILITIES = {"cached": "not synced", "synced": "synced"}
END_TO_END_RATE = 5000
MANY_PARTITIONS = (1000, 10_000)
BEHIND = "does not keep up"

Result = dict[str, Any]
# A figure in each round, or the reason why that round has none.
Series = dict[int, float | str]


def select(result: Result, system: str, load: str, **labels: object) -> list[dict[str, Any]]:
    wanted = {"system": system, "load": load, **labels}
    return [sample for sample in result["samples"] if wanted.items() <= sample.items()]


def series(result: Result, system: str, load: str, figure: str, **labels: object) -> Series:
    def value(sample: dict[str, Any]) -> float | str:
        if "missing" in sample:
            return str(sample["missing"])
        return BEHIND if "rate" in sample and not rules.keeps_up(sample) else float(sample[figure])

    samples = select(result, system, load, **labels)
    return {sample.get("round", index): value(sample) for index, sample in enumerate(samples)}


def numbers(values: Series) -> list[float]:
    return [value for value in values.values() if not isinstance(value, str)]


def has_median(values: Series) -> bool:
    """Whether most rounds have a figure."""
    return 2 * len(numbers(values)) > len(values)


def paired(first: Series, second: Series) -> list[tuple[float, float]]:
    """The figures of the rounds that have both."""
    pairs = [(value, second.get(round_, "")) for round_, value in first.items()]
    return [(a, b) for a, b in pairs if not isinstance(a, str) and not isinstance(b, str)]


def cell(values: Series) -> str:
    if not values:
        return "–"
    reasons = [value for value in values.values() if isinstance(value, str)]
    if not has_median(values):
        return reasons[0]
    return spread(numbers(values)) + (f"; {reasons[0]} in {len(reasons)} of {len(values)}" if reasons else "")


def ratio_cell(dividends: Series, divisors: Series, scale: float = 1) -> str:
    """Ratios within each round. There is none if a queue grew in any."""
    if any(isinstance(value, str) for value in (*dividends.values(), *divisors.values())):
        return "–"
    ratios = [scale * a / b for a, b in paired(dividends, divisors) if b]
    return spread(ratios) if ratios else "–"


def curve(result: Result, system: str, client: str, figure: str) -> tuple[dict[int, Sequence[float]], int | None]:
    """The minimum, median and maximum at each rate that most rounds sustain, and the next rate, if one was tried."""
    samples = select(result, system, client)
    rounds = {sample["round"] for sample in samples}
    points: dict[int, Sequence[float]] = {}
    rates = sorted({sample["rate"] for sample in samples})
    for rate in rates:
        values = numbers(series(result, system, client, figure, rate=rate))
        if 2 * len(values) > len(rounds):
            points[rate] = (min(values), statistics.median(values), max(values))
    return points, next((rate for rate in rates if rate > max(points, default=0)), None)
