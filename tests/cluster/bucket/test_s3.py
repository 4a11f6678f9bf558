"""Every kind of request to a store, on an S3 server that checks signatures."""

import contextlib

import pytest

from tests.cluster.bucket import tiered
from tests.cluster.bucket.site import Site
from tests.cluster.bucket.stores import S3Proxy
from tests.harness.waiting import wait_until
from tests.support.registries import Skip


@pytest.fixture
def store(tmp_path):
    try:
        server = S3Proxy(tmp_path / "store")
    except Skip as reason:
        pytest.skip(f"S3Proxy: {reason}")
    with contextlib.closing(server):
        yield server


def test_a_tiered_topic_is_read_backed_up_deleted_and_restored(store, tmp_path):
    values = tiered.values(0, 200)
    with Site(tmp_path / "site", store, ids=[0]) as site:
        site.serve()
        tiered.create(site, "events")
        site.produce("events", values, "--batch", 10)
        site.wait_until_off_disk("events")
        assert site.consume("events") == values
        site.back_up()
        assert store.keys()
        site("topic", "alter", "events", "--set", "retention.ms=1")
        wait_until(lambda: not store.keys(), "the tier's objects are deleted")

        site.destroy()
        site.restore()
        assert site.consume("events") == values


def test_rejected_credentials_are_named_and_can_be_replaced(cluster, store):
    keys = store.path.with_name("credentials")
    right = keys.read_text()
    keys.write_text(right.replace("secret/", "wrong/"))
    tiered.start(cluster, store)
    wait_until(lambda: "check the credentials" in cluster.log(), "the cause is logged")
    wait_until(lambda: "check the credentials" in cluster("cluster", "status").err, "the status warns")
    keys.write_text(right)
    wait_until(lambda: "bucket usable again" in cluster.log(), "the new credentials are used")
    wait_until(lambda: "bucket" not in cluster("cluster", "status").err, "the warning ends")
    assert "of+the" not in cluster.log()
