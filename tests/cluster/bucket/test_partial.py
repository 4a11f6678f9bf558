"""Backups and restores of a part of the cluster, and what they say about the rest."""

import time

import pytest

from tests.cluster.bucket import tiered
from tests.cluster.bucket.site import Site
from tests.harness.command import ERROR, UNMET, USAGE, moldau
from tests.harness.waiting import wait_until

OLD, NEW = tiered.values(0, 100), tiered.values(100, 10)


@pytest.fixture
def single(tmp_path, store):
    with Site(tmp_path / "single", store, ids=[0]) as node:
        node.serve()
        yield node


def fill(site, *topics):
    for topic in topics:
        site("topic", "create", topic, "-p", 1)
        site.produce(topic, OLD)


def test_an_offline_partition_is_named_and_the_backup_is_not_good(tmp_path, store):
    with Site(tmp_path / "site", store) as site:
        site.serve()
        fill(site, "orders")
        site("topic", "create", "scratch", "-p", 1, "-r", 1)
        site("partition", "move", "scratch:0", "--to", 2, "--wait")
        site.produce("scratch", OLD)
        good = site.back_up()
        site.produce("scratch", NEW)
        site.kill(2)
        site.produce("orders", NEW)
        assert site.back_up(code=UNMET)["first_gap"].startswith("scratch-0: ")
        site("broker", "alter", "--all", "--set", "backup.interval.ms=1h")
        status = ["cluster", "status", "-b", site.address(0)]
        wait_until(lambda: "incomplete in 1 partition, such as scratch-0" in moldau(*status).err, "the status warns")
        assert moldau(*status, "-o", "json").json["last_backup_ms"] == good["time_ms"]

        site.destroy()
        assert "incomplete in 1 partition" in site.offline("backup", "verify", code=UNMET).err
        site.offline("backup", "verify", good["id"])
        assert "incomplete in scratch-0" in site.offline("restore", "node", "--dry-run").err
        site.restore()
        assert site.consume("orders") == OLD + NEW
        assert site.consume("scratch") == OLD


def test_excluded_topics_come_back_without_records(single):
    fill(single, "orders", "tmp.a", "logs")
    single("broker", "alter", "--all", "--set", "backup.topics.exclude=tmp.*")
    assert single.back_up()["excluded_topics"] == 1
    assert "is excluded" in single.offline("restore", "topic", "tmp.a", "--as", "x", "-b", single.addresses(),
                                           code=ERROR).err
    single.destroy()
    assert "matches 'lgos'" in single.offline("restore", "node", "--exclude", "lgos", code=USAGE).err
    single.restore("--exclude", "logs")
    assert single.consume("orders") == OLD
    for topic in ("tmp.a", "logs"):
        partition, = single("topic", "describe", topic, "-o", "json").json[0]["partitions"]
        assert (partition["start"], partition["high_watermark"]) == (100, 100)


def test_a_restore_continues_with_the_partitions_that_are_left(single, store):
    single("topic", "create", "large", "-p", 1)
    single.produce("large", OLD * 2)
    single.back_up()
    large, = (store.path / key for key in store.keys("backups/") if ".records" in key)
    fill(single, "small")
    single.back_up()
    small, = {store.path / key for key in store.keys("backups/") if ".records" in key} - {large}
    single.destroy()
    intact = small.read_bytes()
    small.unlink()
    single.offline("restore", "node", code=ERROR)
    small.write_bytes(intact)
    large.unlink()
    single.restore()
    assert (single.consume("large"), single.consume("small")) == (OLD * 2, OLD)


@pytest.mark.parametrize("flags", [[], ["--copy-first"]])
def test_a_tier_needs_the_backup_until_it_is_copied(flags, single, store):
    tiered.create(single, "events")
    single.produce("events", OLD * 2, "--batch", 10)
    single.wait_until_off_disk("events")
    partition, = single("topic", "describe", "events", "-o", "json").json[0]["partitions"]
    assert partition["bucket_bytes"] >= 80_000
    single.back_up()
    single.destroy()
    single.offline("restore", "node", "--accept-gaps", *flags)
    with store.down():
        store.path.mkdir()
        single.serve()
        if flags:
            assert single.consume("events") == OLD * 2
        else:
            wait_until(lambda: "the restored backup is not in" in single("cluster", "status").err, "the status warns")
        store.path.rmdir()
    assert single.consume("events") == OLD * 2


def test_retention_pauses_from_each_backup_to_the_first_start(single, store):
    def pause():
        options = single("broker", "describe", 0, "-o", "json").json["config"]
        return [int(options[f"retention.pause.{end}.ms"]["value"]) for end in ("start", "end")]

    first = single.back_up()
    single.destroy("second")
    single.offline("restore", "node")
    started_ms = time.time() * 1000
    single.serve()
    start, end = pause()
    assert start == first["time_ms"] and end >= started_ms
    second = single.back_up()
    single.destroy("third")
    single.run("restore", "node", "--from", store.path.with_name("second"), "--config", single.properties(0))
    single.serve()
    assert pause()[0] == second["time_ms"] - (end - start)


def test_the_backup_of_a_table_stays_near_its_size(single):
    single.end()
    single.configure("log.cleaner.backoff.ms=50")
    single.serve()
    single("topic", "create", "table", "-p", 1, "-c", "cleanup.policy=compact", "-c", "segment.bytes=20000",
           "-c", "min.cleanable.dirty.ratio=0.01")
    for _ in range(8):
        single.produce("table", [f"{n}:{value}" for n, value in enumerate(OLD)], "-K", ":", "--batch", 10)
        wait_until(lambda: single.local_bytes("table") < 90_000, "the table is compacted")
        assert single.back_up()["bytes"] < 340_000


def test_the_error_for_a_deleted_topic_advises_to_undelete_it(single):
    fill(single, "orders")
    single("topic", "delete", "orders")
    for command in (["topic", "describe"], ["consume", "-e"]):
        assert "moldau topic undelete orders" in single(*command, "orders", code=ERROR).err
