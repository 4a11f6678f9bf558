"""An operator's mistakes with links lose no records, or are refused."""

import pathlib

from tests.cluster.transactions.test_transactions import producer
from tests.harness.command import UNMET, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls
from tests.support.link import (
    NO_TRANSACTION_TIMEOUT,
    QUICK,
    create_link,
    link_status,
    running_moldau,
    wait_for_end,
    wait_for_failure,
    wait_for_note,
    wait_for_syncs,
)
from tests.support.wire import Body


def reversal(topic: str, source: Cluster) -> tuple[str, ...]:
    return ("link", "reverse", topic, "--source", source.address(), "--topic", topic, *QUICK)


def set_aside(cluster: Cluster, topic: str) -> list[str]:
    shown = moldau("partition", "set-aside", "show", topic, "-p", 0, "--dir", cluster.folder, "-o", "json")
    return [record["value"] for record in shown.json_lines]


def new_producer_id(cluster: Cluster) -> int:
    with cluster.connect() as connection:
        response = connection.call(Body("InitProducerId", 0).string(None).i32(1000))
    response.i32()
    assert response.i16() == 0
    return int(response.i64())


def test_a_reversal_keeps_the_history_that_the_standby_lacks(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "ledger", "-p", 1)
    source.produce("ledger", ["a", "b"])
    create_link(destination, "ledger", source.address(), "ledger", "--from", "latest", "--wait")
    destination("link", "failover", "ledger", "--yes")
    destination("topic", "alter", "ledger", "-c", "retention.ms=7654321")
    destination.produce("ledger", ["c"])
    assert source(*reversal("ledger", destination), "--dry-run", "-o", "json").json["kept_history"] == 2
    assert "ledger" not in source("link", "list").out
    source(*reversal("ledger", destination), "--yes", "--wait")
    assert source.consume("ledger") == ["a", "b", "c"]
    assert "7654321" not in source("topic", "describe", "ledger", "-o", "json").out
    source("link", "verify", "ledger", "--full")


def test_below_level_13_a_reversal_needs_the_option_for_history(destination: Cluster, tmp_path: pathlib.Path) -> None:
    with running_moldau(tmp_path / "primary") as primary:
        primary("cluster", "features", "downgrade", "--feature", "metadata.version=12")
        primary("topic", "create", "annals", "-p", 1)
        primary.produce("annals", ["a", "b"])
        create_link(destination, "annals", primary.address(), "annals", "--from", "latest", "--wait")
        destination("link", "failover", "annals", "--yes")
        assert "follow.log.start=false" in primary(*reversal("annals", destination), "--yes", code=UNMET).err
        primary(*reversal("annals", destination), "--yes", "--wait", "--set", "follow.log.start=false")
        assert primary.consume("annals") == ["a", "b"]


def test_a_torn_transaction_is_set_aside_whole(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "bookings", "-p", 1)
    bank = producer(source, "bank", **NO_TRANSACTION_TIMEOUT)
    bank.begin_transaction()
    bank.produce("bookings", "debit")
    assert bank.flush(TIMEOUT_SECONDS) == 0
    source.produce("bookings", ["copied"])
    create_link(destination, "bookings", source.address(), "bookings", "--wait")
    destination("link", "failover", "bookings", "--yes")
    bank.produce("bookings", "credit")
    bank.commit_transaction(TIMEOUT_SECONDS)
    wait_for_end(source, "bookings", 4)
    done = source(*reversal("bookings", destination), "--yes", "-o", "json").json
    assert done["set_aside"] == [{"topic": "bookings", "partition": 0, "first_offset": 0, "records": 2, "replicas": 1}]
    assert set_aside(source, "bookings") == ["debit", "credit"]
    assert "reversed 0 topics" in source(*reversal("bookings", destination), "--yes").out


def test_a_reversal_that_does_not_fit_changes_nothing(destination: Cluster, tmp_path: pathlib.Path) -> None:
    with running_moldau(tmp_path / "primary", "log.set.aside.bytes=100") as primary:
        primary("topic", "create", "large", "-p", 1)
        create_link(destination, "large", primary.address(), "large", "--wait")
        destination("link", "failover", "large", "--yes")
        primary.produce("large", ["lost"])
        assert "log.set.aside.bytes" in primary(*reversal("large", destination), "--yes", code=UNMET).err
        primary.produce("large", ["still writable"])
        assert primary.consume("large") == ["lost", "still writable"]


def test_a_drill_is_undone(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "drilled", "-p", 1)
    source.produce("drilled", ["before"])
    create_link(destination, "drilled", source.address(), "drilled*", "--wait")
    destination("link", "failover", "drilled", "--yes")
    destination.produce("drilled", ["drill"])
    source.produce("drilled", ["real 1", "real 2"])
    assert "--undo-failover" in destination(*reversal("drilled", source), "--yes", code=UNMET).err
    destination(*reversal("drilled", source), "--undo-failover", "--yes", "--wait")
    assert destination.consume("drilled") == ["before", "real 1", "real 2"]
    assert set_aside(destination, "drilled") == ["drill"]
    assert link_status(destination, "drilled")["options"]["topics.include"] == "drilled*"


def test_undoing_a_drill_names_the_records_that_it_deleted(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "thinned", "-p", 1)
    source.produce("thinned", ["a", "b", "c"])
    create_link(destination, "thinned", source.address(), "thinned", "--wait")
    destination("link", "failover", "thinned", "--yes")
    destination("topic", "trim", "thinned", "--to", 2, "--yes")
    undone = destination(*reversal("thinned", source), "--undo-failover", "--yes", "--wait")
    assert "will still lack: thinned-0 (offsets 0 to 1)" in undone.err
    destination("link", "pause", "thinned")
    destination("topic", "delete", "thinned")
    destination("link", "resume", "thinned")
    wait_for_end(destination, "thinned", 3)
    assert destination.consume("thinned") == ["a", "b", "c"]


def test_producer_ids_and_an_empty_start_outlast_a_restart(source: Cluster, tmp_path: pathlib.Path) -> None:
    source("topic", "create", "nightly", "-p", 1)
    with running_moldau(tmp_path / "standby") as standby:
        assert new_producer_id(standby) == 0
        create_link(standby, "nightly", source.address(), "nightly", "--wait")
        linked = new_producer_id(standby)
        assert linked >= 2**32
        standby.local("kill", 0)
        source.produce("nightly", ["a", "b"])
        source("topic", "trim", "nightly", "--to", 1, "--yes")
        standby.local("restart", 0)
        assert wait_for_failure(standby, "nightly", "nightly")["failure"] == "records_missed"
        assert new_producer_id(standby) > linked


def test_a_topic_without_a_copy_is_prevented_or_named(source: Cluster, destination: Cluster) -> None:
    create_link(destination, "pay", source.address(), "pay*")
    wait_for_syncs(destination, "pay", "new_topics")
    with destination.connect() as connection:
        assert calls.metadata(connection, "payments", create=True) == [3]
    for cluster in (destination, source):
        cluster("topic", "create", "payments", "-p", 1)
    wait_for_note(destination, "pay", "new_topics", "payments")
    assert link_status(destination, "pay")["condition"] == "incomplete"
    assert "payments" in destination("link", "failover", "pay", "--yes").err


def test_a_start_time_spares_tables_and_later_topics(source: Cluster, destination: Cluster) -> None:
    def write(topic: str, policy: str) -> None:
        source("topic", "create", topic, "-p", 1, "-c", f"cleanup.policy={policy}", "-c", "retention.ms=-1")
        source("produce", topic, "--input", "json", stdin='{"key": "k", "value": "old", "timestamp": 1000}\n')

    write("part-log", "delete")
    write("part-table", "compact")
    check = destination("link", "check", "--source", source.address(), "--topic", "part*", "--from", "latest",
                        "-o", "json").json
    assert [topic["records"] for topic in check["topics"]] == [0, 1]
    create_link(destination, "part", source.address(), "part*", "--from", "latest", "--wait")
    destination("link", "pause", "part")
    write("part-later", "delete")
    source.produce("part-log", ["new"])
    assert "paused, and 1 record behind" in destination("link", "verify", "part", code=UNMET).err
    destination("link", "resume", "part")
    wait_for_end(destination, "part-later", 1)
    wait_until(lambda: destination.consume("part-log") == ["new"], "only the new record is copied")
    assert destination.consume("part-table") == destination.consume("part-later") == ["old"]
