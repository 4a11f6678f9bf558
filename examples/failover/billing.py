"""Turns each order into exactly one invoice. After an error it exits, and its supervisor starts it again.

    moldau lab test --input orders --output invoices -- python3 billing.py

Its arguments configure the producer. With `socket.timeout.ms=2000`, a late commit tears a transaction.
"""

import os
import sys
import time

from confluent_kafka import Consumer, Message, Producer, TopicPartition

BATCH_SECONDS = 0.1

brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer({**brokers, "group.id": "billing", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
# Each instance needs its own id, and keeps it over restarts. In Kubernetes that is the name of a StatefulSet's pod.
producer = Producer({**brokers, "transactional.id": "billing-" + os.environ.get("LAB_INSTANCE", "0"),
                     **dict(argument.split("=", 1) for argument in sys.argv[1:])})
orders: list[Message] = []
membership = b""


def on_assign(*_: object) -> None:
    """Orders from before a rebalance may belong to another instance now. The rest are read again."""
    global membership  # noqa: PLW0603
    orders.clear()
    membership = consumer.consumer_group_metadata()


def bill() -> None:
    """Commits the invoices together with the offsets. The brokers refuse both if this instance was replaced."""
    producer.begin_transaction()
    for order in orders:
        producer.produce("invoices", key=order.key(), value=order.value())
    ends = {order.partition(): order.offset() + 1 for order in orders}
    producer.send_offsets_to_transaction([TopicPartition("orders", *end) for end in ends.items()], membership)
    producer.commit_transaction()
    orders.clear()


producer.init_transactions()
consumer.subscribe(["orders"], on_assign=on_assign)
while True:
    deadline = time.monotonic() + BATCH_SECONDS
    while time.monotonic() < deadline:
        polled = consumer.poll(BATCH_SECONDS)
        if polled is not None and not polled.error():
            orders.append(polled)
    if orders:
        bill()
