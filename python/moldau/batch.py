"""Record batches of Kafka's format 2. https://kafka.apache.org/documentation/#recordbatch"""

from __future__ import annotations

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

MOST_BYTES = 16 << 20  # brokers take messages up to 20 MiB

_NO_HEADERS = 'headers are a dict or a list of pairs, with names as str: {"name": "value"} or [("name", b"value")]'

_FORMAT = 2
_NO_EPOCH = -1
_FRONT = struct.Struct(">qiibI")  # offset, bytes after the length, leader epoch, format, checksum
_UNCOUNTED_BYTES = 12  # offset and length
# What the checksum is of, with the records behind it: attributes, last index, first and newest timestamp, producer id
# and epoch, sequence, count
_HEAD = struct.Struct(">hiqqqhii")
_MOST_PLACE_BYTES = 21  # of a record before its key: length, attributes, timestamp and index
# Of Python's own objects for a record that waits, and for its Future.
_MESSAGE_BYTES = 200
_REPORT_BYTES = 1800
_NULL = b"\1"  # the length -1

# A record that waits: since when, its timestamp in ms, what lay_out() made of it, and its report. A plain tuple is much
# quicker to make than a named one, and the garbage collector skips it.
Message = tuple[float, int, bytes, Optional["Future[Any]"]]


class Numbers(NamedTuple):
    """By which a leader knows a batch that it has already."""

    producer_id: int
    epoch: int
    sequence: int  # of the first record


@functools.lru_cache(1 << 14)
def varint(number: int) -> bytes:
    """Shorter the nearer it is to 0."""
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
        raise  # it tells what is wrong with the name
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


def lay_out(key: bytes | None, value: bytes | None, headers: Headers | None) -> bytes:
    """What a record has behind its place in the batch."""
    return b"".join((_NULL if key is None else varint(len(key)), key or b"",
                     _NULL if value is None else varint(len(value)), value or b"",
                     _headers(headers) if headers else b"\0"))


def memory_of(body_bytes: int, count: int, reported: int) -> int:
    """About what so many waiting records need, `reported` of them with a Future. Of small records most is Python's."""
    return body_bytes + _MESSAGE_BYTES * count + _REPORT_BYTES * reported


class Batch:
    """The records that leave for a partition together."""

    def __init__(self, waiting: deque[Message], most_bytes: float = math.inf) -> None:
        """Takes as many of those that wait as there is room for, and one at least."""
        self.messages: list[Message] = []
        size = _FRONT.size + _HEAD.size
        while waiting:
            larger = size + _MOST_PLACE_BYTES + len(waiting[0][2])
            if larger > most_bytes and self.messages:
                break
            size = larger
            self.messages.append(waiting.popleft())
        self.size = size  # an upper bound, without compression
        self.count = len(self.messages)
        begun, timestamps, bodies, reports = zip(*self.messages)
        self.begun: float = begun[0]
        self.reports = [(index, report) for index, report in enumerate(reports) if report] if any(reports) else []
        self._first_ms, self._newest_ms = timestamps[0], max(timestamps)
        self.memory = memory_of(sum(map(len, bodies)), self.count, len(self.reports))
        self._numbers: Numbers | None = None  # that it was laid out with
        self._laid_out = b""

    def halves(self) -> list[Batch]:
        middle = self.count // 2
        return [Batch(deque(self.messages[:middle])), Batch(deque(self.messages[middle:]))]

    def lay_out(self, numbers: Numbers, codec: Codec = NONE) -> bytes:
        """As it is sent. That takes long to compute, so who tries again with the same numbers gets the same bytes."""
        if numbers != self._numbers:
            records = self._laid_out[_FRONT.size + _HEAD.size:] or codec.compress(self._lay_out_records())
            checked = _HEAD.pack(
                codec.attribute, self.count - 1, self._first_ms, self._newest_ms, *numbers, self.count) + records
            length = _FRONT.size + len(checked) - _UNCOUNTED_BYTES
            self._laid_out = _FRONT.pack(0, length, _NO_EPOCH, _FORMAT, crc32c(checked)) + checked
            self._numbers = numbers
        return self._laid_out

    def _lay_out_records(self) -> bytes:
        parts: list[bytes] = []
        for index, (_, timestamp_ms, body, _) in enumerate(self.messages):
            place = b"\0" + varint(timestamp_ms - self._first_ms) + varint(index)
            parts += (varint(len(place) + len(body)), place, body)
        return b"".join(parts)
