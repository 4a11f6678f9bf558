"""Clusters with a bucket, and their tiered topics."""

import base64

from tests.harness.local import KEEP_DELETED_TOPICS
from tests.harness.waiting import wait_until
from tests.support.web import Metrics
from tests.support.wire import Body

EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED = -2, -3, -4, -5
QUICK = ["log.retention.check.interval.ms=500", "log.segment.delete.delay.ms=0", KEEP_DELETED_TOPICS]
TIERED = ["remote.storage.enable=true", "local.retention.bytes=1", "retention.ms=-1", "segment.bytes=20000"]


def start(cluster, store, *settings):
    options = ["remote.log.storage.system.enable=true", *QUICK, *store.settings, *settings]
    cluster.start(*(f"--set={option}" for option in options))


def key_setting(path, *letters):
    path.write_text("".join(base64.b64encode(letter.encode() * 32).decode() + "\n" for letter in letters))
    return f"bucket.key.file={path}"


def create(cluster, topic):
    cluster("topic", "create", topic, "--partitions", 1, *(f"--config={config}" for config in TIERED))


def values(first, count):
    return [f"value-{n}-".ljust(500, "x") for n in range(first, first + count)]


def fill(cluster, topic, first=0, count=200):
    """Returns the values, which fill several segments."""
    written = values(first, count)
    cluster.produce(topic, written, "--batch", 10)
    return written


def list_offset(cluster, topic, timestamp):
    """None unless a broker that runs can tell."""
    body = Body("ListOffsets", 9).i32(-1).i8(0).array([topic], lambda b, t: b.string(t).array(
        [0], lambda b, p: b.i32(p, -1).i64(timestamp).tags()).tags()).tags()
    for broker in range(cluster.brokers):
        try:
            with cluster.connect(broker) as connection:
                response = connection.call(body)
        except OSError:
            continue
        response.i32()
        (_, ((_, error, _, offset, _, _),), _), = response.array(lambda a: (a.string(), a.array(
            lambda a: (a.i32(), a.i16(), a.i64(), a.i64(), a.i32(), a.tags())), a.tags()))
        if error == 0:
            return offset
    return None


def wait_until_off_disk(cluster, topic, offset):
    wait_until(lambda: (list_offset(cluster, topic, EARLIEST_LOCAL) or 0) > offset, f"{offset} has left the disk")


def total(cluster, metric, **labels):
    return sum(Metrics(cluster, broker)(metric, **labels) or 0 for broker in range(cluster.brokers))
