"""A standby takes over, its lost primary returns as its copy, and later takes over again."""

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.link import (
    QUICK,
    commit,
    create_link,
    partition_status,
    stored_batches,
    wait_for_end,
    wait_for_position,
)
from tests.support.schema_registry import registry_of


def wait_for_subjects(cluster: Cluster, *subjects: str) -> None:
    registry = registry_of(cluster)
    wait_until(lambda: registry("GET", "/subjects") == (200, list(subjects)), f"the registry has {subjects}")


def test_records_positions_and_schemas_go_there_and_back(source: Cluster, destination: Cluster) -> None:
    primary, standby = source, destination
    primary("topic", "create", "orders", "-p", 1)
    primary.produce("orders", ["a", "b"])
    registry_of(primary).register("shared", 1)
    create_link(standby, "dr", primary.address(), "orders")
    wait_for_end(standby, "orders", 2)
    wait_for_subjects(standby, "shared")
    standby("link", "failover", "dr", "--yes")

    primary.produce("orders", ["lost 1", "lost 2"])
    reused_id = registry_of(primary).register("lost", 2)
    standby.produce("orders", ["c", "d", "e"])
    assert registry_of(standby).register("kept", 3) == reused_id
    registry_of(standby).register("more", 4)
    with primary.connect() as old, standby.connect() as new:
        for group in ("moved", "left-behind"):
            commit(old, group, "orders", 4, epoch=0)
        commit(new, "moved", "orders", 3)
    primary("link", "reverse", "dr", "--source", standby.address(), "--yes", *QUICK)
    wait_for_end(primary, "orders", 5)
    assert partition_status(primary, "dr", "orders")["reversal_offset"] == 2
    assert stored_batches(primary.port, "orders") == stored_batches(standby.port, "orders")
    wait_for_position(primary, "moved", "orders", 3)
    wait_for_position(primary, "left-behind", "orders", 2)  # it returns to the cut
    wait_for_subjects(primary, "kept", "more", "shared")

    primary("link", "promote", "dr")
    primary.produce("orders", ["f"])
    standby("link", "reverse", "dr", "--source", primary.address(), "--yes")
    wait_for_end(standby, "orders", 6)
    assert standby.consume("orders") == list("abcdef")
