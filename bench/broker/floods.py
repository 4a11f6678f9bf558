"""Floods of small requests, each of which makes a broker store one more producer, group or transactional id."""

import contextlib
import itertools
import struct
import time
from collections.abc import Iterator

from tests.support.batches import batch, record
from tests.support.node_client import NONE
from tests.support.wire import Body, Connection, request

CONNECTIONS = 200
# The distance of the error code from the end of each response, in bytes.
PRODUCE_ERROR, COMMIT_ERROR, INITIALIZATION_ERROR = 22, 2, 12
CRC_AT, PRODUCER_AT = 17, 43  # in a record batch


def flood(port: int, frames: Iterator[bytes], error_from_end: int, depth: int = 1) -> None:
    """Repeatedly sends `depth` requests on each connection and reads their responses."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(Connection(port)).socket for _ in range(CONNECTIONS)]
        readers = [stack.enter_context(connection.makefile("rb")) for connection in sockets]
        while any(parts := [list(itertools.islice(frames, depth)) for _ in sockets]):
            for connection, part in zip(sockets, parts, strict=True):
                connection.sendall(b"".join(part))
            for reader, part in zip(readers, parts, strict=True):
                for _ in part:
                    response = reader.read(int.from_bytes(reader.read(4), "big"))
                    error = struct.unpack_from(">h", response, -error_from_end)[0] if response else "EOF"
                    if error != NONE:
                        raise RuntimeError(f"a request failed with {error}")


def first_batches(producers: range) -> Iterator[bytes]:
    """The first batch of each producer. Ids must be below 2**24: a CRC is linear, so each takes three lookups."""
    now = int(time.time() * 1000)

    def first_batch(producer: int) -> bytes:
        return bytes(batch(count=1, records=record(0, b"v", key=b"k"), producer=(producer, 0, 0), timestamp=now))

    def crc(producer: int) -> int:
        return int.from_bytes(first_batch(producer)[CRC_AT:CRC_AT + 4], "big")
    template, zero = first_batch(0), crc(0)
    low, middle, high = ([crc(byte << shift) ^ zero for byte in range(256)] for shift in (0, 8, 16))
    for producer in producers:
        checksum = zero ^ low[producer & 255] ^ middle[producer >> 8 & 255] ^ high[producer >> 16]
        yield b"".join((template[:CRC_AT], checksum.to_bytes(4, "big"), template[CRC_AT + 4:PRODUCER_AT],
                        producer.to_bytes(8, "big"), template[PRODUCER_AT + 8:]))


def add_producers(topic: str, port: int, producers: range) -> None:
    sample = next(first_batches(producers))
    head = request(Body("Produce", 3).string(None).i16(-1).i32(60_000).array(
        [topic], lambda body, name: body.string(name).array(
            [0], lambda b, index: b.i32(index).blob(sample))))[:-len(sample)]
    flood(port, (head + records for records in first_batches(producers)), PRODUCE_ERROR, depth=10)


def commit(topic: str, number: int) -> Body:
    message: Body = Body("OffsetCommit", 7).string(f"group-{number}").i32(-1).string("", None).array(
        [topic], lambda body, name: body.string(name).array(
            [0], lambda b, index: b.i32(index).i64(1).i32(-1).string("")))
    return message


def add_groups(topic: str, port: int, numbers: range) -> None:
    flood(port, (request(commit(topic, number)) for number in numbers), COMMIT_ERROR)


def initialization(number: int) -> Body:
    message: Body = Body("InitProducerId", 1).string(f"id-{number}").i32(60_000)
    return message


def add_transactional_ids(port: int, numbers: range) -> None:
    flood(port, (request(initialization(number)) for number in numbers), INITIALIZATION_ERROR)
