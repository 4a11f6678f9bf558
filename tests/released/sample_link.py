"""A paused link in a sample: one topic is still its copy, and one was failed over."""

import base64
import pathlib
from typing import Any

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.link import append, create_link, link_status, running_moldau, wait_for_end, wait_for_syncs

LINK, COPY, PROMOTED = "old", "linked-copy", "linked-promoted"
PRODUCER = 4001
IN_2100_MS = 4_102_444_800_000  # so that the producer never expires
KEPT = ("--set=retention.ms=-1", "--set=message.timestamp.after.max.ms=9223372036854775807")
POLICY_VIOLATION = 44


def numbered(value: str, epoch: int, sequence: int) -> bytes:
    return bytes(batch(value.encode(), producer=(PRODUCER, epoch, sequence), timestamp=IN_2100_MS))


def states(cluster: Cluster) -> dict[str, str]:
    return {topic["name"]: topic["state"] for topic in link_status(cluster, LINK)["topics"]}


def write(cluster: Cluster, source_folder: pathlib.Path) -> dict[str, Any]:
    """Both clusters have a producer with the same id, the source's with the higher epoch."""
    with running_moldau(source_folder) as source:
        for topic in (COPY, PROMOTED):
            source("topic", "create", topic, "-p", 1, *KEPT)
            for sequence in range(3):
                assert append(source, topic, numbered(f"copied {sequence}", 5, sequence)) == (0, sequence)
        create_link(cluster, LINK, source.address(), "linked-*")
        for topic in (COPY, PROMOTED):
            wait_for_end(cluster, topic, 3)
        # Both are reported at intervals, and stay unknown if the link is paused first.
        wait_for_syncs(cluster, LINK, "topics")
        wait_until(lambda: link_status(cluster, LINK)["lag_ms"] is not None, "the lag is reported")
        cluster("link", "failover", LINK, "--topic", PROMOTED, "--yes")
        cluster("link", "pause", LINK)
    own = numbered("own", 0, 0)
    assert append(cluster, PROMOTED, own) == (0, 3)
    return {"states": states(cluster), "own": base64.b64encode(own).decode(),
            "records": {topic: cluster.consume(topic) for topic in (COPY, PROMOTED)}}


def check(cluster: Cluster, written: dict[str, Any]) -> None:
    assert states(cluster) == written["states"]
    assert {topic: cluster.consume(topic) for topic in (COPY, PROMOTED)} == written["records"]
    assert append(cluster, COPY, numbered("rejected", 5, 3))[0] == POLICY_VIOLATION
    assert append(cluster, PROMOTED, base64.b64decode(written["own"])) == (0, 3)
    assert append(cluster, PROMOTED, numbered("next", 0, 1)) == (0, 4)
