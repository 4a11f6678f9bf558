"""Transactions in a sample: committed, aborted, and one that is open."""

from typing import Any

import confluent_kafka

from tests.cluster.transactions.test_transactions import producer as transactional_producer
from tests.cluster.transactions.test_transactions import read as read_topic
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

TOPIC, TRANSACTIONAL_ID = "invoices", "invoicing"
TIMEOUT_MS = 900_000
OPTIONS = ("--set=transactional.id.expiration.ms=2147483647",)


def producer_id(cluster: Cluster) -> int:
    return int(cluster("transaction", "describe", TRANSACTIONAL_ID, "-o", "json").json[0]["producer"])


def send(producer: confluent_kafka.Producer, value: str) -> None:
    producer.begin_transaction()
    producer.produce(TOPIC, value)
    assert producer.flush(TIMEOUT_SECONDS) == 0


def write(cluster: Cluster) -> dict[str, Any]:
    cluster("topic", "create", TOPIC, "-p", 1, "-r", cluster.brokers, "--set=retention.ms=-1")
    producer = transactional_producer(cluster, TRANSACTIONAL_ID, **{"transaction.timeout.ms": TIMEOUT_MS})
    for number in range(2):
        send(producer, f"committed {number}")
        producer.commit_transaction(TIMEOUT_SECONDS)
        send(producer, f"aborted {number}")
        producer.abort_transaction(TIMEOUT_SECONDS)
    send(producer, "open")
    return {"producer_id": producer_id(cluster), "committed": read_topic(cluster, TOPIC),
            "all": read_topic(cluster, TOPIC, "read_uncommitted")}


def check(cluster: Cluster, written: dict[str, Any]) -> None:
    """The open transaction has timed out if the release is old enough. If not, the next producer aborts it."""
    assert read_topic(cluster, TOPIC) == written["committed"]
    assert read_topic(cluster, TOPIC, "read_uncommitted") == written["all"]
    assert producer_id(cluster) == written["producer_id"]
    producer = transactional_producer(cluster, TRANSACTIONAL_ID)
    send(producer, "new")
    producer.commit_transaction(TIMEOUT_SECONDS)
    wait_until(lambda: "new" in read_topic(cluster, TOPIC), "the open transaction has ended")
    assert read_topic(cluster, TOPIC) == sorted([*written["committed"], "new"])
