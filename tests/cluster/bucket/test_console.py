"""The console and the metrics show the bucket, the backups and the deleted topics."""

from tests.cluster.bucket import tiered
from tests.harness.paths import ROOT
from tests.harness.ports import http_port
from tests.support.browser import Browser
from tests.support.web import Metrics


def test_tiered_bytes_backups_and_deleted_topics_are_shown(cluster):
    cluster.start("--bucket", *(f"--set={option}" for option in tiered.QUICK))
    tiered.create(cluster, "clicks")
    tiered.fill(cluster, "clicks")
    tiered.wait_until_off_disk(cluster, "clicks", 150)
    cluster("topic", "create", "mistake")
    cluster("topic", "delete", "mistake")
    backup = cluster("backup", "create", "-o", "json").json
    metrics = Metrics(cluster, 0)
    assert metrics("moldau_tier_size_bytes", topic="clicks", partition="0") >= 75_000
    assert metrics("moldau_backup_last_size_bytes") == backup["bytes"]
    assert metrics("moldau_deleted_topics") == 1
    assert "IN BUCKET" in cluster("topic", "describe", "clicks").out
    address = f"127.0.0.1:{http_port(cluster.port)}"
    with Browser() as browser:
        browser.open(f"http://{address}/console/#/topics")
        browser.await_text("clicks", "in the bucket")
        browser.open(f"http://{address}/console/#/backups")
        browser.await_text("complete", "mistake", "Kept until")
        browser.picture(ROOT / "build/release/reports/console/light-backups.png")
        browser.open(f"http://{address}/console/#/timeline")
        browser.await_text("Deleted 1 topic", "Backup 1 was taken")
        assert browser.complaints(address) == []
