"""The loop that ../transactions.py describes, on confluent-kafka: confluent.py BOOTSTRAP NAME START.

After the group's coordinator is killed, librdkafka 2.16 may keep waiting for it until another connection opens or
breaks. The supervisor must detect that stall.
"""

import faulthandler
import itertools
import signal
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

MAX_ORDERS = 100  # per transaction


def retry(call, *arguments):
    """Repeats the call while librdkafka reports a retriable error."""
    while True:
        try:
            return call(*arguments)
        except KafkaException as error:
            if not error.args[0].retriable():
                raise


def read(consumer, orders):
    while len(orders) < MAX_ORDERS:
        message = consumer.poll(0 if orders else 0.1)
        if message is None:
            return
        if not message.error():
            orders.append(message)


def transact(producer, consumer, orders, results, transaction):
    producer.begin_transaction()
    for order in orders:
        result = b"%s %s %d" % (order.value(), transaction.encode(), len(orders))
        producer.produce(results, result, partition=order.partition())
    positions = {order.partition(): TopicPartition(order.topic(), order.partition(), order.offset() + 1)
                 for order in orders}
    retry(producer.send_offsets_to_transaction, list(positions.values()), consumer.consumer_group_metadata())
    retry(producer.commit_transaction)


def rewind(consumer):
    """Seeks to the group's committed offsets, because an abort does not move the consumer."""
    for position in consumer.committed(consumer.assignment()):
        if position.offset < 0:
            position.offset = OFFSET_BEGINNING
        consumer.seek(position)


def main(bootstrap, name, start):
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": name})
    # Must precede any read: it completes the previous instance's open transaction, including its offsets.
    retry(producer.init_transactions)
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": name, "isolation.level": "read_committed",
                         "enable.auto.commit": False, "auto.offset.reset": "earliest", "session.timeout.ms": 6000,
                         "heartbeat.interval.ms": 1000})
    orders = []
    # Records that were read but not committed before a rebalance are delivered again after it.
    consumer.subscribe([f"{name}-orders"], on_assign=lambda *_: orders.clear())
    try:
        for number in itertools.count():
            orders.clear()
            read(consumer, orders)
            if not orders:
                continue
            try:
                transact(producer, consumer, orders, f"{name}-results", f"{start}.{number}")
                print("committed", flush=True)
            except KafkaException as error:
                if not error.args[0].txn_requires_abort():
                    raise
                retry(producer.abort_transaction)
                rewind(consumer)
                print("aborted", error, flush=True)
    finally:
        consumer.close()  # so that the group need not wait for the session timeout


if __name__ == "__main__":
    faulthandler.register(signal.SIGQUIT)
    try:
        main(*sys.argv[1:])
    except Exception as error:
        print("failed", repr(error), flush=True)
        raise
