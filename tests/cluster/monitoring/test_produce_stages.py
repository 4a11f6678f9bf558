"""The stages of produces that fail."""

from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.batches import batch
from tests.support.cluster_state import others
from tests.support.web import Metrics

REQUEST_TIMED_OUT = 7


def test_a_batch_that_times_out_is_counted(three):
    def seconds_waited():
        metrics = Metrics(three, leader)
        return sum(metrics("moldau_produce_stage_seconds_sum", stage=stage)
                   for stage in ("append", "sync", "followers"))

    three.start("--set=broker.session.timeout.ms=60000", "--set=replica.lag.time.max.ms=60000",
                "--set=replica.slow.threshold.ms=60000")
    three("topic", "create", "orders", "-p", 1, "-r", 3)
    leader = three("topic", "describe", "orders", "-o", "json").json[0]["partitions"][0]["leader"]
    with three.connect(leader) as connection:
        wait_until(lambda: calls.produce(connection, "orders", batch(b"first"))[0] == 0, "the leader accepts a batch")
        before = seconds_waited()
        three.local("pause", others(leader)[0], "--machine")
        assert calls.produce(connection, "orders", batch(b"late"), timeout_ms=300)[0] == REQUEST_TIMED_OUT
    assert seconds_waited() - before > 0.29
