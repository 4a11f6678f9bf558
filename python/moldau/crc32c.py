"""CRC-32C, which Python's standard library lacks.

Byte by byte, Python manages about 10 MB/s, so long inputs are folded first. x^5685 has the same remainder as x^1362 +
x^426 + 1, so a bit can be removed by adding it to a few later bits. Python's integers do that for thousands of bits at
a time, at hundreds of MB/s."""

from typing import NamedTuple

_POLYNOMIAL = 0x82F63B78  # reflected: x^31 is bit 0


class _Fold(NamedTuple):
    """Removes `step` bytes from the front of an integer of window + step bytes."""

    window: int
    step: int
    mask: int
    shifts: tuple[int, ...]  # where the removed bits are added


def _fold(scale: int, high: int, *others: int) -> _Fold:
    """x^high has the same remainder as the sum of the other powers. That still holds if all exponents are scaled by a
    power of 2."""
    step = (high - others[0]) * scale // 8
    return _Fold(-(-high * scale // 8), step, (1 << 8 * step) - 1,
                 tuple((high - other) * scale - 8 * step for other in others))


_FOLDS = (
    _fold(4, 5685, 1362, 426, 0),
    _fold(8, 290, 136, 113, 107, 32, 0),
    _fold(1, 290, 136, 113, 107, 32, 0),
)


def _table() -> list[int]:
    out = []
    for byte in range(256):
        for _ in range(8):
            byte = byte >> 1 ^ (_POLYNOMIAL if byte & 1 else 0)
        out.append(byte)
    return out


_TABLE = _table()


def _shorten(data: bytes, fold: _Fold) -> bytes:
    """Returns shorter data with the same remainder."""
    window, step, mask, shifts = fold
    if len(data) < window + step:
        return data
    bits = int.from_bytes(data[:window], "little")
    end = window + (len(data) - window) // step * step
    for at in range(window, end, step):
        bits |= int.from_bytes(data[at:at + step], "little") << 8 * window
        front = bits & mask
        bits >>= 8 * step
        for shift in shifts:
            bits ^= front << shift
    return bits.to_bytes(window, "little") + data[end:]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    if len(data) >= 4:
        # Equivalent to starting with that initial value.
        data = (int.from_bytes(data[:4], "little") ^ crc).to_bytes(4, "little") + data[4:]
        crc = 0
    for fold in _FOLDS:
        data = _shorten(data, fold)
    for byte in data:
        crc = crc >> 8 ^ _TABLE[(crc ^ byte) & 0xFF]
    return crc ^ 0xFFFFFFFF
