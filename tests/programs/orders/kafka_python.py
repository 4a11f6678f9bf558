"""The loop that ../transactions.py describes, on kafka-python: kafka_python.py BOOTSTRAP NAME START.

Version 3.0.12 waits for a coordinator's response without a timeout, and drops the request when it can't connect to
a coordinator that was killed. The supervisor must detect that stall.
"""

import faulthandler
import itertools
import signal
import sys

from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError
from kafka.structs import OffsetAndMetadata

MAX_ORDERS = 100  # per transaction


def transact(producer, member, orders, results, transaction):
    """orders: as poll() returns them."""
    count = sum(map(len, orders.values()))
    producer.begin_transaction()
    sent = [producer.send(results, b"%s %s %d" % (order.value, transaction.encode(), count), partition=order.partition)
            for records in orders.values() for order in records]
    for result in sent:
        result.get()  # otherwise the commit would succeed without the records that timed out
    positions = {partition: OffsetAndMetadata(records[-1].offset + 1, "", -1) for partition, records in orders.items()}
    producer.send_offsets_to_transaction(positions, member)
    producer.commit_transaction()


def main(bootstrap, name, start):
    servers = bootstrap.split(",")
    producer = KafkaProducer(bootstrap_servers=servers, transactional_id=name)
    # Must precede any read: it completes the previous instance's open transaction, including its offsets.
    producer.init_transactions()
    consumer = KafkaConsumer(f"{name}-orders", bootstrap_servers=servers, group_id=name,
                             isolation_level="read_committed", enable_auto_commit=False, auto_offset_reset="earliest",
                             session_timeout_ms=6000, heartbeat_interval_ms=1000)
    # The consumer may lose its assignment for good if it joins the group before it knows the partitions.
    consumer.partitions_for_topic(f"{name}-orders")
    try:
        for number in itertools.count():
            orders = consumer.poll(100, max_records=MAX_ORDERS)
            if not orders:
                continue
            try:
                transact(producer, consumer.group_metadata(), orders, f"{name}-results", f"{start}.{number}")
                print("committed", flush=True)
            except KafkaError as error:
                producer.abort_transaction()  # raises if the error is fatal to the producer
                for partition in consumer.assignment():
                    consumer.seek(partition, consumer.committed(partition) or 0)
                print("aborted", repr(error), flush=True)
    finally:
        consumer.close(autocommit=False)  # so that the group need not wait for the session timeout


if __name__ == "__main__":
    faulthandler.register(signal.SIGQUIT)
    try:
        main(*sys.argv[1:])
    except Exception as error:
        print("failed", repr(error), flush=True)
        raise
