"""Turns each order with a known schema into at least one invoice. It exits if the schema registry fails.

    moldau lab test --input orders --output invoices --schema order.avsc --expect at-least-once \\
        -- python3 schema_billing.py

With `--skip-bad-orders` it is faulty: it takes a failure of the registry for a bad order.
"""

import functools
import os
import sys
import urllib.request

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer({**brokers, "group.id": "billing", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
producer = Producer({**brokers, "enable.idempotence": True})


@functools.cache
def schema(schema_id: int) -> bytes:
    """A deserializer makes the same request, and has the same cache."""
    with urllib.request.urlopen(f"{os.environ['SCHEMA_REGISTRY_URL']}/schemas/ids/{schema_id}", timeout=10) as response:
        return bytes(response.read())


def is_readable(order: Message) -> bool:
    try:
        return bool(schema(int.from_bytes(order.value()[1:5], "big")))
    except OSError:
        if "--skip-bad-orders" in sys.argv:
            return False
        raise


def on_delivery(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


consumer.subscribe(["orders"])
while True:
    orders = [order for order in consumer.consume(500, 0.1) if not order.error()]
    for order in filter(is_readable, orders):
        producer.produce("invoices", key=order.key(), value=order.value(), on_delivery=on_delivery)
    producer.flush()
    if orders:
        consumer.commit(asynchronous=False)
