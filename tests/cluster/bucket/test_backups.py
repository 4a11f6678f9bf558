"""Backups and restores as an operator uses them, with the usual mistakes."""

import shutil
import time

import pytest
from confluent_kafka import Producer

from tests.cluster.bucket import bank, tiered
from tests.cluster.bucket.site import Site
from tests.harness.command import ERROR, UNMET, USAGE, moldau
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.web import Metrics

OLD, NEW = tiered.values(0, 100), tiered.values(100, 10)


@pytest.fixture
def site(tmp_path, store):
    with Site(tmp_path / "site", store) as nodes:
        nodes.serve()
        yield nodes


@pytest.fixture
def single(tmp_path, store):
    """With one backup of a topic."""
    with Site(tmp_path / "single", store, ids=[0]) as node:
        node.serve()
        node("topic", "create", "events", "-p", 1)
        node.produce("events", OLD)
        node.back_up()
        yield node


def chunks(store):
    return sorted((store.path / "backups/data").glob("*.records.aes"))


def test_no_cut_tears_a_transaction(site):
    bank.open_bank(site)
    with bank.tellers_at_work(site, 1) as tellers:
        bank.wait_for_more(tellers, 5)
        backups = [site.back_up()["id"] for _ in range(8)]
    counts = []
    for backup in backups:
        site.offline("restore", "topic", "transfers", "--as", f"as-of-{backup}", "--backup", backup, "-b",
                     site.addresses())
        counts.append(sum(bank.audit_transfers(site, f"as-of-{backup}")[0]))
    assert counts == sorted(counts)
    assert counts[0] < counts[-1]


def test_backups_are_incremental_and_any_can_be_restored(single, store):
    single.produce("events", NEW)
    second = single.back_up()
    assert second["uploaded_bytes"] < second["bytes"] / 4
    assert [backup["id"] for backup in single("backup", "list", "-o", "json").json] == [1, 2]
    assert single.offline("backup", "list").out == single("backup", "list").out
    single("topic", "delete", "events", "--erase")
    single.back_up()

    restore = ["restore", "topic", "events", "-b", single.addresses(), "--as"]
    assert "An earlier one may have it" in single.offline(*restore, "events", code=ERROR).err
    single.offline(*restore, "events", "--backup", 2, "--dry-run")
    single.offline(*restore, "events", "--backup", 2)
    assert single("topic", "describe", "events", "-o", "json").json[0]["config"]["retention.ms"]["value"] == "-1"
    assert single.consume("events") == OLD + NEW
    assert "exists" in single.offline(*restore, "events", "--backup", 1, code=ERROR).err
    assert "or earlier" in single.offline(*restore, "other", "--backup", "2d", code=ERROR).err
    single.offline(*restore, "other", "--backup", "yesterday", code=USAGE)

    single.destroy()
    single.restore("--backup", 1)
    assert single.consume("events") == OLD


def test_a_restored_topic_has_its_keys_headers_timestamps_and_options(single):
    single("topic", "create", "table", "-p", 2, "-c", "cleanup.policy=compact", "-c",
           "message.timestamp.type=LogAppendTime")
    producer = Producer({"bootstrap.servers": single.addresses()})
    producer.produce("table", key="a", value="1", headers=[("h", b"v"), ("h", None)])
    producer.produce("table", key="b", value="")
    producer.produce("table", key="a", value=None)
    assert producer.flush(TIMEOUT_SECONDS) == 0
    single.back_up()
    single.offline("restore", "topic", "table", "--as", "copy", "-c", "retention.ms=1d", "-b", single.addresses())

    def records(topic):
        return sorted((r.partition(), r.offset(), r.key(), r.value(), r.headers(), r.timestamp()[1])
                      for r in bank.read_all(single, topic, 2))

    def options(topic):
        return single("topic", "describe", topic, "-o", "json").json[0]["config"]

    assert records("copy") == records("table")
    assert options("copy") == options("table") | {"retention.ms": {"from": "topic", "value": "86400000"}}


def test_damage_is_found_and_never_restored(single, store):
    chunk, = chunks(store)
    chunk.write_bytes(chunk.read_bytes()[:-100] + bytes(100))
    assert "events-0, offsets 0 to 99" in single.offline("backup", "verify", code=UNMET).out
    single.back_up()  # checks its objects, and copies the damaged one again
    single.offline("backup", "verify")
    chunks(store)[1].unlink()
    single.offline("backup", "verify", 2, code=UNMET)
    single.back_up()  # copies what is missing again

    single.destroy()
    assert chunk.name in single.offline("restore", "node", "--backup", 1, code=ERROR).err
    single.start()
    assert single.processes.pop(0).wait(TIMEOUT_SECONDS) == ERROR
    assert "has not finished" in single.log(0)
    single.configure(f"bucket.url={store.another_url('second try')}")
    single.restore()
    assert single.consume("events") == OLD


def test_a_backup_after_a_change_of_the_key_does_not_need_the_old_one(single, tmp_path):
    single.end()
    tiered.key_setting(tmp_path / "keys", "b", "a")
    single.serve()
    single.back_up()
    third = single.back_up()
    assert third["uploaded_bytes"] < third["bytes"] / 4
    tiered.key_setting(tmp_path / "keys", "b")
    single.offline("backup", "verify", third["id"])


def test_a_restore_overwrites_nothing(single, store, tmp_path):
    assert "has data in" in single.offline("restore", "node", code=ERROR).err
    assert "nothing to restore" in single.offline("restore", "node", "--if-blank").out
    single.end()
    shutil.rmtree(single.home(0) / "data")
    assert "another prefix" in single.offline("restore", "node", code=ERROR).err
    assert "another prefix" in single.offline("restore", "node", "--set", f"bucket.url={store.path}/", code=ERROR).err
    single.configure(f"bucket.url={store.another_url('restored')}")
    wrong_key = tiered.key_setting(tmp_path / "wrong", "b")
    assert "not in bucket.key.file" in single.offline("restore", "node", "--set", wrong_key, code=ERROR).err
    plan = single.offline("restore", "node", "--dry-run")
    assert f"its directories: {single.home(0)}/data\n" in plan.out and "relative" not in plan.err
    plan = single.offline("restore", "node", "--dry-run", "--set", "log.dirs=blank")
    assert "log.dirs is a relative path" in plan.err
    assert not (single.home(0) / "data").exists()

    single.restore()
    single.end()
    shutil.rmtree(single.home(0) / "data")
    assert "restored with this bucket.url before" in single.offline("restore", "node", code=ERROR).err


def test_nodes_that_were_not_restored_lose_nothing(site):
    site("topic", "create", "events", "-p", 6)
    site.produce("events", OLD, "--batch", 5)
    site.back_up()
    site.destroy()
    site.offline("restore", "node", node=0)
    site.serve()
    site.wait_until_healthy()
    assert sorted(site.consume("events")) == sorted(OLD)
    site.kill(0)
    shutil.rmtree(site.home(0) / "data")
    assert "before" in site.offline("restore", "node", "--if-blank").out
    assert "runs at" in site.offline("restore", "node", "--if-blank", "--set", "bucket.url=").out
    site.serve(0)
    site.wait_until_healthy()
    assert sorted(site.consume("events")) == sorted(OLD)


def test_a_forgotten_node_with_an_only_replica_is_refused_until_it_is_restored(site):
    site("topic", "create", "events", "-p", 3, "-r", 1)
    site.produce("events", OLD, "--batch", 5)
    site.back_up()
    site.destroy()
    for node in (0, 1):
        site.offline("restore", "node", node=node)
    site.serve(0, 1)
    wait_until(lambda: site("controller", "status").out.count("voter") == 1, "node 1 votes")
    site.start(2)
    assert site.processes.pop(2).wait(TIMEOUT_SECONDS) == ERROR
    assert "was not restored" in site.log(2)
    shutil.rmtree(site.home(2) / "data")
    site.offline("restore", "node", node=2)
    site.serve(2)
    site.wait_until_healthy()
    assert sorted(site.consume("events")) == sorted(OLD)


def test_an_empty_cluster_with_the_old_id_takes_no_backup(single):
    single.configure(f"cluster.id={single('cluster', 'status', '-o', 'json').json['cluster']}")
    single.end()
    shutil.rmtree(single.home(0) / "data")
    single.serve()
    assert "an empty cluster with the old" in single("backup", "create", code=ERROR).err
    assert single.back_up("--full")["id"] == 2
    assert single.back_up()["id"] == 3


def test_backups_go_on_after_all_disks_were_replaced_one_by_one(site):
    site("topic", "create", "events", "-p", 1)
    site.produce("events", OLD)
    site.back_up()
    for node in (0, 1, 2):
        site.kill(node)
        shutil.rmtree(site.home(node) / "data")
        site.serve(node)
        site.wait_until_healthy()
    assert site.back_up()["id"] == 2


def test_three_brokers_are_restored_into_one(site, store, tmp_path):
    site("topic", "create", "events", "-p", 3, "-r", 2)
    site("topic", "create", "trimmed", "-p", 1)
    site("topic", "create", "emptied", "-p", 1)
    for topic in ("events", "trimmed", "emptied"):
        site.produce(topic, OLD, "--batch", 10)
    site("topic", "trim", "trimmed", "--to", 25, "--yes")
    site("topic", "trim", "emptied", "--to", "end", "--yes")
    assert site.consume("trimmed", "-g", "readers", "-n", 5) == OLD[25:30]
    site.back_up()
    with Site(tmp_path / "small", store, ids=[7]) as small:
        small.configure(f"bucket.url={store.another_url('small-bucket')}")
        assert "--brokers" in small.offline("restore", "node", node=7, code=ERROR).err
        small.restore("--brokers", 7)
        assert sorted(small.consume("events")) == sorted(OLD)
        assert small.consume("trimmed") == OLD[25:]
        assert small.consume("trimmed", "-g", "readers") == OLD[30:]
        small.produce("emptied", NEW)
        assert [record["offset"] for record in small("consume", "emptied", "-e", "-o", "json").json_lines][0] == 100


def test_queues_go_on_links_are_paused_and_deleted_topics_are_gone(single, cluster):
    cluster.start()
    cluster.produce("copied", OLD)
    single("link", "create", "upstream", "--source", cluster.address())
    wait_until(lambda: moldau("consume", "copied", "-e", "-b", single.addresses()).out.splitlines() == OLD, "a copy")
    single("group", "config", "workers", "--set", "share.auto.offset.reset=earliest")
    assert single("consume", "events", "--share", "workers", "-n", 100).out.splitlines() == OLD
    single.produce("events", NEW)
    single("topic", "create", "mistake")
    single("topic", "delete", "mistake")
    single.back_up()
    cluster.produce("copied", NEW)

    single.destroy()
    single.restore()
    assert single("consume", "events", "--share", "workers", "-n", 10).out.splitlines() == NEW
    assert single("topic", "list", "--deleted", "-o", "json").json == []
    assert single.consume("copied") == OLD
    single("link", "resume", "upstream")
    wait_until(lambda: single.consume("copied") == OLD + NEW, "the link goes on")


def test_the_schedule_and_retention_and_their_status(cluster):
    cluster.start("--bucket")
    assert cluster("cluster", "status", "-o", "json").json["last_backup_ms"] is None
    assert Metrics(cluster, 0)("moldau_backup_last_timestamp_seconds") == 0
    cluster.produce("events", OLD)
    cluster("broker", "alter", "--all", "--set", "backup.interval.ms=1000", "--set", "backup.retention.ms=0")
    wait_until(lambda: "deleted 1 expired backups" in cluster.log(), "a backup has replaced another")
    assert "last backup" in cluster("cluster", "status").out
    assert time.time() - TIMEOUT_SECONDS < Metrics(cluster, 0)("moldau_backup_last_timestamp_seconds") <= time.time()
    assert Metrics(cluster, 0)("moldau_backup_interval_seconds") == 1

    (cluster.folder / "bucket").rename(cluster.folder / "unmounted")
    (cluster.folder / "bucket").mkdir()
    assert "mount its folder" in cluster("backup", "create", code=ERROR).err
    wait_until(lambda: "mount its folder" in cluster("cluster", "status").err, "the status warns")
    verified = moldau("backup", "verify", "--from", "unmounted", "--set", "bucket.key.file=bucket.key",
                      cwd=cluster.folder)
    assert "is intact" in verified.out, verified


def test_status_names_each_broker_with_a_wrong_bucket(site, tmp_path):
    def named():
        warning = moldau("cluster", "status", "-b", site.address(0)).err.partition("unusable: ")[2].partition("\n")[0]
        return [node for node in site.ids if site.address(node) in warning]

    for node in (1, 2):
        site.kill(node)
        site.add_properties(node, f"bucket.url={tmp_path}/typo\n")
        site.serve(node)
    wait_until(lambda: named() == [1, 2], "the status warns")


def test_a_backup_needs_a_bucket_and_a_key(cluster, store):
    cluster.start()
    assert "no bucket.url" in cluster("backup", "create", code=ERROR).err
    cluster.local("stop")
    tiered.start(cluster, store)
    assert "need bucket.key.file" in cluster("backup", "create", code=ERROR).err
