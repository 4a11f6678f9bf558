"""Record batches in Kafka's format 2: https://kafka.apache.org/documentation/#recordbatch"""

import functools
import math
import struct
from collections import deque
from collections.abc import Mapping, Sequence
from concurrent.futures import Future
from typing import Any, NamedTuple, Optional

from moldau.compression import NONE, Codec
from moldau.crc32c import crc32c
from moldau.serialization import Headers, to_bytes

MAX_BATCH_BYTES = 16 << 20  # brokers accept messages of up to 20 MiB

_NO_HEADERS = 'headers are a dict or a list of pairs, with names as str: {"name": "value"} or [("name", b"value")]'

_MAGIC = 2
_NO_EPOCH = -1
_FRONT = struct.Struct(">qiibI")  # base offset, length, leader epoch, magic, checksum
_UNCOUNTED_BYTES = 12  # offset and length
# The checksum covers these fields and the records: attributes, last offset delta, first and max timestamp, producer id
# and epoch, base sequence, count.
_HEAD = struct.Struct(">hiqqqhii")
_MAX_PREFIX_BYTES = 21  # of a record, before its key: length, attributes, timestamp and offset deltas
# The memory of Python's own objects for a queued record, and for its Future.
_MESSAGE_BYTES = 200
_FUTURE_BYTES = 1800
_NULL = b"\1"  # the length -1

# A queued record: when it was queued, its timestamp in ms, the result of encode_body(), and its Future. A plain tuple
# is much faster to create than a named one, and the garbage collector skips it.
Message = tuple[float, int, bytes, Optional["Future[Any]"]]


class ProducerState(NamedTuple):
    """The header fields by which a leader orders and deduplicates batches."""

    producer_id: int
    epoch: int
    sequence: int  # of the first record


@functools.lru_cache(1 << 14)
def varint(number: int) -> bytes:
    """Encodes a number as a zigzag varint."""
    rest = ~(number << 1) if number < 0 else number << 1
    out = bytearray()
    while rest >= 0x80:
        out.append(rest & 0x7F | 0x80)
        rest >>= 7
    out.append(rest)
    return bytes(out)


def _headers(headers: Headers) -> bytes:
    try:
        items = headers.items() if isinstance(headers, Mapping) else headers
        pairs = [(name.encode(), value) for name, value in items]
    except UnicodeError:
        raise  # it explains what is wrong with the name
    except (AttributeError, TypeError, ValueError):
        raise TypeError(_NO_HEADERS) from None
    if isinstance(headers, Sequence) and isinstance(headers[0], str):  # ("id", "42") would unpack into letters
        raise TypeError(_NO_HEADERS)
    parts = [varint(len(pairs))]
    for name, value in pairs:
        data = value if type(value) is bytes else to_bytes(value, "the value of a header", "convert it, as by str()")
        parts += (varint(len(name)), name)
        parts += (_NULL,) if data is None else (varint(len(data)), data)
    return b"".join(parts)


def encode_body(key: bytes | None, value: bytes | None, headers: Headers | None) -> bytes:
    """Encodes the part of a record that does not depend on its position in the batch."""
    return b"".join((_NULL if key is None else varint(len(key)), key or b"",
                     _NULL if value is None else varint(len(value)), value or b"",
                     _headers(headers) if headers else b"\0"))


def memory_of(body_bytes: int, count: int, futures: int) -> int:
    """Estimates the memory of `count` queued records, of which `futures` have a Future. For small records, most of it
    is Python's overhead."""
    return body_bytes + _MESSAGE_BYTES * count + _FUTURE_BYTES * futures


class Batch:
    """Records that are sent to a partition together."""

    def __init__(self, waiting: deque[Message], max_bytes: float = math.inf) -> None:
        """Takes as many records from `waiting` as fit, and at least one."""
        self.messages: list[Message] = []
        size = _FRONT.size + _HEAD.size
        while waiting:
            larger = size + _MAX_PREFIX_BYTES + len(waiting[0][2])
            if larger > max_bytes and self.messages:
                break
            size = larger
            self.messages.append(waiting.popleft())
        self.size = size  # an upper bound, without compression
        self.count = len(self.messages)
        created_at, timestamps, bodies, futures = zip(*self.messages, strict=False)
        self.created_at: float = created_at[0]
        self.futures = [(index, future) for index, future in enumerate(futures) if future] if any(futures) else []
        self._first_ms, self._max_ms = timestamps[0], max(timestamps)
        self.memory = memory_of(sum(map(len, bodies)), self.count, len(self.futures))
        self._state: ProducerState | None = None  # of the cached encoding
        self._encoded = b""

    def halves(self) -> list[Batch]:
        middle = self.count // 2
        return [Batch(deque(self.messages[:middle])), Batch(deque(self.messages[middle:]))]

    def encode(self, state: ProducerState, codec: Codec = NONE) -> bytes:
        """The batch as it is sent. Encoding is expensive, so a retry with the same state reuses the bytes."""
        if state != self._state:
            records = self._encoded[_FRONT.size + _HEAD.size:] or codec.compress(self._encode_records())
            checked = _HEAD.pack(
                codec.attribute, self.count - 1, self._first_ms, self._max_ms, *state, self.count) + records
            length = _FRONT.size + len(checked) - _UNCOUNTED_BYTES
            self._encoded = _FRONT.pack(0, length, _NO_EPOCH, _MAGIC, crc32c(checked)) + checked
            self._state = state
        return self._encoded

    def _encode_records(self) -> bytes:
        parts: list[bytes] = []
        for index, (_, timestamp_ms, body, _) in enumerate(self.messages):
            prefix = b"\0" + varint(timestamp_ms - self._first_ms) + varint(index)
            parts += (varint(len(prefix) + len(body)), prefix, body)
        return b"".join(parts)
