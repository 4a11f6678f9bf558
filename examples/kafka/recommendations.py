#!/usr/bin/env python3
"""Recommendations: suggests items related to the one that a user has just clicked.

    moldau topic create similar recommendations --partitions 3 --config cleanup.policy=compact
    moldau topic create clicks --partitions 3
    ./recommendations.py                    # until Ctrl-C
    echo 'tea:["teapot", "honey"]' | moldau produce similar -K :       # from your model, as often as it learns
    echo 'ann:tea' | moldau produce clicks -K :
    moldau consume recommendations          # until Ctrl-C

Compacted topics are tables: they keep the latest value of each key. This program holds all of `similar` in memory,
and a website can do the same with `recommendations`. A record that is rewritten after a failure replaces itself.
"""

import argparse
import json
from contextlib import closing, suppress

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition


def check(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


class Table:
    """A compacted topic in memory."""

    def __init__(self, brokers: str, topic: str) -> None:
        self.rows: dict[bytes, bytes] = {}
        self.consumer = Consumer({"bootstrap.servers": brokers, "group.id": "none", "enable.auto.commit": False,
                                  "enable.partition.eof": True, "fetch.wait.max.ms": 50})  # bounds the delay of EOF
        partitions = self.consumer.list_topics(topic).topics[topic].partitions
        self.consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in partitions])
        unread = set(partitions)
        while unread:
            unread -= self.update(timeout=0.1)

    def update(self, timeout: float = 0) -> set[int]:
        """Applies new records; returns the partitions that were read to their end."""
        ended = set()
        for row in self.consumer.consume(1000, timeout):
            if row.error() and row.error().code() == KafkaError._PARTITION_EOF:
                ended.add(row.partition())
                continue
            check(row.error(), row)
            if row.value() is None:  # deleted
                self.rows.pop(row.key(), None)
            else:
                self.rows[row.key()] = row.value()
        return ended


def run(brokers: str) -> None:
    similar = Table(brokers, "similar")
    producer = Producer({"bootstrap.servers": brokers, "enable.idempotence": True})
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "recommendations", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    consumer.subscribe(["clicks"])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            clicks = consumer.consume(1000, timeout=0.1)
            similar.update()
            for click in clicks:
                check(click.error(), click)
                items = json.loads(similar.rows.get(click.value(), b"[]"))
                if items:
                    value = json.dumps({"because": click.value().decode(), "items": items})
                    producer.produce("recommendations", value, click.key(), on_delivery=check)
            if clicks:
                producer.flush()
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Recommends items to users by what they click at.")
    parser.add_argument("--brokers", default="localhost:9092")
    run(parser.parse_args().brokers)
