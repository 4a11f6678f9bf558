"""Maps a key to a partition, as Kafka's clients do."""

import struct

_FACTOR = 0x5BD1E995
_MASK = 0xFFFFFFFF


def murmur2(data: bytes) -> int:
    whole = len(data) & ~3
    out = 0x9747B28C ^ len(data)
    for (word,) in struct.iter_unpack("<I", data[:whole]):
        word = word * _FACTOR & _MASK
        word = (word ^ word >> 24) * _FACTOR & _MASK
        out = out * _FACTOR & _MASK ^ word
    if whole < len(data):
        out = (out ^ int.from_bytes(data[whole:], "little")) * _FACTOR & _MASK
    out = (out ^ out >> 13) * _FACTOR & _MASK
    return out ^ out >> 15


def partition_of_key(key: bytes, count: int) -> int:
    return (murmur2(key) & 0x7FFFFFFF) % count
