"""Keys, values and headers: from a program's objects to bytes, and back."""

from collections.abc import Buffer, Callable, Mapping, Sequence
from typing import Any, NamedTuple

Data = str | Buffer
Headers = Mapping[str, Data | None] | Sequence[tuple[str, Data | None]]


class Record[Key = bytes, Value = bytes](NamedTuple):
    """A consumed record. `key` and `value` are bytes, or the results of the consumer's deserializers, or None.
    `timestamp_ms` counts from the Unix epoch. `headers` is a tuple of (name, value) pairs."""

    topic: str
    partition: int
    offset: int
    timestamp_ms: int
    key: Key | None
    value: Value | None
    headers: tuple[tuple[str, bytes | None], ...]


class DeserializationError(Exception):
    """A deserializer raised an exception, which is this one's __cause__. `record` has the key and value as bytes. The
    consumer has moved past that record, so a program that catches this continues with the next one."""

    def __init__(self, message: str, record: Record) -> None:
        super().__init__(message, record)
        self.record = record

    def __str__(self) -> str:
        return str(self.args[0])


def to_bytes(data: Any, subject: str, remedy: str) -> bytes | None:
    """Encodes text as UTF-8, and a buffer as its bytes in C order, whatever its item size."""
    if data is None:
        return None
    if isinstance(data, str):
        return data.encode()
    try:
        view = memoryview(data)
    except TypeError:
        view = None
    if view is None or view.ndim == 0:  # reject NumPy scalars like Python numbers
        raise TypeError(f"{subject} is of type {type(data).__name__}, but must be str, bytes or another buffer; "
                        f"{remedy}")
    return view.tobytes()


def serialize(data: Any, serializer: Callable[[Any], Any] | None, part: str) -> bytes | None:
    """`part` is "key" or "value". None stays None, so that serializers need not handle tombstones."""
    if serializer is None or data is None:
        return to_bytes(data, f"the {part}", f"convert it, or give the producer a {part}_serializer such as json.dumps")
    return to_bytes(serializer(data), f"the result of the {part}_serializer", "change the serializer")


def check_callable(**functions: object) -> None:
    for name, function in functions.items():
        if function is not None and not callable(function):
            raise TypeError(f"{name} is {function!r}, but must be a function of one argument")


def check_topics(topics: tuple[object, ...], consumer: str) -> None:
    for topic in topics:
        if not isinstance(topic, (str, bytes)):
            raise TypeError(f"{topic!r} is no name of a topic; give each as an argument of its own, such as "
                            f"{consumer}(brokers, 'one', 'two')")


def record_of(topic: str, partition: int, message: Any) -> Record:
    """Converts a Record message of proto/broker.proto."""
    return Record(topic, partition, message.offset, message.timestamp_ms,
                  message.key if message.HasField("key") else None,
                  message.value if message.HasField("value") else None,
                  tuple((header.key, header.value if header.HasField("value") else None)
                        for header in message.headers) if message.headers else ())


def deserialize(record: Record, key_deserializer: Callable[[bytes], Any] | None,
                value_deserializer: Callable[[bytes], Any] | None) -> Record[Any, Any]:
    part = "key"
    try:
        key = record.key if key_deserializer is None or record.key is None else key_deserializer(record.key)
        part = "value"
        value = record.value if value_deserializer is None or record.value is None else value_deserializer(record.value)
    except Exception as error:
        raise DeserializationError(
            f"{record.topic}-{record.partition} at offset {record.offset}: the {part}_deserializer raised {error!r}. "
            "To do: catch moldau.DeserializationError to skip such records", record) from error
    return Record(record.topic, record.partition, record.offset, record.timestamp_ms, key, value, record.headers)
