"""Topics, options, groups' positions and schemas follow the source, and a promotion waits for them."""

import concurrent.futures
import itertools
from typing import Any

from confluent_kafka import Consumer, Producer

from tests.harness.command import UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.link import (
    NO_TRANSACTION_TIMEOUT,
    commit,
    create_link,
    link_status,
    position,
    sync_status,
    wait_for_end,
    wait_for_note,
    wait_for_position,
)
from tests.support.schema_registry import fixed, registry_of

NO_SCHEMAS = ("--set", "schemas.topic=")


def described(cluster: Cluster, topic: str) -> Any:
    result = cluster.run("topic", "describe", topic, "-o", "json")
    return result.json[0] if result.code == 0 else None


def own_configs(cluster: Cluster, topic: str) -> dict[str, str]:
    return {name: row["value"] for name, row in described(cluster, topic)["config"].items() if row["from"] == "topic"}


def states(cluster: Cluster, link: str) -> dict[str, str]:
    return {topic["name"]: topic["state"] for topic in link_status(cluster, link)["topics"]}


def test_topics_partitions_and_options_follow(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "t-first", "-p", 2, "-c", "segment.ms=5000000", "-c", "min.insync.replicas=1")
    create_link(destination, "topics", source.address(), "t-*", "--exclude-topic", "t-tmp", *NO_SCHEMAS)
    wait_until(lambda: described(destination, "t-first"), "the copy exists")
    configs = own_configs(destination, "t-first")
    assert (configs["segment.ms"], configs["retention.ms"]) == ("5000000", "604800000")
    assert "min.insync.replicas" not in configs

    source("topic", "create", "t-tmp", "t-second", "-p", 1)
    source("topic", "alter", "t-first", "--partitions", 3)
    source("topic", "alter", "t-first", "-c", "retention.ms=-1", "--delete", "segment.ms")
    wait_until(lambda: "segment.ms" not in own_configs(destination, "t-first"), "the option is removed")
    wait_until(lambda: len(described(destination, "t-first")["partitions"]) == 3, "the copy has grown")
    assert own_configs(destination, "t-first")["retention.ms"] == "-1"
    wait_until(lambda: sync_status(destination, "topics", "topics").get("count") == 2, "two topics are synced")
    assert list(states(destination, "topics")) == ["t-first", "t-second"]


def test_a_topic_that_exists_here_is_kept_and_holds_up_only_the_whole_link(source: Cluster,
                                                                           destination: Cluster) -> None:
    source("topic", "create", "c-taken", "c-free", "-p", 2)
    destination("topic", "create", "c-taken", "-p", 1)
    create_link(destination, "clash", source.address(), "c-*", *NO_SCHEMAS)
    wait_for_note(destination, "clash", "topics", "c-taken")
    assert "exists here" in destination("link", "promote", "clash", "--timeout", 1, code=UNMET).err
    assert states(destination, "clash") == {"c-free": "copying"}
    destination("link", "promote", "clash", "--topic", "c-free")
    destination.produce("c-free", ["here"])
    assert len(described(destination, "c-taken")["partitions"]) == 1

    destination("link", "alter", "clash", "--exclude-topic", "c-taken")
    destination("link", "promote", "clash")
    assert link_status(destination, "clash")["state"] == "finished"


def test_positions_follow_within_the_copy_and_without_their_epoch(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "p", "-p", 1)
    source.produce("p", ["a", "b", "c"])
    with source.connect() as connection:
        commit(connection, "p-zero", "p", 0, epoch=50, metadata="mine")
        commit(connection, "p-ahead", "p", 5)
        commit(connection, "excluded", "p", 1)
        create_link(destination, "positions", source.address(), "p", *NO_SCHEMAS)
        wait_for_position(destination, "p-zero", "p", 0, "mine")
        wait_for_position(destination, "p-ahead", "p", 3)
        source.produce("p", ["d", "e", "f"])
        wait_for_position(destination, "p-ahead", "p", 5)
        commit(connection, "p-ahead", "p", 1)
        wait_for_position(destination, "p-ahead", "p", 1)
    with destination.connect() as connection:
        assert position(connection, "excluded", "p") is None


def test_a_group_that_moves_before_the_promotion_keeps_its_place(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "early", "-p", 1)
    source.produce("early", ["a", "b", "c"])
    with source.connect() as connection:
        commit(connection, "early-readers", "early", 1)
    create_link(destination, "early", source.address(), "early", *NO_SCHEMAS)
    wait_for_position(destination, "early-readers", "early", 1)
    consumer = Consumer({"bootstrap.servers": destination.address(), "group.id": "early-readers"})
    consumer.subscribe(["early"])
    assert [consumer.poll(TIMEOUT_SECONDS).value() for _ in range(2)] == [b"b", b"c"]
    wait_for_note(destination, "early", "groups", "members here")
    consumer.close()
    wait_for_note(destination, "early", "groups", "read further here")
    destination("link", "promote", "early")
    with destination.connect() as connection:
        assert (position(connection, "early-readers", "early") or [None])[0] == 3


def test_a_promotion_waits_for_transactions_and_groups_at_the_source(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "w-open", "w-idle", "-p", 1)
    producer = Producer({"bootstrap.servers": source.address(), "transactional.id": "w", **NO_TRANSACTION_TIMEOUT})
    producer.init_transactions(TIMEOUT_SECONDS)
    producer.begin_transaction()
    producer.produce("w-open", b"undecided")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    create_link(destination, "waits", source.address(), "w-*", *NO_SCHEMAS,
                "--set", "sync.groups.interval.ms=600000", "--set", "promote.quiet.ms=500")
    wait_for_end(destination, "w-open", 1)
    with concurrent.futures.ThreadPoolExecutor() as pool, source.connect() as connection:
        promoting = pool.submit(destination, "link", "promote", "waits", "--timeout", TIMEOUT_SECONDS)
        wait_for_note(destination, "waits", "promotion", "a transaction is open at the source: w-open-0")
        offsets = itertools.count(1)

        def names_the_group() -> bool:
            commit(connection, "w-readers", "w-open", next(offsets))
            return "still read at the source: w-readers" in sync_status(destination, "waits", "promotion")["error"]

        wait_until(names_the_group, "the promotion waits for the group")
        assert states(destination, "waits") == {"w-idle": "draining", "w-open": "draining"}
        commit(connection, "w-readers", "w-open", 2)
        source("topic", "create", "w-late", "-p", 1)
        source.produce("w-late", ["late"])
        producer.commit_transaction(TIMEOUT_SECONDS)
        promoting.result()
    assert (destination.consume("w-open"), destination.consume("w-late")) == (["undecided"], ["late"])
    with destination.connect() as connection:
        assert position(connection, "w-readers", "w-open") == (2, -1, "")


def test_schemas_keep_their_ids_and_are_read_only_until_the_promotion(source: Cluster, destination: Cluster) -> None:
    there, here = registry_of(source), registry_of(destination)
    there.register("dropped", 1)
    there.call("DELETE", "/subjects/dropped")
    there.call("DELETE", "/subjects/dropped?permanent=true")
    first = there.register("s-value", 2)
    create_link(destination, "schemas", source.address(), "s", "--from", "latest")
    wait_until(lambda: here("GET", f"/schemas/ids/{first}")[0] == 200, "the schema is copied")
    assert here.register("s-value", 2) == first
    status, body = here("POST", "/subjects/other/versions", fixed(3))
    assert (status, body["error_code"]) == (422, 42205) and "link promote schemas" in body["message"]

    last = there.register("later", 4)
    destination("link", "promote", "schemas")
    assert here.call("GET", "/subjects/later/versions/1")["id"] == last
    assert here.register("other", 3) == last + 1
