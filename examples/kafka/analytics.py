#!/usr/bin/env python3
"""Real-time analytics: counts the views of each page by the minute, each view exactly once.

    moldau topic create views --partitions 6
    ./analytics.py views.db                 # until Ctrl-C; several may share the work and the database
    echo '{"page": "/home"}' | moldau produce views
    sqlite3 views.db 'SELECT * FROM counts'

The database stores each partition's last counted offset in the same transaction as the counts, so views that are
redelivered after a failure are skipped. If you delete the topic, delete the database too: a new topic starts at
offset 0.
"""

import argparse
import json
import sqlite3
import time
from contextlib import closing, suppress

from confluent_kafka import Consumer, KafkaException, Message

TABLES = (
    "CREATE TABLE IF NOT EXISTS counted (partition INTEGER PRIMARY KEY, last INTEGER)",
    "CREATE TABLE IF NOT EXISTS counts (minute TEXT, page TEXT, views INTEGER, PRIMARY KEY (minute, page))",
)
ADVANCE = """INSERT INTO counted VALUES (?, ?)
    ON CONFLICT DO UPDATE SET last = excluded.last WHERE excluded.last > counted.last"""
COUNT = "INSERT INTO counts VALUES (?, ?, 1) ON CONFLICT DO UPDATE SET views = views + 1"


def count(database: sqlite3.Connection, view: Message) -> None:
    if view.error():
        raise KafkaException(view.error())
    is_new = database.execute(ADVANCE, (view.partition(), view.offset())).rowcount
    if is_new:
        _, sent_ms = view.timestamp()
        minute = time.strftime("%Y-%m-%d %H:%M", time.gmtime(sent_ms / 1000))
        database.execute(COUNT, (minute, json.loads(view.value())["page"]))


def run(brokers: str, database: sqlite3.Connection) -> None:
    for table in TABLES:
        database.execute(table)
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "analytics", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    consumer.subscribe(["views"])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            views = consumer.consume(1000, timeout=0.2)
            if views:
                with database:  # one transaction
                    for view in views:
                        count(database, view)
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Counts views by page and minute.")
    parser.add_argument("database")
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    run(options.brokers, sqlite3.connect(options.database, timeout=60))
