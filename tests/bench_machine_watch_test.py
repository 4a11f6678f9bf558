"""bench/common/machine_watch.py tells a disk that stands still from one that is busy or idle."""

import pytest

from bench.common.machine_watch import DiskSample, stalled_seconds


@pytest.mark.parametrize(("rows", "stalled_ms"), [
    pytest.param([(at, 7, 0) for at in range(0, 100, 5)], 0, id="idle"),
    pytest.param([(at, at, 30) for at in range(0, 100, 5)], 0, id="busy"),
    pytest.param([(0, 7, 0), (5, 7, 1), (10, 7, 1), (15, 8, 0)], 0, id="a short request"),
    pytest.param([(0, 7, 0), *((at, 7, 1) for at in range(5, 80, 5)), (80, 8, 0)], 75, id="a long request"),
    pytest.param([(at, 7, 1) for at in range(0, 55, 5)], 50, id="a request that never ends"),
    pytest.param([(0, 7, 0), (5, 7, 0), (65, 7, 0), (70, 7, 0)], 60, id="a stopped machine")])
def test_only_long_intervals_without_progress_count(rows, stalled_ms):
    samples = [DiskSample(at / 1000, completed, in_flight) for at, completed, in_flight in rows]
    assert 1000 * stalled_seconds(samples) == pytest.approx(stalled_ms)
