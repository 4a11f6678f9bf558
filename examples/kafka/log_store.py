#!/usr/bin/env python3
"""Log collection, at the centre: stores the lines that log_send.py sends from many machines, each once.

    ./log_store.py logs.db                  # until Ctrl-C; several may share the work and the database
    sqlite3 logs.db "SELECT log, line FROM lines WHERE line LIKE '%error%'"

A line's primary key is its log and its position, so a line that is redelivered after a failure is ignored.
"""

import argparse
import sqlite3
from contextlib import closing, suppress

from confluent_kafka import Consumer, KafkaException, Message

TABLE = "CREATE TABLE IF NOT EXISTS lines (log TEXT, position INTEGER, line TEXT, PRIMARY KEY (log, position))"


def row(line: Message) -> tuple[str, int, str]:
    if line.error():
        raise KafkaException(line.error())
    position = int(dict(line.headers())["position"])
    return line.key().decode(), position, line.value().decode(errors="replace").rstrip("\n")


def run(brokers: str, database: sqlite3.Connection) -> None:
    database.execute(TABLE)
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "log-store", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    consumer.subscribe(["logs"])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            lines = consumer.consume(1000, timeout=0.2)
            if lines:
                with database:  # one transaction
                    database.executemany("INSERT OR IGNORE INTO lines VALUES (?, ?, ?)", map(row, lines))
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Stores log lines in a database.")
    parser.add_argument("database")
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    run(options.brokers, sqlite3.connect(options.database, timeout=60))
