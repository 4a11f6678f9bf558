"""bench/replication/slow_disk.py finds when the median latency is back."""

import math

import pytest

from bench.replication.slow_disk import slow_seconds


@pytest.mark.parametrize(("medians", "seconds"), [
    ([5, 10, 5, 5], 0),
    ([900, 5, 11, 5], 3),
    ([-1, -1, 5, 5], 2),
    ([5, 5, 5, 900], math.inf)])
def test_the_last_slow_or_empty_slice_counts(medians, seconds):
    rows = [{"until": 10 + index, "p50_ms": median} for index, median in enumerate([900, *medians, 900])]
    report = {"steps": [{"kind": "load"}, {"kind": "fault", "from": 10, "healed": 14}],
              "faults": [{"before": {"p50_ms": 5}}], "latencies": rows}
    assert slow_seconds(report) == seconds
