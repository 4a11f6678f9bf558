"""Turns each order into an invoice, with librdkafka's defaults. It loses and doubles invoices when something fails.

    moldau lab test --input orders --output invoices -- python3 billing_faulty.py
"""

import os

from confluent_kafka import Consumer, Producer

brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer({**brokers, "group.id": "billing"})
producer = Producer(brokers)

consumer.subscribe(["orders"])
while True:
    order = consumer.poll(0.1)
    if order is not None and not order.error():
        producer.produce("invoices", key=order.key(), value=order.value())
    producer.poll(0)
