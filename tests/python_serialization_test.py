"""The Python client's producer: keys, values, headers, timestamps and compression."""

import array
import json
import re
import sys

import moldau
import pytest

from tests import python_producer_fixtures
from tests.python_client_fakes import Leader

connect = python_producer_fixtures.connect


@pytest.mark.parametrize(("advice", "record"), [
    ("the value is of type int, but must be str, bytes or another buffer", {"value": 7}),
    ("give the producer a value_serializer", {"value": {"a": 1}}),
    ("give the producer a key_serializer", {"value": None, "key": 7, "partition": 0}),
    ("the value of a header is of type int", {"value": None, "headers": {"name": 7}}),
    *[("a dict or a list of pairs", {"value": None, "headers": headers})
      for headers in ([(b"name", b"")], [b"name"], ("id", "42"), "text", 7)],
])
def test_unsupported_types_are_rejected_with_advice(connect, advice, record):
    leader = Leader()
    with connect(leader) as producer:
        with pytest.raises(TypeError, match=re.escape(advice)):
            producer.send("topic", **record)
        producer.send("topic", b"bytes")
    assert leader.log == [b"bytes"]


def sent_records(connect, send, **options):
    """The key, value and headers of each record that `send` gives to a producer, as the leader receives them."""
    leader, received = Leader(), []
    leader.reject = lambda records: received.extend(record[1:] for record in records)
    with connect(leader, **options) as producer:
        send(producer)
    return received


@pytest.mark.parametrize(("data", "expected"), [
    ("Vltava ř", "Vltava ř".encode()),
    (bytearray(b"abc"), b"abc"),
    (array.array("d", [1.5, 2.5]), array.array("d", [1.5, 2.5]).tobytes()),
    (memoryview(b"abcdef")[::2], b"ace"),
    (memoryview(b"abcdef").cast("B", (2, 3)), b"abcdef"),
])
def test_text_and_any_buffer_are_sent_as_their_bytes(connect, data, expected):
    received = sent_records(connect, lambda producer: producer.send(
        "topic", data, key=data, headers={"name": data, "null": None}))
    assert received == [(expected, expected, [(b"name", expected), (b"null", None)])]


def test_a_key_has_the_same_partition_as_text_bytes_or_buffer(connect):
    with connect(Leader(partitions=1000)) as producer:
        keys = ("12345678", b"12345678", array.array("I", b"12345678"))
        assert len({producer.deliver("topic", b"", key=key).result(60).partition for key in keys}) == 1


def test_serializers_get_everything_but_none(connect):
    def send(producer):
        producer.send("topic", {"a": 1}, key=b"\1")
        producer.send("topic", None)

    assert sent_records(connect, send, key_serializer=bytes.hex, value_serializer=json.dumps) == [
        (b"01", b'{"a": 1}', []), (None, None, [])]
    with pytest.raises(TypeError, match="the result of the value_serializer is of type int"):
        connect(Leader(), value_serializer=len).send("topic", "text")
    with pytest.raises(TypeError, match="value_serializer is 'json', but must be a function"):
        connect(Leader(), value_serializer="json")


def test_a_compressed_record_may_be_larger_than_the_limit(connect):
    leader = Leader()
    leader.max_bytes = 1000
    with connect(leader, compression_type="gzip") as producer:
        producer.send("topic", b"x" * 10_000)
    assert leader.log == [b"x" * 10_000]


@pytest.mark.parametrize(("codec", "module", "package"), [
    ("snappy", "snappy", "python-snappy"), ("lz4", "lz4.frame", "lz4"), ("zstd", "zstandard", "zstandard")])
def test_a_codec_without_its_package_is_rejected_immediately(monkeypatch, codec, module, package):
    monkeypatch.setitem(sys.modules, module, None)
    with pytest.raises(ImportError, match=f"To do: pip install {package},"):
        moldau.Producer("a:1", compression_type=codec)
    with pytest.raises(ValueError, match="give 'gzip', 'snappy', 'lz4', 'zstd' or None"):
        moldau.Producer("a:1", compression_type="zip")


@pytest.mark.parametrize("timestamp_ms", [-1, 1.5, "now", 1 << 63])
def test_an_invalid_timestamp_is_rejected_before_it_joins_a_batch(connect, timestamp_ms):
    with connect(Leader()) as producer, pytest.raises(ValueError, match="such as int"):
        producer.send("topic", b"", timestamp_ms=timestamp_ms)
