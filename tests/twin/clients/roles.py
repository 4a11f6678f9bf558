"""The loops of the Python clients. ../applications.py describes what every client program reads and prints."""

import itertools
import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple, Protocol

INTERVAL_SECONDS = 0.5
BATCH_BYTES = 16384


class Role(NamedTuple):
    name: str
    kind: str
    topic: str
    id: str
    senders: int
    record_bytes: int

    @property
    def consumes(self) -> bool:
        return self.kind.endswith(("consumer", "group"))

    @property
    def idempotent(self) -> bool:
        return self.kind in ("idempotent", "transactional")

    @property
    def transactional_id(self) -> str | None:
        return self.id if self.kind == "transactional" else None

    @property
    def acks(self) -> int:
        return {"acks=0": 0, "acks=1": 1}.get(self.kind, -1)

    def value(self, number: int) -> bytes:
        return f"{self.name} {number} ".ljust(self.record_bytes).encode()

    def report(self, text: str) -> None:
        os.write(sys.stdout.fileno(), f"{self.name} {text}\n".encode())

    def received(self, value: bytes) -> None:
        self.report(f"ok {int(value.split()[1])}")

    def failed(self, error: object) -> None:
        self.report("error " + " ".join(repr(error).split())[:300])


class Producer(Protocol):
    def send(self, value: bytes) -> None:
        """Returns once the record is acknowledged, or its transaction committed."""

    def close(self) -> None: ...


def requested() -> Iterator[Role]:
    for line in sys.stdin:
        name, kind, topic, identifier, senders, record_bytes = line.split()
        yield Role(name, kind, topic, identifier, int(senders), int(record_bytes))


def spawn(function: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def repeat(role: Role, step: Callable[[], None]) -> None:
    while True:
        try:
            step()
        except Exception as error:
            role.failed(error)
            time.sleep(INTERVAL_SECONDS)


def send_records(role: Role, producer: Producer, numbers: Iterator[int]) -> None:
    """Returns when the producer must be replaced."""
    while True:
        number = next(numbers)
        try:
            producer.send(role.value(number))
            role.report(f"ok {number}")
        except Exception as error:
            role.failed(error)
            if role.idempotent:
                return
        time.sleep(INTERVAL_SECONDS)


def produce(role: Role, open_producer: Callable[[Role], Producer]) -> None:
    numbers = itertools.count()

    def use_one_producer() -> None:
        producer = open_producer(role)
        for _ in range(role.senders - 1):
            spawn(send_records, role, producer, numbers)
        send_records(role, producer, numbers)
        spawn(producer.close)
        time.sleep(INTERVAL_SECONDS)
    repeat(role, use_one_producer)


def main(open_producer: Callable[[Role], Producer], consume: Callable[[Role], None]) -> None:
    for role in requested():
        if role.consumes:
            spawn(repeat, role, lambda role=role: consume(role))
        else:
            spawn(produce, role, open_producer)
