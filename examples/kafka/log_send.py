#!/usr/bin/env python3
"""Log collection, on each machine: sends the lines of a log file as they are written.

    moldau topic create logs --partitions 6
    echo 'an error' >>app.log
    ./log_send.py app.log                   # until Ctrl-C; log_store.py gathers them

Acknowledged progress is checkpointed in .app.log.sent. After a failure, later lines are resent with the same positions,
so a consumer can deduplicate them. The log may be rotated, and compressed a day later (delaycompress).
"""

import argparse
import json
import os
import socket
import time
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import BinaryIO

from confluent_kafka import KafkaError, KafkaException, Message, Producer

MAX_LINE_BYTES = 900_000  # records are limited to 1 MB


def check(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)  # propagates from flush()


def files(path: Path) -> list[tuple[os.stat_result, Path]]:
    """The log and its rotated files, oldest first."""
    found = [(file.stat(), file) for file in path.parent.glob(f"{path.name}*") if file.suffix != ".gz"]
    return sorted(found, key=lambda entry: entry[0].st_mtime_ns)


def reopen(path: Path, inode: int) -> BinaryIO:
    """The file with that inode, whatever its name is now, or else the oldest."""
    known = [file for status, file in files(path) if status.st_ino == inode]
    return (known or [files(path)[0][1]])[0].open("rb")


def following(path: Path, log: BinaryIO) -> Path | None:
    """The file in which the log continues. Once that has lines, `log` is no longer written to."""
    now = os.fstat(log.fileno())
    return next((file for status, file in files(path) if status.st_size and status.st_ino != now.st_ino
                 and status.st_mtime_ns > now.st_mtime_ns), None)


def save(checkpoint: Path, inode: int, start: int, end: int) -> None:
    new = checkpoint.with_suffix(".new")
    new.write_text(json.dumps([inode, start, end]))
    new.replace(checkpoint)


def run(brokers: str, path: Path) -> None:
    producer = Producer({"bootstrap.servers": brokers, "enable.idempotence": True, "compression.type": "lz4"})
    name = f"{socket.gethostname()}:{path.resolve()}"
    checkpoint = path.with_name(f".{path.name}.sent")
    if not checkpoint.exists():
        save(checkpoint, 0, 0, time.time_ns())  # a position that was never used, even if an older checkpoint is lost
    inode, start, end = json.loads(checkpoint.read_text())  # positions continue across files
    log = reopen(path, inode)
    while True:
        if os.fstat(log.fileno()).st_ino != inode:
            inode, start = os.fstat(log.fileno()).st_ino, end
        after = following(path, log)
        sent = end
        log.seek(end - start)
        for line in islice(log, 10_000):
            if line.endswith(b"\n") or after:  # otherwise it is still being written
                producer.produce("logs", line[:MAX_LINE_BYTES], name, headers={"position": str(end)}, on_delivery=check)
                end += len(line)
        producer.flush()
        if end > sent:
            save(checkpoint, inode, start, end)
        elif after:
            log = after.open("rb")
        else:
            time.sleep(0.2)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Sends the lines of a log file.")
    parser.add_argument("file", type=Path)
    parser.add_argument("--brokers", default="localhost:9092")
    options = parser.parse_args()
    with suppress(KeyboardInterrupt):
        run(options.brokers, options.file)
