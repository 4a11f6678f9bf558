"""The members and the offsets of a share group on three brokers, as plain bytes."""

from collections.abc import Iterator

import pytest

from tests.harness.local import Cluster
from tests.support import calls
from tests.support.cluster_state import ALL
from tests.support.share import ACCEPT, Member
from tests.support.share_group import Group

UNKNOWN_PARTITION, LEADER_NOT_AVAILABLE, NOT_EMPTY, NOT_FOUND = 3, 5, 68, 69
JOBS = 10


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Broker N leads `jobs-N`, so that most end offsets are on another broker than the coordinator."""
    cluster = Cluster(tmp_path_factory.mktemp("share-groups") / "cluster", brokers=3)
    cluster.start("--set=share.coordinator.state.topic.num.partitions=3", "--set=offsets.topic.num.partitions=3",
                  "--set=balancer.enable=false", "--set=share.coordinator.write.timeout.ms=50000")
    with cluster.connect() as connection:
        for broker in ALL:
            calls.create_on(connection, f"jobs-{broker}", [broker])
            cluster.produce(f"jobs-{broker}", [f"job-{i}" for i in range(JOBS)])
    yield cluster
    cluster.close()


def consume(group: Group) -> tuple[int, int, int]:
    """Joins, accepts the records of `jobs-1` and leaves. Returns their range and delivery count."""
    topic = group.join("jobs-1")
    with group.cluster.connect(1) as connection:
        member = Member(connection, group.name, "ann", topic)
        [(first, last, count)] = member.fetch().acquired
        assert member.acknowledge((first, last, ACCEPT)) == 0
    group.heartbeat(-1)
    return first, last, count


def test_offsets_are_set_described_and_deleted(cluster: Cluster) -> None:
    group = Group(cluster, "offsets")
    assert [group.alter(f"jobs-{broker}", broker + 1) for broker in ALL] == [0, 0, 0]
    assert group.offsets() == {"jobs-0": (1, 9, 0), "jobs-1": (2, 8, 0), "jobs-2": (3, 7, 0)}
    assert [group.alter("none", 0), group.alter("jobs-0", 0, partition=1)] == [UNKNOWN_PARTITION] * 2
    assert [group.delete_offsets("jobs-0"), group.delete_offsets("jobs-0")] == [0, UNKNOWN_PARTITION]
    assert sorted(group.offsets()) == ["jobs-1", "jobs-2"]

    group.join("jobs-0")
    assert group.describe() == (0, "Stable")
    assert group.offsets()["jobs-0"] == (-1, -1, 0)
    assert [group.alter("jobs-0", 0), group.delete_offsets("jobs-0"), group.delete()] == [NOT_EMPTY] * 3
    group.heartbeat(-1)
    assert group.delete() == 0
    assert (group.describe()[0], group.offsets()) == (NOT_FOUND, {})


def test_the_leader_follows_a_recreated_group_and_a_reset(cluster: Cluster) -> None:
    group = Group(cluster, "resets")
    assert group.alter("jobs-1", 6) == 0
    assert consume(group) == (6, 9, 1)
    assert group.offsets() == {"jobs-1": (10, 0, 0)}

    # The new group uses the same state epoch as the old one.
    assert group.delete() == 0
    assert group.alter("jobs-1", 4) == 0
    assert consume(group) == (4, 9, 1)

    assert group.alter("jobs-1", 2) == 0
    assert consume(group) == (2, 9, 1)


def test_the_lag_is_unknown_without_a_leader(cluster: Cluster) -> None:
    group = Group(cluster, "leaderless")
    victim = (group.coordinator + 1) % len(ALL)
    assert group.alter(f"jobs-{victim}", 3) == 0
    cluster.local("kill", victim)
    assert group.offsets() == {f"jobs-{victim}": (3, -1, LEADER_NOT_AVAILABLE)}
