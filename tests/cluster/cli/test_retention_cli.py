"""`topic alter` and `broker alter` say which records a stricter retention or cleanup.policy removes."""

import json
import time

import pytest

from tests.harness.command import ERROR, USAGE
from tests.harness.waiting import wait_until

SETTINGS = ["log.retention.hours=48", "log.retention.check.interval.ms=100"]
HOUR_MS = 3_600_000


@pytest.fixture
def fill(broker):
    """Creates a topic with ten records of equal size: six are 30 hours old, and four are new."""
    topics = []

    def create(topic, *options):
        broker("topic", "create", topic, "-p", 1, *options)
        topics.append(topic)
        now = int(time.time() * 1000)
        for count, timestamp in ((6, now - 30 * HOUR_MS), (4, now)):
            record = json.dumps({"key": "k", "value": "x" * 1000, "timestamp": timestamp})
            broker("produce", topic, "--input", "json", stdin=f"{record}\n" * count)

    yield create
    broker("topic", "delete", *topics)


def plan(broker, *command):
    rows = broker(*command, "--dry-run", "-o", "json").json
    return [(row["topic"], row["messages"], row["cause"]) for row in rows]


def test_a_dry_run_estimates_each_cause_and_changes_nothing(broker, fill):
    fill("orders")
    alter = ("topic", "alter", "orders")
    assert plan(broker, *alter, "-c", "retention.ms=1d") == [("orders", 6, "retention.ms")]
    assert plan(broker, *alter, "-c", "retention.ms=40h") == [("orders", 0, None)]
    assert plan(broker, *alter, "-c", "retention.bytes=8000") == [("orders", 3, "retention.bytes")]
    assert plan(broker, *alter, "-c", "cleanup.policy=compact") == [("orders", 10, "cleanup.policy")]
    for harmless in ("retention.ms=3d", "retention.ms=-1", "cleanup.policy=", "segment.ms=1h"):
        assert plan(broker, *alter, "-c", harmless) == []
    assert "would remove up to 6 messages (about 6" in broker(*alter, "-c", "retention.ms=1d", "--dry-run").err
    assert "INVALID_CONFIG" in broker(*alter, "-c", "retention.ms=soon", "--dry-run", code=ERROR).err
    assert "INVALID_CONFIG" in broker(*alter, "-c", "retention.ms=soon", code=ERROR).err
    broker(*alter, "-p", 2, "--dry-run", code=USAGE)
    config = broker("topic", "describe", "orders", "-o", "json").json[0]["config"]
    assert "topic" not in {option["from"] for option in config.values()}


def test_a_default_applies_to_the_topics_that_inherit_it(broker, fill):
    fill("inherits")
    fill("own", "-c", "retention.ms=-1")
    fill("compacted", "-c", "cleanup.policy=compact", "-c", "retention.ms=1d")
    lowered = ("--set", "log.retention.ms=1d")
    assert plan(broker, "broker", "alter", "--all", *lowered) == [("inherits", 6, "retention.ms")]
    assert "unless another broker has a safer value" in broker("broker", "alter", 0, *lowered, "--dry-run").err
    assert plan(broker, "topic", "alter", "own", "--delete", "retention.ms") == [("own", 0, None)]
    assert plan(broker, "topic", "alter", "compacted", "--delete", "cleanup.policy") == [
        ("compacted", 6, "retention.ms")]


def test_the_change_itself_warns_without_a_prompt(broker, fill):
    fill("orders")
    assert broker("topic", "alter", "orders", "-c", "retention.ms=3d").err == ""
    altered = broker("topic", "alter", "orders", "-c", "retention.ms=0", "-o", "json")
    assert altered.json == {"altered": ["orders"]} and "this removes up to 10 messages" in altered.err
    wait_until(lambda: broker.consume("orders") == [], "they are removed")
