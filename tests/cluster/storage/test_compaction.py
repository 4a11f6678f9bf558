"""A compacted topic on three brokers: the last value of each key stays, and what was deleted stays deleted."""

import time

import kafka
import pytest

from tests.cluster.replication.test_replication import leader, wait_until_in_sync
from tests.harness.command import OK
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL, others
from tests.support.web import Metrics

TOPIC = "addresses"
KEYS, DELETED = 40, 10
RETENTION_MS = 1000


@pytest.fixture
def compacted(three):
    three.start("--set=log.cleaner.backoff.ms=100")
    three("topic", "create", TOPIC, "-p", 1, "-r", 3, "-c", "cleanup.policy=compact", "-c", "segment.bytes=2000",
          "-c", "min.cleanable.dirty.ratio=0.01", "-c", f"delete.retention.ms={RETENTION_MS}",
          "-c", "min.insync.replicas=2")
    wait_until_in_sync(three, ALL, topic=TOPIC)
    return three


def write(cluster, records, to=0):
    """Writes each record in a separate batch, so that segments fill up."""
    producer = kafka.KafkaProducer(bootstrap_servers=cluster.address(to), acks="all", linger_ms=0, retries=100)
    for key, value in records:
        producer.send(TOPIC, key=key.encode(), value=None if value is None else value.encode())
        producer.flush()
    producer.close()


def fill(cluster, to=0):
    """Rolls the active segment by writing filler records."""
    write(cluster, [("filler", "x" * 100) for _ in range(20)], to)


def records(cluster, to=0):
    """The (key, value) of every record from the beginning of the log, in order."""
    result = cluster.run("consume", TOPIC, "-e", "-o", "json", to=to)
    assert result.code == OK, result
    return [(r["key"], r["value"]) for r in result.json_lines if r["key"] != "filler"]


def table(cluster, to=0):
    """The last value of each key that has one."""
    return {key: value for key, value in dict(records(cluster, to)).items() if value is not None}


def check_each_leader(cluster, expected):
    """Checks that a consumer reads the same table whichever replica leads."""
    for broker in ALL:
        for other in others(broker):
            cluster("broker", "drain", other)
        wait_until(lambda b=broker: leader(cluster, topic=TOPIC) == b, f"broker {broker} leads")
        assert table(cluster) == expected
        for other in others(broker):
            cluster("broker", "undrain", other)


def test_the_last_value_of_each_key_stays_and_deletes_stay_deleted(compacted):
    expected = {f"key-{i}": f"round-2 {i}" for i in range(DELETED, KEYS)}
    for round_ in range(3):
        write(compacted, [(f"key-{i}", f"round-{round_} {i}") for i in range(KEYS)])
    # One replica has the values, and is down from their deletion until after the tombstones' retention.
    stopped = others(leader(compacted, topic=TOPIC))[0]
    survivor = others(stopped)[0]
    compacted.local("kill", stopped)
    write(compacted, [(f"key-{i}", None) for i in range(DELETED)], survivor)
    end = time.monotonic() + 3 * RETENTION_MS / 1000
    while time.monotonic() < end:
        fill(compacted, survivor)
    assert table(compacted, survivor) == expected
    compacted.local("start", stopped)
    wait_until_in_sync(compacted, ALL, to=survivor, topic=TOPIC)
    check_each_leader(compacted, expected)

    def nothing_else_is_left():
        fill(compacted)
        return sorted(records(compacted)) == sorted(expected.items())

    wait_until(nothing_else_is_left, "superseded records and tombstones are gone")
    check_each_leader(compacted, expected)
    uncleanable = "kafka_log_logcleanermanager_uncleanable_partitions"
    assert [Metrics(compacted, broker)(uncleanable) for broker in ALL] == [0, 0, 0]
