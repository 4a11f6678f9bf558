"""bench/suite judges a run's samples, and formats them as docs/benchmarks.md."""

import json
import signal

import pytest

from bench.common.report import KAFKA, MOLDAU
from bench.suite import page, rules, samples, tables
from bench.suite.time_limit import finishes_within
from tests.harness.paths import ROOT


def step(rate=1000, p50=5, p99=20, **more):
    return {"rate": rate, "errors": 0, "p50_ms": p50, "p99_ms": p99, "cores": 0.5, "peak_mb": 100} | more


def rounds(system, load, *figures):
    return [{"system": system, "load": load, "round": number} | each for number, each in enumerate(figures)]


def warm_up(load, is_warm=True, system=KAFKA):
    return {"system": system, "load": load, "seconds": 100, "warm": is_warm}


WARM = [warm_up(load) for load in ("java", "librdkafka", "end to end", "large batches", "transactions",
                                   "1,000 partitions", "10,000 partitions")]
STARVING = {"cores": 1.3, "client_cores": 0.4}


def both(load, ours, theirs):
    return [*rounds(MOLDAU, load, *ours), *rounds(KAFKA, load, *theirs)]


def highest(*rates):
    return [{"highest_rate": rate} for rate in rates]


def result(*samples_, **more):
    return {"machine": {"cores": 2, "cpu": "a CPU", "memory_gb": 8, "kernel": "6.1"}, "heap": "1G", "quick": False,
            "versions": {MOLDAU: "1", KAFKA: "4"}, "rounds": 3, "step_seconds": 4, "failed": [], "warm_ups": WARM,
            "sections": dict.fromkeys(page.PARTS, {"seconds": 60, "steal_percent": 2}),
            "samples": list(samples_)} | more


def text(run):
    return " ".join(page.page(run).split())


@pytest.mark.parametrize(("figures", "expected"), [
    (step(p99=900), True), ({"errors": 1}, False), (step(p50=180), False), (step(p50=180, growth_ms=5), True),
    (step(p50=180, growth_ms=120), False), (step(p50=900, growth_ms=-50), False)])
def test_a_system_keeps_up_unless_its_queue_grows(figures, expected):
    assert rules.keeps_up(figures) == expected


def test_like_is_compared_with_like():
    run = result(*rounds(MOLDAU, "synced limit", {"highest_rate": 20_000}),
                 *rounds(KAFKA, "synced limit", {"highest_rate": 5000}),
                 *rounds(KAFKA, "cached limit", {"highest_rate": 30_000}))
    assert "| synced: highest step from 1,000/s on with ack p99 ≤ 50 ms | 20,000 | 5,000 | 4.00 | Moldau |" in text(run)


def test_the_highest_rate_needs_a_low_p99():
    assert rules.highest_rate([step(1000, p99=60), step(5000), step(10_000, p99=51), {"errors": 3}]) == 5000
    assert rules.highest_rate([step(p99=60)]) == 0


@pytest.mark.parametrize(("cores", "expected"), [
    ([0.5], False), ([0.5, 0.5], True), ([1.7, 1.6, 1.3, 1.1, 1.0, 0.9], False),
    ([1.7, 1.3, 0.9, 0.95, 0.9, 0.9, 0.92, 0.89], True), ([1.7] * 8, False)])
def test_a_system_is_warm_once_its_cpu_is_flat_below_saturation(cores, expected):
    assert rules.is_warm([step(cores=each) for each in cores], 2) == expected


def test_transactions_are_warm_by_their_cost():
    assert rules.is_warm([{"cores": 1.7, "cpu_ms": 5}] * 2, 2)
    assert not rules.is_warm([{"cores": 1.7, "cpu_ms": 9}, {"cores": 1.7, "cpu_ms": 5}], 2)


@pytest.mark.parametrize(("ours", "theirs", "more_is_better", "expected"), [
    ([1, 1, 1], [2, 2, 2], False, MOLDAU), ([1, 1, 1], [2, 2, 2], True, KAFKA),
    ([1, 1, 3], [2, 2, 2], False, "undecided"), ([100] * 3, [105] * 3, False, "undecided"),
    ([5000], [0], True, MOLDAU), ([0], [0], True, "undecided")])
def test_a_winner_leads_clearly_in_every_round(ours, theirs, more_is_better, expected):
    assert rules.winner(ours, theirs, more_is_better) == expected


def test_the_page_says_where_kafka_is_better():
    found = text(result(*rounds(MOLDAU, "java", step(p99=30), step(p99=40), step(p99=90)),
                        *rounds(KAFKA, "java", *[step(cores=1, peak_mb=900)] * 3)))
    assert "1,000/s: ack p99, ms | 40.0 (30.0–90.0) | 20.0 (20.0–20.0) | 2.00 (1.50–4.50) | **Kafka** |" in found
    assert "**Kafka is better in:** Java producer, 1,000/s: ack p99, ms. " in found


def test_an_undecided_row_is_not_counted_for_kafka():
    found = text(result(*rounds(MOLDAU, "java", step(p99=10), step(p99=10), step(p99=90)),
                        *rounds(KAFKA, "java", *[step(cores=1, peak_mb=900)] * 3)))
    assert "**Undecided:** Java producer, 1,000/s: ack p99, ms. " in found
    assert "Kafka is better in" not in found


def test_a_growing_queue_has_no_figure_and_no_ratio():
    behind = step(p50=2000, p99=4000)
    run = result(*rounds(MOLDAU, "java", step(), step(), behind), *rounds(KAFKA, "java", step(), behind, behind))
    assert tables.compare(run, "p99", "java", "p99_ms").cells() == [
        "p99", "20.0 (20.0–20.0); does not keep up in 1 of 3", "does not keep up", "–", "**undecided**"]


@pytest.mark.parametrize(("ours", "theirs", "expected"), [
    ({0: 45, 1: 30, 2: 45}, {0: 5, 1: 0, 2: 0}, "–"), ({0: 0, 1: 30}, {0: 5, 1: 5}, "–"),
    ({0: 8, 1: 4, 2: 3}, {0: 70}, "–"), ({0: 8}, {0: 70, 1: 60}, "–"), ({}, {}, "–"),
    ({0: 8, 1: 4}, {1: 1, 0: 4}, "3.00 (2.00–4.00)")])
def test_a_ratio_covers_every_round(ours, theirs, expected):
    assert samples.ratio_cell(ours, theirs) == expected


@pytest.mark.parametrize(("ours", "theirs", "expected"), [
    ([step(p99=5), step(p99=5), step(errors=1)], [step()] * 3, rules.UNDECIDED),
    ([step(p99=5)] * 3, [step(), step(), step(errors=1)], MOLDAU),
    ([step(errors=1)] * 3, [step()] * 3, KAFKA),
    ([step(errors=1)] * 3, [step(errors=1)] * 3, ""),
    ([step(p99=5)] * 3, [step()], "")])
def test_a_verdict_covers_every_round(ours, theirs, expected):
    assert tables.compare(result(*both("java", ours, theirs)), "p99", "java", "p99_ms").verdict() == expected


@pytest.mark.parametrize(("load", "labels", "warmed_by"), [
    ("java", {}, "java"), ("librdkafka limit", {}, "librdkafka"), ("cached limit", {}, "end to end"),
    ("synced end to end", {}, "end to end"), ("large librdkafka", {}, "large batches"),
    ("transactions", {}, "transactions"), ("kill", {}, "transactions"), ("restart", {}, "10,000 partitions"),
    ("partitions", {"partitions": 12}, "java"), ("partitions", {"partitions": 12}, "12 partitions"),
    ("partitions", {"partitions": 1000}, "1,000 partitions")])
def test_a_cold_kafka_has_no_figure_ratio_or_verdict(load, labels, warmed_by):
    def cells(**more):
        run = result(*both(load, [{"figure": 1} | labels], [{"figure": 2} | labels]), **more)
        return tables.compare(run, "", load, "figure").cells()[1:]

    cold = ["1.00", "not warm", "–", "none: Kafka was not warm"]
    assert cells(warm_ups=[*WARM, warm_up(warmed_by, False)]) == cold
    assert cells(warm_ups=[warm_up(warmed_by, system=MOLDAU)]) == cold
    assert cells(quick=True) == cold
    assert cells(warm_ups=[warm_up(warmed_by, False), warm_up(warmed_by)]) == ["1.00", "2.00", "0.50", MOLDAU]


def test_a_cold_kafka_is_not_in_the_picture():
    run = result(*rounds(KAFKA, "java", step()), warm_ups=[warm_up("java", False)])
    assert samples.curve(run, KAFKA, "java", "p99_ms") == ({}, None)


def test_a_cold_kafka_does_not_hide_that_moldau_falls_behind():
    run = result(*both("partitions", [step(partitions=12)], [step(partitions=12)]),
                 *both("partitions", [step(partitions=1000, errors=1)], [step(partitions=1000)]),
                 warm_ups=[warm_up("java"), warm_up("1,000 partitions", False, MOLDAU)])
    assert "| 20.0 | does not keep up | – | – | – | | Apache Kafka, 1,000/s | 20.0 | not warm | – |" in text(run)
    assert "**No verdict where Kafka was not warm,** in rows of: Thousands of partitions. " in text(run)


def test_start_up_needs_no_warm_up():
    run = result(*both("start", [{"seconds": 1, "peak_mb": 1}], [{"seconds": 10, "peak_mb": 1}]), warm_ups=[])
    assert "first topic, s | 1.00 | 10.0 | 0.10 | Moldau |" in text(run)


def test_a_starved_kafka_does_not_lose_on_its_highest_rate():
    run = result(*both("java limit", highest(20_000), highest(1000)), *rounds(KAFKA, "java", step()),
                 *rounds(KAFKA, "java", step(10_000, p99=90, **STARVING)))
    assert "| 20,000 | 1,000; short of CPU in 1 of 1 | – | none: Kafka was short of CPU |" in text(run)
    assert "**No verdict where Kafka was short of CPU,** in rows of: Small keyed events. " in text(run)
    assert "Moldau is better in every row" not in text(run)


@pytest.mark.parametrize(("theirs", "expected"), [
    (step(p99=90, **STARVING), MOLDAU), (step(errors=1, **STARVING), tables.STARVED), (step(errors=1), MOLDAU)])
def test_a_starved_kafka_loses_only_at_a_rate_that_both_sustain(theirs, expected):
    run = result(*both("java", [step()], [theirs]))
    assert tables.compare(run, "p99", "java", "p99_ms", rate=1000).verdict() == expected


@pytest.mark.parametrize(("theirs", "expected"), [(100, tables.STARVED), (900, KAFKA)])
def test_a_starved_kafka_can_only_win_a_closed_loop(theirs, expected):
    run = result(*both("transactions", [{"per_s": 500}], [{"per_s": theirs} | STARVING]))
    assert tables.compare(run, "", "transactions", "per_s", True).verdict() == expected


def test_the_bare_pipeline_is_not_called_a_limit():
    run = result(*rounds(MOLDAU, "large native", {"mb_per_s": 150, "cpu_s_per_gb": 6}),
                 *rounds(samples.BARE, "large synced", {"mb_per_s": 120}))
    found = page.part(run, "small") + page.part(run, "large")
    assert "| Moldau, synced, its own client | 150 | 6.00 | 120 | 1.25 |" in found
    assert "limit" not in found and "share" not in found


def test_a_highest_step_names_its_latency_and_its_first_step():
    found = text(result(*rounds(MOLDAU, "java", step(1000)), *rounds(MOLDAU, "java limit", *highest(1000)),
                        *rounds(MOLDAU, "synced", step(5000)), *rounds(MOLDAU, "synced limit", *highest(5000))))
    assert "| Java producer: highest step from 1,000/s on with ack p99 ≤ 50 ms | 1,000 |" in found
    assert "| synced: highest step from 5,000/s on with ack p99 ≤ 50 ms | 5,000 |" in found


def test_a_peak_of_memory_names_its_period():
    found = text(result(*rounds(MOLDAU, "start", {"seconds": 1, "peak_mb": 139}), *rounds(MOLDAU, "java", step(5000))))
    assert "| peak memory from launch to the first topic, MB | 139 |" in found
    assert "| peak memory within a step of 5,000 records/s, MB | 100 |" in found


def test_partition_counts_are_compared_within_a_system():
    run = result(*(sample for system, p99 in ((MOLDAU, 80), (KAFKA, 30)) for sample in (
        *rounds(system, "partitions", step(partitions=12)),
        *rounds(system, "partitions", step(p99=p99, partitions=1000)),
        {"system": system, "load": "partitions", "partitions": 10_000, "rate": 1000, "missing": "not created"})))
    assert "| Moldau, 1,000/s | 20.0 | 80.0 | 4.00 | not created | – |" in text(run)
    assert "better in:** the growth of p99 with 1,000 partitions. " in text(run)


def test_a_curve_ends_where_most_rounds_fall_behind():
    run = result(*rounds(KAFKA, "java", step(p99=10), step(p99=30), step()),
                 *rounds(KAFKA, "java", step(5000), step(5000, errors=1), step(5000, errors=1)))
    assert samples.curve(run, KAFKA, "java", "p99_ms") == ({1000: (10, 20, 30)}, 5000)


def test_failures_and_cold_systems_are_on_the_page():
    found = text(result(failed=[{"section": "large", "reason": "a node exited\nits log"}], quick=True,
                        warm_ups=[{"system": KAFKA, "load": "java", "seconds": 130, "warm": False}]))
    assert "**Failed:** a node exited ## Transactions" in found
    assert "not warm when the time was up: java" in found and "not a measurement" in found


def test_the_page_is_that_of_the_raw_results():
    raw = json.loads((ROOT / page.RAW_RESULTS).read_text(encoding="utf-8"))
    assert (ROOT / "docs/benchmarks.md").read_text(encoding="utf-8") == page.page(raw)


def test_an_expired_outer_limit_passes_through_an_inner_one():
    def expire():
        signal.raise_signal(signal.SIGALRM)

    inner = []
    assert finishes_within(9000, lambda: inner.append(finishes_within(8000, expire)))
    assert not finishes_within(8000, lambda: inner.append(finishes_within(9000, expire)))
    assert inner == [False] and signal.getitimer(signal.ITIMER_REAL) == (0, 0)
