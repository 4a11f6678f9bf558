"""The bucket of a sample: a tiered topic, and two encrypted backups of which the second builds on the first."""

import pathlib
import shutil
from typing import Any

from tests.cluster.bucket import tiered
from tests.cluster.bucket.site import Site
from tests.cluster.bucket.stores import Folder
from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS

# `moldau local start` uses the bucket and the key that it finds under these names.
BUCKET, KEY = "bucket", "bucket.key"
OPTIONS = ("--set=backup.retention.ms=-1",)
TOPIC = "archive"
RECORDS_PER_BACKUP = 200


def create(cluster: Cluster) -> None:
    """Gives a cluster that has not started yet a bucket, with the key that a Site has."""
    (cluster.folder / BUCKET).mkdir(parents=True)
    tiered.key_setting(cluster.folder / KEY, "a")


def tier_more(cluster: Cluster, first: int) -> None:
    tiered.fill(cluster, TOPIC, first, RECORDS_PER_BACKUP)
    tiered.wait_until_off_disk(cluster, TOPIC, first + RECORDS_PER_BACKUP // 2)


def back_up(cluster: Cluster) -> str:
    return str(cluster("backup", "create", "-o", "json", "--timeout", TIMEOUT_SECONDS).json["id"])


def write(cluster: Cluster) -> dict[str, Any]:
    """Returns how many records the topic has, and how many of them each backup has."""
    tiered.create(cluster, TOPIC)
    backups = {}
    for first in (0, RECORDS_PER_BACKUP):
        tier_more(cluster, first)
        backups[back_up(cluster)] = first + RECORDS_PER_BACKUP
    return {"records": 2 * RECORDS_PER_BACKUP, "backups": backups}


def check(cluster: Cluster, written: dict[str, Any]) -> None:
    """The tier and the backups can be read, and both can be continued."""
    count = written["records"]
    assert tiered.list_offset(cluster, TOPIC, tiered.EARLIEST_LOCAL) > RECORDS_PER_BACKUP
    assert cluster.consume(TOPIC) == tiered.values(0, count)
    tier_more(cluster, count)
    assert cluster.consume(TOPIC) == tiered.values(0, count + RECORDS_PER_BACKUP)

    backups = written["backups"] | {back_up(cluster): count + RECORDS_PER_BACKUP}
    assert {str(row["id"]) for row in cluster("backup", "list", "-o", "json").json} == set(backups)
    source = ["--from", cluster.folder / BUCKET, "--set", f"bucket.key.file={cluster.folder / KEY}"]
    for backup, records in backups.items():
        verified = moldau("backup", "verify", backup, *source)
        assert verified.code == OK, verified
        cluster("restore", "topic", TOPIC, "--backup", backup, "--as", f"first-{records}", "--yes", *source)
        assert cluster.consume(f"first-{records}") == tiered.values(0, records)


def blank_nodes(sample_folder: pathlib.Path, scratch: pathlib.Path) -> Site:
    """Returns three blank nodes whose source of backups is the sample's bucket."""
    store = Folder(scratch / "store")
    shutil.copytree(sample_folder / BUCKET, store.path, dirs_exist_ok=True)
    site = Site(scratch / "site", store)
    site.configure(f"bucket.url={store.another_url('restored')}")
    return site
