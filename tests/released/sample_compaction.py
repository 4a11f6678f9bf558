"""A topic in a sample that the release itself has compacted."""

from typing import Any

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until

TOPIC = "prices"
OPTIONS = ("--set=log.cleaner.backoff.ms=100",)
KEYS, ROUNDS = 5, 8


def records(cluster: Cluster) -> list[dict[str, Any]]:
    found = cluster("consume", TOPIC, "-e", "-o", "json").json_lines
    return [record for record in found if record["key"] != "filler"]


def compacted(cluster: Cluster) -> list[dict[str, Any]]:
    """Waits until the leader has only one record per key, and returns the records."""
    def is_compacted() -> bool:
        cluster.produce(TOPIC, [f"filler:{600 * 'x'}"], "-K", ":")  # only closed segments are compacted
        return len(records(cluster)) <= KEYS
    wait_until(is_compacted, f"{TOPIC} is compacted")
    return records(cluster)


def write(cluster: Cluster) -> list[dict[str, Any]]:
    options = ("cleanup.policy=compact", "segment.bytes=1024", "min.cleanable.dirty.ratio=0.01")
    cluster("topic", "create", TOPIC, "-p", 1, "-r", cluster.brokers, *(f"--set={option}" for option in options))
    lines = [f"{key}:round {number} {50 * 'x'}" for number in range(ROUNDS) for key in range(KEYS)]
    cluster.produce(TOPIC, lines, "-K", ":", "--batch", 3)
    return compacted(cluster)
