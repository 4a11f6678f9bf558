#!/usr/bin/env python3
"""Media in chunks: sends films and other large files to every site, where they can be played while they arrive.

    moldau topic create media --partitions 3 --config retention.ms=86400000
    mkdir -p received
    ./media.py receive received             # at each site, until Ctrl-C
    ./media.py send film.mp4

The file name is the key, so a file's chunks stay in order. Each chunk carries its position, so redelivery after a
failure of either side is harmless. The last record has the size and the checksum.
"""

import argparse
import hashlib
import os
import socket
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

CHUNK = 512 << 10  # records are limited to 1 MB
MAX_IN_FLIGHT = 64


def check(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)  # propagates from poll() and flush()


def chunks(path: Path) -> Iterator[tuple[bytes, dict[str, str]]]:
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while chunk := file.read(CHUNK):
            yield chunk, {"position": str(file.tell() - len(chunk))}
            digest.update(chunk)
        yield b"", {"size": str(file.tell()), "sha256": digest.hexdigest()}


def send(brokers: str, path: Path) -> None:
    producer = Producer({"bootstrap.servers": brokers, "enable.idempotence": True})
    for chunk, headers in chunks(path):
        producer.produce("media", chunk, path.name, headers=headers, on_delivery=check)
        while len(producer) >= MAX_IN_FLIGHT:
            producer.poll(1)
    producer.flush()


def store(folder: Path, record: Message) -> None:
    path = folder / Path(record.key().decode()).name  # never outside the folder
    headers = {name: value.decode() for name, value in record.headers()}
    path.touch()
    with path.open("r+b", buffering=0) as file:
        if "position" in headers:
            file.seek(int(headers["position"]))
            file.write(record.value())
        else:
            file.truncate(int(headers["size"]))
            is_whole = hashlib.file_digest(file, "sha256").hexdigest() == headers["sha256"]
            print(path, "is complete" if is_whole else "is not complete yet", flush=True)
        os.fsync(file.fileno())


def receive(brokers: str, folder: Path) -> None:
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": f"media-{socket.gethostname()}",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["media"])
    with suppress(KeyboardInterrupt), closing(consumer):
        while True:
            record = consumer.poll(0.2)
            if record is not None:
                check(record.error(), record)
                store(folder, record)
                consumer.commit(record, asynchronous=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Sends and receives large files.")
    parser.add_argument("what", choices=["send", "receive"])
    parser.add_argument("path", type=Path, help="a file to send, or the folder for all that are received")
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    (send if options.what == "send" else receive)(options.brokers, options.path)
