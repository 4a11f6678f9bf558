"""Commands take into account that a topic is a copy, or that a group has moved."""

import time

from confluent_kafka import Producer

from tests.harness.command import ERROR, UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.link import (
    NO_TRANSACTION_TIMEOUT,
    commit,
    create_link,
    wait_for_end,
    wait_for_note,
    wait_for_position,
)


def test_a_copy_has_no_hanging_transaction_and_names_its_link(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "open", "-p", 1)
    producer = Producer({"bootstrap.servers": source.address(), "transactional.id": "open", **NO_TRANSACTION_TIMEOUT})
    producer.init_transactions(TIMEOUT_SECONDS)
    producer.begin_transaction()
    producer.produce("open", b"a")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    create_link(destination, "standby", source.address(), "open")
    wait_for_end(destination, "open", 1)
    assert destination("transaction", "list", "--hanging", "--open-for", 0.001, "-o", "json").json == []
    assert "link 'standby'" in destination("topic", "trim", "open", "--to", 0, "--yes", code=ERROR).err
    producer.abort_transaction(TIMEOUT_SECONDS)


def test_groups_that_have_moved_first_keep_their_place(source: Cluster, destination: Cluster) -> None:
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
    wait_for_note(destination, "moved", "groups", "moved-idle")
    report = destination("link", "verify", "moved", "-o", "json").json
    assert report["notes"] == [f"group moved-{name} is further here than at the source" for name in ("idle", "readers")]
    assert "keep their place" in destination("link", "promote", "moved").err


def test_verify_fails_if_a_group_needs_records_before_the_copys_start(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "late", "-p", 1)
    producer = Producer({"bootstrap.servers": source.address()})
    now = int(time.time() * 1000)
    for timestamp in (now - 1000, now):
        producer.produce("late", b"a", timestamp=timestamp)
        producer.flush(TIMEOUT_SECONDS)
    with source.connect() as connection:
        commit(connection, "late-readers", "late", 0)
    create_link(destination, "late", source.address(), "late", "--set", f"start={now}")
    wait_for_end(destination, "late", 2)
    wait_until(lambda: "the copy starts at 1" in destination.run("link", "verify", "late").err, "verify names it")
    assert "group late-readers" in destination("link", "verify", "late", code=UNMET).err
