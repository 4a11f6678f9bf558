"""Old segments leave the disks, and clients still read them. These tests hold for every kind of store."""

import shutil

from confluent_kafka import Producer

from tests.cluster.bucket import tiered
from tests.cluster.bucket.tiered import EARLIEST, EARLIEST_LOCAL, LATEST_TIERED, MAX_TIMESTAMP, list_offset
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.cluster_state import ALL, kill_until_fenced, others, wait_until_healthy
from tests.support.share_group import Group


def leader_of(cluster, topic):
    return cluster("topic", "describe", topic, "-o", "json").json[0]["partitions"][0]["leader"]


def transact(producer, topic, first, count):
    """Aborts every third transaction; each spans segments. Returns the committed values."""
    committed = []
    for number in range(first, first + count):
        producer.begin_transaction()
        values = tiered.values(60 * number, 60)
        for value in values:
            producer.produce(topic, value)
        producer.flush()
        if number % 3 == 1:
            producer.abort_transaction(TIMEOUT_SECONDS)
        else:
            producer.commit_transaction(TIMEOUT_SECONDS)
            committed += values
    return committed


def test_transactions_are_read_from_the_start_while_brokers_and_disks_are_lost(three, store, tmp_path):
    tiered.start(three, store, tiered.key_setting(tmp_path / "keys", "a"))
    tiered.create(three, "transfers")
    producer = Producer({"bootstrap.servers": ",".join(map(three.address, ALL)), "transactional.id": "bank",
                         "batch.size": 4000})
    producer.init_transactions(TIMEOUT_SECONDS)
    committed = transact(producer, "transfers", 0, 5)
    tiered.wait_until_off_disk(three, "transfers", 200)

    lost = leader_of(three, "transfers")
    kill_until_fenced(three, lost, to=others(lost)[0])
    committed += transact(producer, "transfers", 5, 5)
    tiered.wait_until_off_disk(three, "transfers", 500)
    shutil.rmtree(three.folder / f"broker-{lost}/data")
    three.local("start", lost, "--detach")
    wait_until_healthy(three)
    topic_id = three("topic", "describe", "transfers", "-o", "json").json[0]["id"]
    copied = sum(path.stat().st_size for path in three.folder.glob(f"broker-{lost}/data/{topic_id}*/*.log"))
    assert copied < 100_000, "of more than 300,000 bytes"

    three("partition", "elect", "transfers")
    wait_until(lambda: leader_of(three, "transfers") == lost, "the new replica leads")
    assert three.consume("transfers") == committed
    assert three.consume("transfers", "--isolation", "read_uncommitted") == tiered.values(0, 600)
    assert all(key.endswith(".aes") for key in store.keys())


def test_every_kind_of_reader_finds_records_that_are_only_in_the_bucket(cluster, store):
    tiered.start(cluster, store)
    tiered.create(cluster, "events")
    producer = Producer({"bootstrap.servers": cluster.address(), "batch.size": 4000})
    values = tiered.values(0, 200)
    for n, value in enumerate(values):
        producer.produce("events", value, timestamp=99_000 if n == 7 else 1000 + 10 * n)
    producer.flush()
    cluster("topic", "alter", "events", "--set", "local.retention.ms=1000")
    tiered.wait_until_off_disk(cluster, "events", 199)
    cluster.local("restart", 0)

    found = {timestamp: list_offset(cluster, "events", timestamp)
             for timestamp in (EARLIEST, EARLIEST_LOCAL, LATEST_TIERED, MAX_TIMESTAMP, 1051, 2000, 99_001)}
    assert found == {EARLIEST: 0, EARLIEST_LOCAL: 200, LATEST_TIERED: 199, MAX_TIMESTAMP: 7, 1051: 6, 2000: 7,
                     99_001: -1}
    assert cluster.consume("events", "--from", 123) == values[123:]
    queue = Group(cluster, "workers")
    wait_until(lambda: queue.alter("events", 0) == 0, "the share group has an offset")
    assert cluster("consume", "events", "--share", "workers", "-n", 200).out.splitlines() == values
    cluster("topic", "trim", "events", "--to", 8, "--yes")
    assert list_offset(cluster, "events", MAX_TIMESTAMP) == 199


def test_without_the_store_a_broker_starts_accepts_records_and_keeps_them(cluster, store):
    tiered.start(cluster, store)
    tiered.create(cluster, "events")
    values = tiered.fill(cluster, "events")
    tiered.wait_until_off_disk(cluster, "events", 100)
    with store.down():
        cluster.local("restart", 0)
        local_start = list_offset(cluster, "events", EARLIEST_LOCAL)
        values += tiered.fill(cluster, "events", 200)
        wait_until(lambda: tiered.total(cluster, "moldau_tier_failing_partitions", operation="write"), "it is reported")
        assert tiered.total(cluster, "moldau_bucket_unusable") == 1
        assert tiered.total(cluster, "moldau_tier_upload_lag_bytes") > 50_000
        assert list_offset(cluster, "events", EARLIEST_LOCAL) <= 200
        assert cluster.consume("events", "--from", 200) == values[200:]
        assert local_start > 100
    tiered.wait_until_off_disk(cluster, "events", 300)
    assert cluster.consume("events") == values
    assert tiered.total(cluster, "moldau_bucket_unusable") == 0


def test_every_kind_of_deletion_reaches_the_bucket(cluster, store):
    tiered.start(cluster, store)
    topics = ("trimmed", "expired", "disabled", "erased", "undeleted")
    ids = {}
    for topic in topics:
        tiered.create(cluster, topic)
        values = tiered.fill(cluster, topic)
        ids[topic] = cluster("topic", "describe", topic, "-o", "json").json[0]["id"]
    for topic in topics:
        tiered.wait_until_off_disk(cluster, topic, 150)

    def objects(topic):
        return [key for key in store.keys() if ids[topic] in key]

    before = len(objects("trimmed"))
    cluster("topic", "trim", "trimmed", "--to", 105, "--yes")
    cluster("topic", "alter", "expired", "--set", "retention.ms=1")
    assert "remote.log.delete.on.disable" in cluster.run("topic", "alter", "disabled", "--set",
                                                         "remote.storage.enable=false").err
    cluster("topic", "alter", "disabled", "--set", "remote.storage.enable=false", "--set",
            "remote.log.delete.on.disable=true")
    cluster("topic", "delete", "undeleted")
    cluster("topic", "delete", "erased", "--erase", "--yes")
    wait_until(lambda: not objects("expired") + objects("disabled") + objects("erased"), "their objects are deleted")
    wait_until(lambda: len(objects("trimmed")) < before, "the first objects are deleted")
    cluster("topic", "undelete", "undeleted")

    assert cluster.consume("trimmed") == values[105:]
    assert cluster.consume("undeleted") == values
    assert cluster.consume("disabled") == values[list_offset(cluster, "disabled", EARLIEST_LOCAL):]
