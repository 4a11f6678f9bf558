"""A damaged object, a wrong key and a wrong bucket give errors; they skip and delete nothing."""

import contextlib
import shutil
import subprocess

import pytest

from tests.cluster.bucket import tiered
from tests.cluster.bucket.stores import Folder
from tests.harness.children import spawn
from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls

KAFKA_STORAGE_ERROR = 56


def wait_for_read_error(cluster, offset, cause):
    with cluster.connect() as connection:
        wait_until(lambda: calls.fetch(connection, "events", offset)[0] == KAFKA_STORAGE_ERROR, "the fetch fails")
    assert cause in cluster.log()
    assert tiered.total(cluster, "moldau_tier_failing_partitions", operation="read") == 1


def test_a_wrong_key_a_wrong_bucket_and_damage_are_errors_until_they_are_repaired(cluster, store, tmp_path):
    def restart(where, *keys):
        cluster.local("stop")
        tiered.start(cluster, where, tiered.key_setting(tmp_path / "keys", *keys))

    tiered.start(cluster, store, tiered.key_setting(tmp_path / "keys", "a"))
    tiered.create(cluster, "events")
    values = tiered.fill(cluster, "events")
    tiered.wait_until_off_disk(cluster, "events", 150)
    first = store.path / min(key for key in store.keys() if ".records" in key)
    intact = first.read_bytes()
    assert b"value-" not in intact

    restart(store, "b")
    wait_for_read_error(cluster, 0, "which is not in bucket.key.file")
    restart(Folder(tmp_path / "other"), "a")
    wait_for_read_error(cluster, 0, "manifest.aes is missing")
    first.write_bytes(intact[:100] + b"?" * 8 + intact[108:])
    restart(store, "b", "a")
    wait_for_read_error(cluster, 0, f"{first.name}: its checksum is wrong")
    consumer = spawn([BINARY, "consume", "events", "-b", cluster.address(), "--timeout", TIMEOUT_SECONDS],
                     stderr=subprocess.PIPE, text=True)
    assert any("at offset 0: KAFKA_STORAGE_ERROR: the log of broker 0" in line for line in consumer.stderr)
    consumer.kill()
    consumer.communicate()
    first.write_bytes(intact)
    assert cluster.consume("events") == values


def test_nothing_is_uploaded_to_the_mount_point_of_an_unmounted_folder(cluster, store):
    tiered.start(cluster, store)
    tiered.create(cluster, "events")
    values = tiered.fill(cluster, "events")
    tiered.wait_until_off_disk(cluster, "events", 150)
    with store.down():
        store.path.mkdir()
        values += tiered.fill(cluster, "events", 200)
        wait_until(lambda: "mount its folder" in cluster.log(), "the cause is logged")
        assert tiered.list_offset(cluster, "events", tiered.LATEST_TIERED) < 200
        shutil.rmtree(store.path)
    tiered.wait_until_off_disk(cluster, "events", 350)
    assert cluster.consume("events") == values


def test_verify_finds_the_local_bucket_unless_another_cluster_is_named(tmp_path):
    with contextlib.closing(Cluster(tmp_path / ".moldau")) as cluster:
        cluster.start("--bucket")
        cluster("backup", "create")
    verified = moldau("backup", "verify", cwd=tmp_path)
    assert "is intact" in verified.out and "./.moldau" in verified.err, verified
    for other in ({"MOLDAU_BROKERS": "localhost:1"}, {"MOLDAU_BUCKET_URL": str(tmp_path / "other")}):
        refused = moldau("backup", "verify", cwd=tmp_path, env=other)
        assert refused.code != OK and "--config" in refused.err, refused


def test_a_second_cluster_leaves_the_bucket_of_a_local_one_alone(cluster, tmp_path):
    cluster.start("--bucket")
    tiered.create(cluster, "events")
    claim = cluster.folder / "bucket/moldau-bucket.properties"
    wait_until(claim.exists, "the bucket is claimed")
    with contextlib.closing(Cluster(tmp_path / "second")) as second:
        second.start("--set=remote.log.storage.system.enable=true", f"--set=bucket.url={claim.parent}")
        tiered.create(second, "events")
        tiered.fill(second, "events")
        wait_until(lambda: "tiering failed, retrying: bucket.url belongs to cluster" in second.log(), "it is refused")
    assert sorted(claim.parent.iterdir()) == [claim.parent / "disks", claim]
    assert len(list((claim.parent / "disks").iterdir())) == cluster.brokers


@pytest.mark.parametrize(("settings", "cause"), [
    (["remote.log.storage.system.enable=true"], "needs bucket.url"),
    (["bucket.url=s3://b"], "needs credentials"),
    (["bucket.url=http://127.0.0.1:1/b"], "belongs in bucket.endpoint"),
    (["bucket.url=s3://b", "bucket.sse.kms.key.id=k"], "needs bucket.sse=aws:kms"),
    (["bucket.url=s3://b", "bucket.credentials=container"], "AWS_CONTAINER_CREDENTIALS_FULL_URI"),
    (["bucket.url=/b", "bucket.key.file=/dev/null"], "openssl rand -base64 32"),
])
def test_a_broker_with_an_incomplete_setup_does_not_start(settings, cause, tmp_path):
    result = moldau("serve", f"--set=log.dirs={tmp_path}", *(f"--set={setting}" for setting in settings))
    assert result.code != OK and cause in result.err, result
