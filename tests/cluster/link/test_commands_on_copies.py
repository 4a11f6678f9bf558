"""Commands take into account that a topic is a copy, or that a group has moved."""

from confluent_kafka import Producer

from tests.harness.command import ERROR, UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS
from tests.support.link import NO_TRANSACTION_TIMEOUT, commit, create_link, wait_for_end, wait_for_position


def test_a_copy_has_no_hanging_transaction_and_names_its_link(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "open", "-p", 1)
    producer = Producer({"bootstrap.servers": source.address(), "transactional.id": "open", **NO_TRANSACTION_TIMEOUT})
    producer.init_transactions(TIMEOUT_SECONDS)
    producer.begin_transaction()
    producer.produce("open", b"a")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    create_link(destination, "standby", source.address(), "open")
    wait_for_end(destination, "open", 1)
    assert destination("transaction", "list", "--hanging", "--open-for", 0, "-o", "json").json == []
    assert "link 'standby'" in destination("topic", "trim", "open", "--to", 0, "--yes", code=ERROR).err
    producer.abort_transaction(TIMEOUT_SECONDS)


def test_only_a_groups_own_members_may_take_it_further_here(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "moved", "-p", 1)
    source.produce("moved", ["a", "b", "c"])
    with source.connect() as connection:
        for group in ("moved-readers", "moved-idle"):
            commit(connection, group, "moved", 1)
    create_link(destination, "moved", source.address(), "moved")
    for group in ("moved-readers", "moved-idle"):
        wait_for_position(destination, group, "moved", 1)
    assert destination("consume", "moved", "--group", "moved-readers", "--count", 2).out.split() == ["b", "c"]
    with destination.connect() as connection:
        commit(connection, "moved-idle", "moved", 3, epoch=0)
    report = destination("link", "verify", "moved", "-o", "json", code=UNMET).json
    assert [text.split(":")[0] for text in report["differences"]] == ["group moved-idle"]
    assert report["notes"] == ["group moved-readers is further here than at the source"]
    assert "keep their place" in destination("link", "promote", "moved").err
