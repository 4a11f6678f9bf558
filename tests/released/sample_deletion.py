"""A deleted topic in a sample, whose name a new topic has taken."""

from typing import Any

from tests.harness.local import Cluster

# It is kept however old the sample is, and however full the machine's disk.
OPTIONS = ("--set=deleted.topic.retention.ms=4102444800000", "--set=deleted.topic.min.free.percent=0")
TOPIC, UNDELETED, GROUP = "drafts", "drafts-old", "editors"
DELETED_VALUES, NEW_VALUES = [f"draft {number}" for number in range(10)], ["successor"]
COMMITTED = 4


def create(cluster: Cluster, values: list[str]) -> None:
    cluster("topic", "create", TOPIC, "-p", 1, "-r", cluster.brokers, "--set=retention.ms=-1")
    cluster.produce(TOPIC, values)


def described(cluster: Cluster, topic: str) -> Any:
    return cluster("topic", "describe", topic, "-o", "json").json[0]


def write(cluster: Cluster) -> dict[str, str]:
    create(cluster, DELETED_VALUES)
    cluster("group", "seek", GROUP, TOPIC, "--to", COMMITTED, "--yes")
    topic_id = described(cluster, TOPIC)["id"]
    cluster("topic", "delete", TOPIC)
    create(cluster, NEW_VALUES)
    return {"id": topic_id}


def check(cluster: Cluster, written: dict[str, str]) -> None:
    """The topic comes back with its id, options, records and the group's offset."""
    assert [row["id"] for row in cluster("topic", "list", "--deleted", TOPIC, "-o", "json").json] == [written["id"]]
    cluster("topic", "undelete", TOPIC, "--as", UNDELETED)
    topic = described(cluster, UNDELETED)
    assert (topic["id"], topic["config"]["retention.ms"]["value"]) == (written["id"], "-1")
    assert (cluster.consume(UNDELETED), cluster.consume(TOPIC)) == (DELETED_VALUES, NEW_VALUES)
    group, = cluster("group", "describe", GROUP, "-o", "json").json
    assert [(row["topic"], row["committed"]) for row in group["partitions"]] == [(UNDELETED, COMMITTED)]
