"""Numbered orders that clients turn into results: each client reads NAME-orders and writes NAME-results."""

import threading
import time
from collections.abc import Collection

import confluent_kafka

from tests.programs import session, verdict

PARTITIONS = 3
BURST, BURST_SECONDS = 10, 0.1  # orders per client in a burst, and the interval between bursts
POLL_SECONDS = 0.5
TIMEOUT_SECONDS = 120  # twice the transaction timeout


def named(clients: Collection[str], *kinds: str) -> list[str]:
    return [f"{client}-{kind}" for kind in kinds for client in clients]


class Orders:
    """Writes the numbers from `first` on exactly once to each client's orders topic, until end() is called."""

    def __init__(self, bootstrap: str, clients: Collection[str], first: int = 0) -> None:
        self.topics = named(clients, "orders")
        self.count = first
        self.first_error: confluent_kafka.KafkaError | None = None
        self.producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True,
                                                  "message.timeout.ms": 0, "log_level": 0})
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.write, daemon=True)
        self.thread.start()

    def records(self, number: int) -> list[tuple[str, bytes]]:
        return [(topic, b"%d" % number) for topic in self.topics]

    def write(self) -> None:
        while not self.ended.wait(BURST_SECONDS):
            for number in range(self.count, self.count + BURST):
                for topic, value in self.records(number):
                    self.producer.produce(topic, value, partition=number % PARTITIONS, on_delivery=self.delivered)
            self.count += BURST
            self.producer.poll(0)

    def delivered(self, error: confluent_kafka.KafkaError | None, _message: confluent_kafka.Message) -> None:
        self.first_error = self.first_error or error

    def end(self) -> int:
        """Stops writing, and returns the number of orders per client."""
        self.ended.set()
        self.thread.join()
        unsent = self.producer.flush(TIMEOUT_SECONDS)
        if unsent or self.first_error:
            raise session.CheckFailed(
                f"the orders can't be written: {unsent} are left, the first error was {self.first_error}")
        return self.count


def result_partitions(clients: Collection[str]) -> list[tuple[str, int]]:
    return [(topic, partition) for topic in named(clients, "results") for partition in range(PARTITIONS)]


class Results:
    """The results that all clients have committed, read from the beginning."""

    def __init__(self, bootstrap: str, clients: Collection[str]) -> None:
        self.by_client = {client: verdict.Results() for client in clients}
        self.consumer = session.reader(bootstrap, result_partitions(clients), **{"enable.partition.eof": True})
        self.at_end: set[tuple[str, int]] = set()
        self.last_record_at = time.monotonic()

    def read(self, seconds: float) -> bool:
        """Reads for up to `seconds`; returns whether every partition has been read to its end."""
        for message in self.consumer.consume(10_000, seconds):
            topic, partition = message.topic(), message.partition()
            if not message.error():
                self.last_record_at = time.monotonic()
                written = time.strftime("%H:%M:%S", time.localtime(message.timestamp()[1] / 1000))
                self.by_client[topic.removesuffix("-results")].add(
                    message.value().decode(), f"{topic}-{partition} offset {message.offset()} at {written}")
            elif message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF:
                self.at_end.add((topic, partition))
        return len(self.at_end) == len(result_partitions(self.by_client))


def open_transactions(bootstrap: str, clients: Collection[str]) -> list[str]:
    """Describes each results partition in which an open transaction blocks read_committed consumers."""
    stable, ends = (session.ends(bootstrap, result_partitions(clients), level)
                    for level in ("read_committed", "read_uncommitted"))
    return [f"{topic}-{partition} has an open transaction: last stable offset {stable[topic, partition]}, end {end}"
            for (topic, partition), end in ends.items() if stable[topic, partition] != end]


def final_results(bootstrap: str, clients: Collection[str]) -> tuple[Results, list[str]]:
    """Rereads all results, since committed ones must persist. Also returns the transactions that stay open."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while (still_open := open_transactions(bootstrap, clients)) and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
    results = Results(bootstrap, clients)
    session.until(lambda: results.read(POLL_SECONDS), "the end of all results is read", session.END_SECONDS)
    return results, still_open
