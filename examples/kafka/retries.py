#!/usr/bin/env python3
"""Retries and dead letters: posts events to a URL without letting a failed event hold up the others.

    moldau topic create events --partitions 3
    moldau topic create dlq.events --set errors.deadletterqueue.group.enable=true
    moldau group config events-hook --set share.auto.offset.reset=earliest
    moldau group config events-hook --set share.delivery.count.limit=3 --set share.redelivery.backoff.ms=30000
    moldau group config events-hook --set errors.deadletterqueue.topic.name=dlq.events
    moldau group config events-hook --set errors.deadletterqueue.copy.record.enable=true
    ./retries.py events http://localhost:8000/hook    # until Ctrl-C
    moldau consume dlq.events                         # events that failed three times, until Ctrl-C

The share group does the retrying: a failed event comes again after 30 seconds, then after a minute, and then goes to
dlq.events. Meanwhile later events overtake it; if order matters, retry in place instead. The URL may receive an event
twice, with the same Idempotency-Key. Start as many of these programs as you need, even more than there are partitions.
"""

import argparse
import http.client
import sys
import urllib.request
from contextlib import suppress

import moldau


def run(brokers: str, topic: str, url: str) -> None:
    # One event at a time, so that its lock (30 seconds) outlasts the request.
    with suppress(KeyboardInterrupt), \
            moldau.ShareConsumer(brokers, topic, group=f"{topic}-hook", max_poll_records=1) as consumer:
        for event in consumer:
            key = f"{event.topic}-{event.partition}-{event.offset}"
            request = urllib.request.Request(url, event.value or b"", {"Idempotency-Key": key}, method="POST")
            try:
                urllib.request.urlopen(request, timeout=10).close()
            except (OSError, http.client.HTTPException) as error:
                print(f"{key}, attempt {event.delivery_count}: {error}", file=sys.stderr)
                consumer.acknowledge(event, moldau.RELEASE)
            else:
                consumer.acknowledge(event, moldau.ACCEPT)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Posts events to a web address.")
    parser.add_argument("topic")
    parser.add_argument("url")
    parser.add_argument("--brokers", default="localhost:19092", help="controller listeners")
    options = parser.parse_args()
    run(options.brokers, options.topic, options.url)
