"""A partition that gains segments throughout the run. They must cost neither memory nor descriptors."""

from tests.harness.local import Cluster
from tests.soak.client import Client
from tests.support import calls
from tests.support.batches import batch

TOPIC = "segments"
SEGMENT_BYTES = 16_384
VALUE_BYTES = SEGMENT_BYTES // 2  # no two batches fit in one segment


class Segments(Client):
    counters = ("segments kept on disk",)
    pause_seconds = 0.3

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.acknowledged: set[int] = set()
        cluster("topic", "create", TOPIC, "--partitions", 1, "-c", f"segment.bytes={SEGMENT_BYTES}",
                "-c", "retention.ms=-1", "-c", "remote.storage.enable=false")

    def step(self, turn: int) -> None:
        with self.connect_to_leader(TOPIC) as connection:
            error, _ = calls.produce(connection, TOPIC, batch(str(turn).ljust(VALUE_BYTES).encode()))
        assert error == 0, f"produce: error {error}"
        self.acknowledged.add(turn)
        self.work[self.counters[0]] += 1

    def verify(self) -> None:
        self.check_none_lost(TOPIC, self.acknowledged - set(map(int, self.cluster.consume(TOPIC))))
