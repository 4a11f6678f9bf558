"""A broker with another bucket or key, and a clone, change nothing in the bucket."""

import shutil

import pytest

from tests.cluster.bucket import tiered
from tests.cluster.bucket.site import Site
from tests.harness.command import ERROR, OK, USAGE, moldau
from tests.harness.waiting import wait_until

VALUES = tiered.values(0, 200)


def wait_for_warning(site, text):
    wait_until(lambda: text in moldau("cluster", "status", "-b", site.addresses()).err, f"the status says {text!r}")


@pytest.mark.parametrize("mistake", ["key", "folder"])
def test_the_others_take_the_backups_of_a_broker_that_differs(mistake, tmp_path, store):
    with Site(tmp_path / "site", store) as site:
        site.serve()
        site.back_up()
        site.kill(0)
        unmounted = store.another_url("unmounted")
        setting = tiered.key_setting(tmp_path / "odd", "b") if mistake == "key" else f"bucket.url={unmounted}"
        site.add_properties(0, setting + "\n")
        site.serve(0)
        wait_for_warning(site, f"at {site.address(0)}, ")
        for verb in ("create", "list"):
            assert moldau("backup", verb, "-b", site.address(0)).code == OK
        site("broker", "alter", "--all", "--set", "backup.interval.ms=500", "--set", "backup.retention.ms=0")
        site.wait_for_log(1, "expired backups", 2)
        site("broker", "alter", "--all", "--set", "backup.interval.ms=0")
        assert "is complete" not in site.log(0).rpartition("ready: ")[2]
        assert not list((tmp_path / "unmounted").iterdir())
        site.end()
        site.offline("backup", "verify", node=1)


def test_a_broker_that_was_forgotten_in_a_move_of_the_bucket_stops_writing(tmp_path, store):
    with Site(tmp_path / "site", store) as site:
        site.serve()
        site.back_up()
        site.end()
        shutil.copytree(store.path, tmp_path / "moved")
        for node in (1, 2):
            site.add_properties(node, f"bucket.url={tmp_path}/moved\n")
        site.serve()
        wait_for_warning(site, f"at {site.address(0)}, the other brokers write to another copy")
        site("broker", "alter", "--all", "--set", "backup.interval.ms=500")
        site.wait_for_log(1, "backup 2 is")
        assert len(store.keys("backups/manifests")) == 1


@pytest.fixture
def single(tmp_path, store):
    """With tiered records."""
    with Site(tmp_path / "single", store, ids=[0]) as node:
        node.serve()
        tiered.create(node, "events")
        node.produce("events", VALUES, "--batch", 10)
        node.wait_until_off_disk("events")
        yield node


def test_only_an_operator_writes_a_lost_marker_and_only_beside_the_records(single, store):
    marker = store.path / "moldau-bucket.properties"
    text = marker.read_text()
    marker.unlink()
    single.end()
    single.serve()
    wait_for_warning(single, "moldau bucket claim")
    assert not marker.exists()
    assert "--yes" in single("bucket", "claim", 0, code=USAGE).err
    with store.down():
        store.path.mkdir()
        assert "lacks the tiered records" in single("bucket", "claim", 0, "--yes", code=ERROR).err
        store.path.rmdir()
    single("bucket", "claim", 0, "--yes")
    assert marker.read_text() == text
    single.wait_for_log(0, "bucket usable again")
    single.back_up()


def test_a_lost_key_is_replaced_only_by_a_claim(single, tmp_path):
    single("topic", "delete", "events", "--erase")
    single.end()
    tiered.key_setting(tmp_path / "keys", "b")
    single.serve()
    assert "is not in bucket.key.file" in single("backup", "create", code=ERROR).err
    single("bucket", "claim", 0, "--yes")
    single.back_up()


def test_a_clone_deletes_nothing(single, store, tmp_path):
    with Site(tmp_path / "clone", store, ids=[0]) as clone:
        single.end()
        shutil.copytree(single.home(0) / "data", clone.home(0) / "data")
        single.serve()
        clone.serve()
        clone("topic", "alter", "events", "--set", "retention.ms=1")
        wait_for_warning(clone, "a copy of this broker's disk")
        assert "a copy of this broker's disk" in clone("backup", "create", code=ERROR).err
    assert single.consume("events") == VALUES
    single.back_up()
