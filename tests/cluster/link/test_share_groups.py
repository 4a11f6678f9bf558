"""Share groups continue where they were at the source, with their options."""

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.link import SourceKafka, create_link, wait_for_note


def start_offset(cluster: Cluster | SourceKafka, group: str) -> int | None:
    """In the group's only partition."""
    if group not in [row["group"] for row in cluster("group", "list", "-o", "json").json]:
        return None
    rows = cluster("group", "describe", group, "-o", "json").json[0]["partitions"]
    return rows[0]["committed"] if rows else None


def check_move(source: Cluster | SourceKafka, address: str, destination: Cluster, topic: str) -> None:
    """Moves a share group that has a backlog."""
    group = f"{topic}-workers"
    source("topic", "create", topic, "-p", 1)
    source("produce", topic, stdin="a\nb\nc\nd\n")
    source("group", "config", group, "--set", "share.delivery.count.limit=3")
    source("group", "seek", group, topic, "--share", "--to", 3, "--yes")
    create_link(destination, topic, address, topic)
    wait_until(lambda: start_offset(destination, group) == 3, "the start offset is copied")
    source("group", "seek", group, topic, "--to", 1)
    wait_until(lambda: start_offset(destination, group) == 1, "the rewind is copied")
    assert destination("link", "verify", topic, "-o", "json").json["groups"] == 1

    source("group", "seek", group, topic, "--to", 2)
    destination("link", "promote", topic)
    assert destination("consume", topic, "--share", group, "--count", 2).out.split() == ["c", "d"]
    limit, = (row for row in destination("group", "config", group, "-o", "json").json
              if row["name"] == "share.delivery.count.limit")
    assert limit["value"] == "3"


def test_a_share_group_keeps_its_backlog_and_options(source: Cluster, destination: Cluster) -> None:
    check_move(source, source.address(), destination, "queue")


def test_a_share_group_that_has_read_further_here_keeps_its_place(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "early", "-p", 1)
    source.produce("early", ["a", "b", "c"])
    source("group", "seek", "early-workers", "early", "--share", "--to", 1, "--yes")
    create_link(destination, "early", source.address(), "early")
    wait_until(lambda: start_offset(destination, "early-workers") == 1, "the start offset is copied")
    assert destination("consume", "early", "--share", "early-workers", "--count", 2).out.split() == ["b", "c"]
    wait_for_note(destination, "early", "groups", "keep their place")
    assert start_offset(destination, "early-workers") == 3
