#!/usr/bin/env python3
"""Idempotent processing: books each payment once, however often it arrives.

    moldau topic create payments --partitions 6
    ./idempotent.py accounts.db             # until Ctrl-C; several may share the work and the database
    echo '{"id": "p1", "account": "ann", "cents": 450}' | moldau produce payments
    sqlite3 accounts.db 'SELECT * FROM accounts'

A payment is redelivered if this program exits before committing its offset, or if the sender retried it. Its id is
stored in the same transaction as its effect. If the work is a call to another service, pass the id along so that the
service can deduplicate in the same way.
"""

import argparse
import json
import sqlite3
from contextlib import closing, suppress

from confluent_kafka import Consumer, KafkaException, Message

TABLES = (
    "CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY)",
    "CREATE TABLE IF NOT EXISTS accounts (name TEXT PRIMARY KEY, cents INTEGER)",
)
ADD = "INSERT INTO accounts VALUES (?, ?) ON CONFLICT DO UPDATE SET cents = cents + excluded.cents"


def book(database: sqlite3.Connection, event: Message) -> None:
    if event.error():
        raise KafkaException(event.error())
    payment = json.loads(event.value())
    is_new = database.execute("INSERT OR IGNORE INTO payments VALUES (?)", (payment["id"],)).rowcount
    if is_new:
        database.execute(ADD, (payment["account"], payment["cents"]))


def run(brokers: str, database: sqlite3.Connection) -> None:
    for table in TABLES:
        database.execute(table)
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "accounts", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    consumer.subscribe(["payments"])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            payments = consumer.consume(1000, timeout=0.1)
            if payments:
                with database:  # one transaction
                    for payment in payments:
                        book(database, payment)
                consumer.commit(asynchronous=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Books payments to accounts.")
    parser.add_argument("database")
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    run(options.brokers, sqlite3.connect(options.database, timeout=60))
