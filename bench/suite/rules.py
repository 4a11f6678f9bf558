"""The rules of the comparison: when a system keeps up, is warm or is short of CPU, and which one is better."""

import statistics
from collections.abc import Mapping, Sequence
from typing import Any

from bench.common.report import KAFKA, MOLDAU

MAX_P99_MS = 50  # for the highest rate
MAX_P50_MS, MAX_STEADY_P50_MS = 100, 500
MAX_GROWTH_MS = 40  # in a step of 4 s, an overload of 2 % adds this much
MAX_CPU_DECLINE, MAX_WARM_STEPS, MAX_WARM_CPU_SHARE = 0.05, 3, 0.72
MAX_BUSY_SHARE = 0.8  # of the machine's cores; the kernel's own threads and the host need some too
MARGIN = 1.1  # smaller differences are noise
UNDECIDED = "undecided"


def keeps_up(step: Mapping[str, Any]) -> bool:
    """Whether an open-loop step's latency is that of the system, and not the length of a growing queue.

    A high median counts only if the client reports `growth_ms`, the median of the step's second half minus that of its
    first, and so shows that it is steady."""
    if step["errors"]:
        return False
    median: float = step["p50_ms"]
    is_steady: bool = "growth_ms" in step and step["growth_ms"] <= MAX_GROWTH_MS
    return median <= (MAX_STEADY_P50_MS if is_steady else MAX_P50_MS)


def highest_rate(steps: Sequence[Mapping[str, Any]]) -> int:
    """The highest offered rate with a p99 within the limit, or 0."""
    return max((step["rate"] for step in steps if keeps_up(step) and step["p99_ms"] <= MAX_P99_MS), default=0)


def is_saturated(step: Mapping[str, Any], cores: int) -> bool:
    """Whether the brokers use nearly all CPU that the client leaves. Then their use is flat, even while cold."""
    return bool(step["cores"] > MAX_WARM_CPU_SHARE * cores)


def is_starved(step: Mapping[str, Any], cores: int) -> bool:
    """Whether the brokers, the client and the waiting cluster together leave the machine almost no idle CPU."""
    return bool(sum(step.get(user, 0) for user in ("cores", "client_cores", "idle_cores")) > MAX_BUSY_SHARE * cores)


def has_stopped_falling(costs: Sequence[float]) -> bool:
    """Compares the CPU cost of the last steps with that of the steps before."""
    count = min(max(1, len(costs) // 2), MAX_WARM_STEPS)
    if len(costs) < 2 * count:
        return False
    earlier, last = costs[-2 * count:-count], costs[-count:]
    return statistics.mean(last) >= (1 - MAX_CPU_DECLINE) * statistics.mean(earlier)


def is_warm(steps: Sequence[Mapping[str, Any]], cores: int) -> bool:
    """A closed loop of transactions always saturates the machine, so there the cost is CPU per transaction."""
    if steps and "cpu_ms" in steps[-1]:
        return has_stopped_falling([step["cpu_ms"] for step in steps])
    return (has_stopped_falling([step["cores"] for step in steps]) and keeps_up(steps[-1])
            and not is_saturated(steps[-1], cores))


def winner(ours: Sequence[float], theirs: Sequence[float], more_is_better: bool) -> str:
    """A system is better if it leads in every round, and its median leads by the margin."""
    for name, own, other in ((MOLDAU, ours, theirs), (KAFKA, theirs, ours)):
        high, low = (own, other) if more_is_better else (other, own)
        leads_always = all(a > b for a, b in zip(high, low, strict=True))
        if leads_always and statistics.median(high) >= MARGIN * statistics.median(low):
            return name
    return UNDECIDED
