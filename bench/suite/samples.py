"""Queries over a run's results. A sample is one measurement: its system, load, labels and figures."""

import statistics
from collections.abc import Sequence
from typing import Any

from bench.common.report import KAFKA, spread
from bench.suite import rules
from bench.suite.cluster import PARTITIONS

BARE = "bare pipeline"
CLIENTS = {"java": "Java producer", "librdkafka": "librdkafka"}
TABLE_RATES = (1000, 5000)
DURABILITIES = {"cached": "not synced", "synced": "synced"}
END_TO_END_RATE = 5000
MANY_PARTITIONS = (1000, 10_000)
BEHIND, NOT_WARM = "does not keep up", "not warm"
# The warm-ups that can precede a load. The last one of them in a run decides whether Kafka was warm.
WARM_UPS = {
    **{client: (client,) for client in CLIENTS},
    **{name + suffix: ("end to end",) for name in DURABILITIES for suffix in ("", " end to end")},
    "large librdkafka": ("large batches",),
    "transactions": ("transactions",),
    **dict.fromkeys(("freeze", "kill"), (*CLIENTS, "end to end", "large batches", "transactions")),
    "restart": (f"{MANY_PARTITIONS[-1]:,} partitions",),
}

Result = dict[str, Any]
# A figure in each round, or the reason why that round has none.
Series = dict[int, float | str]


def select(result: Result, system: str, load: str, **labels: object) -> list[dict[str, Any]]:
    wanted = {"system": system, "load": load, **labels}
    return [sample for sample in result["samples"] if wanted.items() <= sample.items()]


def steps_of(load: str) -> str:
    """A highest rate is derived from the steps of another load. Every other load is its own steps."""
    return load.removesuffix(" limit")


def warm_ups_before(sample: dict[str, Any]) -> tuple[str, ...]:
    if sample["load"] != "partitions":
        return WARM_UPS[steps_of(sample["load"])]
    own = f"{sample['partitions']:,} partitions"
    return ("java", own) if sample["partitions"] == PARTITIONS else (own,)


def is_from_cold_kafka(result: Result, sample: dict[str, Any]) -> bool:
    """Start-up is exempt, because a cold start is what it measures."""
    if sample["system"] != KAFKA or sample["load"] == "start":
        return False
    outcomes = [warm_up["warm"] for warm_up in result["warm_ups"]
                if warm_up["system"] == KAFKA and warm_up["load"] in warm_ups_before(sample)]
    return result["quick"] or not outcomes or not outcomes[-1]


def starved_rounds(result: Result, load: str, **labels: object) -> int:
    """The number of rounds with a step in which a warm Kafka was short of CPU."""
    return len({step["round"] for step in select(result, KAFKA, steps_of(load), **labels)
                if rules.is_starved(step, result["machine"]["cores"]) and not is_from_cold_kafka(result, step)})


def series(result: Result, system: str, load: str, figure: str, **labels: object) -> Series:
    def value(sample: dict[str, Any]) -> float | str:
        if is_from_cold_kafka(result, sample):
            return NOT_WARM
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


def is_complete(values: Series) -> bool:
    """Whether there are rounds, and each has a figure."""
    return 0 < len(numbers(values)) == len(values)


def cell(values: Series) -> str:
    if not values:
        return "–"
    reasons = [value for value in values.values() if isinstance(value, str)]
    if not has_median(values):
        return reasons[0]
    return spread(numbers(values)) + (f"; {reasons[0]} in {len(reasons)} of {len(values)}" if reasons else "")


def ratio_cell(dividends: Series, divisors: Series) -> str:
    """Ratios within each round. There is none unless every round has one, because the others would be a biased few."""
    if dividends.keys() != divisors.keys() or not is_complete(dividends) or not is_complete(divisors):
        return "–"
    if 0 in (*dividends.values(), *divisors.values()):
        return "–"
    return spread([float(dividends[round_]) / float(divisors[round_]) for round_ in dividends])


def curve(result: Result, system: str, client: str, figure: str) -> tuple[dict[int, Sequence[float]], int | None]:
    """The minimum, median and maximum at each rate that most rounds sustain, and the next rate, if one was tried."""
    samples = [sample for sample in select(result, system, client) if not is_from_cold_kafka(result, sample)]
    rounds = {sample["round"] for sample in samples}
    points: dict[int, Sequence[float]] = {}
    rates = sorted({sample["rate"] for sample in samples})
    for rate in rates:
        values = numbers(series(result, system, client, figure, rate=rate))
        if 2 * len(values) > len(rounds):
            points[rate] = (min(values), statistics.median(values), max(values))
    return points, next((rate for rate in rates if rate > max(points, default=0)), None)
