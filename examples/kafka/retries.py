#!/usr/bin/env python3
"""Retry topic and dead letters: posts events to a URL without letting a failed event hold up the others.

    moldau topic create events events-retry events-dead --partitions 3
    ./retries.py events http://localhost:8000/hook          # until Ctrl-C
    ./retries.py events-retry http://localhost:8000/hook    # until Ctrl-C
    moldau consume events-dead                              # events that failed three times, until Ctrl-C

A failed event goes to events-retry, where it waits for a minute. Meanwhile later events with the same key overtake
it; if order matters, retry in place instead. The URL may receive an event twice, with the same Idempotency-Key.
"""

import argparse
import http.client
import socket
import time
import urllib.request
from contextlib import closing, suppress

from confluent_kafka import Consumer, KafkaException, Message, Producer

ATTEMPTS = 3
EVENTS = 20  # per poll: 10 s each plus a minute's delay stays below max.poll.interval.ms (5 minutes)


def post(url: str, key: str, value: bytes) -> str:
    """Returns the error, or "" on success."""
    request = urllib.request.Request(url, value, {"Idempotency-Key": key}, method="POST")
    try:
        urllib.request.urlopen(request, timeout=10).close()
    except (OSError, http.client.HTTPException) as error:
        return str(error) or repr(error)
    return ""


def handle(event: Message, url: str, delay: float) -> dict[str, str | bytes]:
    """Returns the headers for a retry, or none on success."""
    if event.error():
        raise KafkaException(event.error())
    headers = dict(event.headers() or ())
    time.sleep(max(0, float(headers.get("retry-due", 0)) - time.time()))
    key = headers.get("retry-id", f"{event.topic()}-{event.partition()}-{event.offset()}".encode())
    error = post(url, key.decode(), event.value() or b"")
    if not error:
        return {}
    return {**headers, "retry-id": key, "retry-attempts": str(int(headers.get("retry-attempts", 0)) + 1),
            "retry-due": str(time.time() + delay), "retry-error": error}


def run(brokers: str, topic: str, url: str, delay: float, instance: str) -> None:
    retry, dead = (f"{topic.removesuffix('-retry')}-{kind}" for kind in ("retry", "dead"))
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": f"{topic}-hook", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    producer = Producer({"bootstrap.servers": brokers, "transactional.id": f"{topic}-hook-{instance}"})
    producer.init_transactions()
    consumer.subscribe([topic])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            events = consumer.consume(EVENTS, timeout=0.1)
            if not events:
                continue
            results = [(event, handle(event, url, delay)) for event in events]
            producer.begin_transaction()  # forwards failed events and commits the offsets atomically
            for event, headers in results:
                if headers:
                    target = dead if int(headers["retry-attempts"]) >= ATTEMPTS else retry
                    producer.produce(target, event.value(), event.key(), headers=headers)
            producer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                                 consumer.consumer_group_metadata())
            producer.commit_transaction()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Posts events to a web address.")
    parser.add_argument("topic")
    parser.add_argument("url")
    parser.add_argument("--delay", type=float, default=60, help="seconds until an event is tried again")
    parser.add_argument("--instance", default=socket.gethostname())
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    run(options.brokers, options.topic, options.url, options.delay, options.instance)
