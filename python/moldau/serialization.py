"""Keys, values and headers: from a program's objects to bytes, and back."""

from __future__ import annotations

import array
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple, Union

# Any other object with the buffer protocol is sent as its bytes too, but Python 3.9 has no name for that type.
Data = Union[str, bytes, bytearray, memoryview, "array.array[Any]"]
Headers = Union[Mapping[str, Union[Data, None]], Sequence[tuple[str, Union[Data, None]]]]

if TYPE_CHECKING:  # defaults and generic named tuples need a newer Python at run time
    from typing import Generic

    from typing_extensions import TypeVar

    KeyIn = TypeVar("KeyIn", default=Data)
    ValueIn = TypeVar("ValueIn", default=Data)
    Key = TypeVar("Key", default=bytes)
    Value = TypeVar("Value", default=bytes)

    class Record(NamedTuple, Generic[Key, Value]):
        topic: str
        partition: int
        offset: int
        timestamp_ms: int  # since 1970
        key: Key | None
        value: Value | None
        headers: tuple[tuple[str, bytes | None], ...]
else:
    from typing import TypeVar

    KeyIn, ValueIn, Key, Value = map(TypeVar, ("KeyIn", "ValueIn", "Key", "Value"))

    class Record(NamedTuple):
        topic: str
        partition: int
        offset: int
        timestamp_ms: int
        key: Key | None
        value: Value | None
        headers: tuple[tuple[str, bytes | None], ...]


class DeserializationError(Exception):
    """A deserializer has raised an exception, which is the cause of this one. `record` has the key and value as bytes.
    The consumer is positioned behind that record, so a program that catches this continues with the next one."""

    def __init__(self, message: str, record: Record) -> None:
        super().__init__(message, record)
        self.record = record

    def __str__(self) -> str:
        return str(self.args[0])


def to_bytes(data: Any, what: str, to_do: str) -> bytes | None:
    """Text as UTF-8, and a buffer as its bytes in C order, whatever the size of its items."""
    if data is None:
        return None
    if isinstance(data, str):
        return data.encode()
    try:
        view = memoryview(data)
    except TypeError:
        view = None
    if view is None or view.ndim == 0:  # a number of NumPy's is no more text than one of Python's
        raise TypeError(f"{what} is of type {type(data).__name__}, but must be str, bytes or another buffer; {to_do}")
    return view.tobytes()


def serialize(data: Any, serializer: Callable[[Any], Any] | None, part: str) -> bytes | None:
    """`part`: "key" or "value". None stays None, so that tombstones need no care in a serializer."""
    if serializer is None or data is None:
        return to_bytes(data, f"the {part}", f"convert it, or give the producer a {part}_serializer such as json.dumps")
    return to_bytes(serializer(data), f"the result of the {part}_serializer", "change the serializer")


def check_callable(**functions: object) -> None:
    for name, function in functions.items():
        if function is not None and not callable(function):
            raise TypeError(f"{name} is {function!r}, but must be a function of one argument")


def deserialize(record: Record, of_key: Callable[[bytes], Any] | None,
                of_value: Callable[[bytes], Any] | None) -> Record[Any, Any]:
    part = "key"
    try:
        key = record.key if of_key is None or record.key is None else of_key(record.key)
        part = "value"
        value = record.value if of_value is None or record.value is None else of_value(record.value)
    except Exception as why:
        raise DeserializationError(
            f"{record.topic}-{record.partition} at offset {record.offset}: the {part}_deserializer raised {why!r}. "
            "To do: catch moldau.DeserializationError to skip such records", record) from why
    return Record(record.topic, record.partition, record.offset, record.timestamp_ms, key, value, record.headers)
