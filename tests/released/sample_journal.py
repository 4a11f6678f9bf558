"""Records in a sample that only the journal has, as after a power loss."""

import itertools
import pathlib

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until

TOPIC, BUSY_TOPIC = "ticks", "busy"
VALUES = [f"tick {number}" for number in range(10)]
SYNCED = 2  # how many of the values are also in the segment


def start_journals(cluster: Cluster) -> None:
    """A broker creates its journal once its partitions sync often."""
    cluster("topic", "create", BUSY_TOPIC, "-p", 20, "-r", cluster.brokers)
    numbers = itertools.count()

    def started() -> bool:
        cluster.produce(BUSY_TOPIC, [f"{n}:" for n in itertools.islice(numbers, 500)], "--batch", 1, "-K", ":")
        # The file exists before the journal is in use.
        return all("partitions share a journal now" in cluster.log(broker) for broker in range(cluster.brokers))
    wait_until(started, "each broker has a journal")
    cluster("topic", "delete", BUSY_TOPIC)


def write(cluster: Cluster) -> dict[pathlib.Path, int]:
    """Returns the sizes of the topic's segments before the journal received their records."""
    cluster("topic", "create", TOPIC, "-p", 1, "-r", cluster.brokers, "--set=retention.ms=-1",
            f"--set=min.insync.replicas={cluster.brokers}")
    cluster.produce(TOPIC, VALUES[:SYNCED])
    topic_id = cluster("topic", "describe", TOPIC, "-o", "json").json[0]["id"]
    sizes = {path: path.stat().st_size for path in cluster.folder.glob(f"broker-*/data/{topic_id}.0/*.log")}
    assert len(sizes) == cluster.brokers
    start_journals(cluster)
    cluster.produce(TOPIC, VALUES[SYNCED:], "--batch", 2)
    return sizes


def lose_page_cache(sizes: dict[pathlib.Path, int]) -> None:
    """Discards the unsynced data, which the kernel still holds after kill -9."""
    for path, size in sizes.items():
        assert path.stat().st_size > size
        journal = (path.parents[1] / "journal").read_bytes()
        assert all(value.encode() in journal for value in VALUES[SYNCED:]), "they were synced in the segment"
        with path.open("r+b") as segment:
            segment.truncate(size)


def check(cluster: Cluster) -> None:
    assert cluster.consume(TOPIC) == VALUES
