#!/usr/bin/env python3
"""Event-driven services: each consumes events from one topic and produces its own to the next.

    moldau topic create orders invoices parcels --partitions 3 --if-not-exists
    ./services.py billing                   # orders -> invoices, until Ctrl-C
    ./services.py shipping                  # invoices -> parcels, until Ctrl-C
    echo 'ann:{"item": "tea", "cents": 450}' | moldau produce orders -K :
    moldau consume parcels                  # until Ctrl-C

Each event is processed exactly once: the results and the consumer's offsets are committed in one transaction.
Events with the same key stay in order. To scale a service, start more processes, each with a different --instance.
A malformed event is reported and skipped; retries.py shows how a share group keeps such events in a topic instead.
"""

import argparse
import json
import socket
import sys
from contextlib import closing, suppress
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer

Event = dict[str, Any]


def invoice(order: Event) -> Event:
    return {**order, "tax": order["cents"] * 19 // 100}


def parcel(invoice: Event) -> Event:
    return {"item": invoice["item"]}


SERVICES = {"billing": ("orders", "invoices", invoice), "shipping": ("invoices", "parcels", parcel)}


def run(brokers: str, service: str, instance: str) -> None:
    source, target, process = SERVICES[service]
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": service, "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    producer = Producer({"bootstrap.servers": brokers, "transactional.id": f"{service}-{instance}"})
    producer.init_transactions()  # aborts a transaction that this instance left open
    consumer.subscribe([source])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            events = consumer.consume(100, timeout=0.1)
            if not events:
                continue
            producer.begin_transaction()
            for event in events:
                if event.error():
                    raise KafkaException(event.error())
                try:
                    reply = process(json.loads(event.value()))
                except (ValueError, KeyError, TypeError) as error:  # after a restart it would fail again
                    print(f"skipped {source}-{event.partition()} offset {event.offset()}: {error!r}", file=sys.stderr)
                    continue
                producer.produce(target, json.dumps(reply), event.key())
            producer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                                 consumer.consumer_group_metadata())
            producer.commit_transaction()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Runs a service.")
    parser.add_argument("service", choices=SERVICES)
    parser.add_argument("--instance", default=socket.gethostname())
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    run(options.brokers, options.service, options.instance)
