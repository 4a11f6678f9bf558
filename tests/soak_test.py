"""The soak's verdict on planted leaks, and its scenario."""

import random

import pytest

from tests.soak import lab, scenario, verdict
from tests.soak.verdict import Outcome, judge

# The level of each gauge, and a leak per minute that must be found.
LEAKS = {verdict.MEMORY: (50, 0.25), verdict.DESCRIPTORS: (200, 0.6), verdict.THREADS: (60, 0.2),
         verdict.METRIC_SERIES: (2000, 6), verdict.METADATA_LOG: (750, 15), verdict.PARTITION_ROWS: (100, 2),
         verdict.LATENCY_P50: (8, 0.2), verdict.LATENCY_P99: (20, 0.5)}


def healthy(minutes: int = 90) -> verdict.Measurements:
    """With a warm-up, noise, and the spikes of faults."""
    noise, times = random.Random(1), range(0, 60 * minutes, 10)
    gauges = {gauge.name: [(at, level * min(1, at / 300) * noise.uniform(0.97, 1.03) * (1 if at % 70 else 5))
                           for at in times] for gauge, (level, _) in LEAKS.items()}
    return verdict.Measurements(60 * minutes, gauges, {"backups": [(at, at) for at in times]}, [])


@pytest.mark.parametrize("minutes", [20, 90])
def test_a_healthy_run_passes(minutes):
    assert judge(healthy(minutes))[0] == Outcome.PASSED


@pytest.mark.parametrize("start_minute", [0, 35])
@pytest.mark.parametrize("gauge", verdict.GAUGES, ids=lambda gauge: gauge.name)
def test_a_planted_leak_is_named(gauge, start_minute):
    run = healthy()
    run.gauges[gauge.name] = [(at, value + LEAKS[gauge][1] * max(0, at / 60 - start_minute))
                              for at, value in run.gauges[gauge.name]]
    outcome, text = judge(run)
    assert outcome == Outcome.FAILED and f"{gauge.name}: GROWS" in text and text.count("GROWS") == 1


@pytest.mark.parametrize("period", [300, 1700, 4000])
def test_a_metadata_log_that_is_cut_is_flat(period):
    run = healthy()
    run.gauges[verdict.METADATA_LOG.name] = [(at, 512 + 512 * (at % period) / period) for at in range(0, 5400, 10)]
    assert judge(run)[0] == Outcome.PASSED


def test_a_metadata_log_that_still_fills_is_not_judged():
    run = healthy(25)
    run.gauges[verdict.METADATA_LOG.name] = [(at, at / 2) for at in range(0, 1500, 10)]
    assert judge(run)[0] == Outcome.NOT_JUDGED


def test_a_short_run_and_missing_samples_are_never_flat():
    short, cut_off, absent = healthy(19), healthy(), healthy()
    del cut_off.gauges[verdict.MEMORY.name][410:]
    del absent.gauges[verdict.MEMORY.name]
    for run in (short, cut_off, absent):
        outcome, text = judge(run)
        assert outcome == Outcome.NOT_JUDGED and "flat" not in text
        assert verdict.trend(verdict.MEMORY, run) is None


@pytest.mark.parametrize(("minutes", "series", "problem"), [
    (5, [], "no backups"),
    (90, [(10, 0), (5000, 0)], "no backups"),
    (90, [(10, 1), (2000, 9), (5000, 9), (5500, 10)], "no backups in the second half"),
])
def test_a_feature_without_work_fails(minutes, series, problem):
    run = healthy(minutes)
    run.work["backups"] = series
    assert judge(run) == (Outcome.FAILED, f"FAILED: {problem}")


def test_a_loss_fails_even_a_short_run():
    run = healthy(5)
    run.problems = ["3 lost"]
    assert judge(run) == (Outcome.FAILED, "FAILED: 3 lost")


def test_latency_counts_only_between_faults():
    report = {"steps": [{"text": "heal", "from": 0, "until": 1}, {"text": scenario.QUIET_STEP, "from": 1, "until": 3}],
              "latencies": [{"from": at, "until": at + 1, "acknowledged": count, "p50_ms": 5, "p99_ms": 9}
                            for at, count in enumerate([1, 1, 0, 1])]}
    assert lab.latencies(report) == {verdict.LATENCY_P50.name: [(1, 5)], verdict.LATENCY_P99.name: [(1, 9)]}


def test_no_seed_restarts_the_survivor():
    verbs = {line.split()[0] for seed in range(50) for line in scenario.draw(seed).splitlines()
             if f"broker {scenario.SURVIVOR}" in line or "the controller" in line}
    assert verbs == {"slow", "pause", "freeze", "cut", "reassign", "drain", "undrain", "unregister"}
