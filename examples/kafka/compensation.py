#!/usr/bin/env python3
"""Compensation: books a trip with several services, and cancels all bookings if one service refuses.

    moldau topic create trips trip-results --partitions 3
    ./compensation.py http://localhost:8000 # until Ctrl-C; the address of your services
    echo '{"id": "t1"}' | moldau produce trips
    moldau consume trip-results             # until Ctrl-C

A booking is a PUT to a URL such as http://localhost:8000/flight/t1, and a cancellation is a DELETE. Both are
idempotent, so if this program is killed or a service is down, the trip is retried and is booked fully or not at all.
"""

import argparse
import http
import json
import socket
import urllib.error
import urllib.parse
import urllib.request
from contextlib import closing, suppress

from confluent_kafka import Consumer, KafkaException, Message, Producer

SERVICES = ("flight", "hotel", "car")


def call(method: str, url: str, refusal: int) -> bool:
    """Returns False if the service responds with `refusal`. Any other error ends this program: restart it later."""
    try:
        urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=10).close()
    except urllib.error.HTTPError as error:
        if error.code != refusal:
            raise
        return False
    return True


def book(address: str, request: Message) -> dict[str, str]:
    """Returns the outcome of the trip."""
    if request.error():
        raise KafkaException(request.error())
    trip = json.loads(request.value())["id"]
    urls = [f"{address}/{service}/{urllib.parse.quote(trip, safe='')}" for service in SERVICES]
    for service, url in zip(SERVICES, urls, strict=True):
        if not call("PUT", url, refusal=http.HTTPStatus.CONFLICT):
            for booked in reversed(urls):  # all, as an earlier run may have booked more
                call("DELETE", booked, refusal=http.HTTPStatus.NOT_FOUND)
            return {"id": trip, "result": "cancelled", "refused_by": service}
    return {"id": trip, "result": "booked"}


def run(brokers: str, address: str, instance: str) -> None:
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "trips", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    producer = Producer({"bootstrap.servers": brokers, "transactional.id": f"trips-{instance}"})
    producer.init_transactions()
    consumer.subscribe(["trips"])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            request = consumer.poll(0.2)
            if request is not None:
                result = book(address, request)
                producer.begin_transaction()  # commits the result and the offset atomically
                producer.produce("trip-results", json.dumps(result), request.key())
                producer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                                     consumer.consumer_group_metadata())
                producer.commit_transaction()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Books trips.")
    parser.add_argument("address", help="of the services")
    parser.add_argument("--instance", default=socket.gethostname())
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    run(options.brokers, options.address, options.instance)
