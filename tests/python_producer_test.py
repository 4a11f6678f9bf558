"""The producer of the package python/moldau, with brokers of its own."""

import array
import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import re
import sys
import threading
import tracemalloc
import types

import grpc
import pytest

ROOT = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "python"))

import moldau  # noqa: E402
from moldau import errors  # noqa: E402
from moldau.messages import METHODS  # noqa: E402
from python_client_fakes import Leader, Lost, run  # noqa: E402


@pytest.fixture
def connect(monkeypatch):
    """connect(leader, ...) gives a producer that sends to it."""
    def connected(leader, **options):
        monkeypatch.setattr(grpc, "insecure_channel", lambda *_: leader)
        return moldau.Producer("leader:1", **options)

    monkeypatch.setattr("moldau.outbox.pauses", lambda: itertools.repeat(0))
    return connected


@pytest.fixture
def clock(monkeypatch):
    """The producer's. It goes on by clock.sleep(seconds), which the producer calls, too."""
    now = [0.0]

    def sleep(seconds):
        now[0] += seconds

    clock = types.SimpleNamespace(monotonic=lambda: now[0], sleep=sleep, time_ns=lambda: 0)
    monkeypatch.setattr("moldau.producer.time", clock)
    return clock


@pytest.mark.parametrize("seed", range(10))
def test_each_record_arrives_once_and_in_order_though_connections_are_lost(connect, seed):
    leader = Leader(seed, trouble=0.3)
    values = [b"%d" % number for number in range(500)]
    with connect(leader, batch_bytes=200) as producer:
        reports = [producer.deliver("topic", value) for value in values]
    assert leader.log == values
    assert [report.result() for report in reports] == [(0, offset) for offset in range(500)]


def test_what_is_refused_is_told_and_the_rest_arrives(connect):
    leader = Leader()
    leader.refuse = lambda records: errors.MESSAGE_TOO_LARGE if records[0][2] == b"large" else 0
    producer = connect(leader, batch_bytes=0)
    for value in (b"one", b"large", b"two", b"large", b"three"):
        producer.send("topic", value)
    with pytest.raises(moldau.Error, match="2 records have not arrived; .* topic-0: refused.*max.message.bytes"):
        producer.flush()
    producer.flush()
    with pytest.raises(moldau.Error, match="refused") as refused:
        producer.deliver("topic", b"large").result()
    assert refused.value.code == errors.MESSAGE_TOO_LARGE
    producer.close()
    assert leader.log == [b"one", b"two", b"three"]
    with pytest.raises(ValueError, match="closed"):
        producer.send("topic", b"late")


def test_a_leader_that_has_lost_records_gets_those_that_follow(connect):
    leader = Leader()
    with connect(leader, batch_bytes=0) as producer:
        producer.deliver("topic", b"one").result()
        producer.deliver("topic", b"two").result()
        leader.newest = {producer: (0, 0, 0, 1) for producer in leader.newest}
        assert producer.deliver("topic", b"three").result() == (0, 2)


def test_what_follows_a_record_that_was_given_up_is_not_taken_for_it(connect, clock):
    leader = Leader()
    produce = leader.Produce

    def lose(request, timeout):
        produce(request, timeout)
        clock.sleep(60)
        raise Lost

    leader.Produce = lose
    with connect(leader) as producer:
        with pytest.raises(moldau.Error, match="may have arrived or not. The last failure: the connection was lost"):
            producer.deliver("topic", b"one").result()
        leader.Produce = produce
        assert producer.deliver("topic", b"two").result() == (0, 1)
    assert leader.log == [b"one", b"two"]


def test_a_topic_that_is_made_again_gets_what_follows_in_the_partitions_that_it_has(connect):
    leader = Leader(partitions=2)
    with connect(leader) as producer:
        for partition in (0, 1):
            assert producer.deliver("topic", b"old", partition=partition).result() == (partition, partition)
        leader.make_again(partitions=1)
        with pytest.raises(moldau.Error, match="topic-1: .* made again with fewer .*To do: send them again"):
            producer.deliver("topic", b"lost", partition=1).result()
        assert producer.deliver("topic", b"new").result() == (0, 0)
        assert leader.newest == {(0, 0): (1, 0, 0, 1)}, "the next epoch, from sequence 0 on"
        with pytest.raises(moldau.Error, match="no partition 1 of 1 .*To do: choose another"):
            producer.send("topic", b"", partition=1)
        leader.partitions = 2
        assert producer.deliver("topic", b"more", partition=1).result() == (1, 1)


@pytest.mark.parametrize(("advice", "record"), [
    ("the value is of type int, but must be str, bytes or another buffer", {"value": 7}),
    ("give the producer a value_serializer", {"value": {"a": 1}}),
    ("give the producer a key_serializer", {"value": None, "key": 7, "partition": 0}),
    ("the value of a header is of type int", {"value": None, "headers": {"name": 7}}),
    *[("a dict or a list of pairs", {"value": None, "headers": headers})
      for headers in ([(b"name", b"")], [b"name"], ("id", "42"), "text", 7)],
])
def test_what_is_no_bytes_is_refused_with_how_to_make_them(connect, advice, record):
    leader = Leader()
    with connect(leader) as producer:
        with pytest.raises(TypeError, match=re.escape(advice)):
            producer.send("topic", **record)
        producer.send("topic", b"bytes")
    assert leader.log == [b"bytes"]


def sent_records(connect, send, **options):
    """The key, value and headers of each record that `send` gives to a producer, as the leader receives them."""
    leader, received = Leader(), []
    leader.refuse = lambda records: received.extend(record[1:] for record in records)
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
def test_a_codec_without_its_package_is_refused_at_once(monkeypatch, codec, module, package):
    monkeypatch.setitem(sys.modules, module, None)
    with pytest.raises(ImportError, match=f"To do: pip install {package},"):
        moldau.Producer("a:1", compression_type=codec)
    with pytest.raises(ValueError, match="give 'gzip', 'snappy', 'lz4', 'zstd' or None"):
        moldau.Producer("a:1", compression_type="zip")


@contextlib.contextmanager
def gathered(producer):
    """No worker takes a batch before the end."""
    with producer._lock:
        yield


@pytest.mark.parametrize("seed", range(10))
def test_a_batch_above_the_limit_is_split_though_connections_are_lost(connect, seed):
    leader = Leader(seed, trouble=0.3)
    leader.max_bytes = 500
    values = [b"%d" % number for number in range(500)]
    with connect(leader) as producer, gathered(producer):
        reports = [producer.deliver("topic", value) for value in values]
    assert leader.log == values
    assert [report.result() for report in reports] == [(0, offset) for offset in range(500)]


def test_only_a_record_above_the_limit_fails_and_later_batches_fit(connect):
    leader = Leader()
    leader.max_bytes = 1000
    with connect(leader) as producer:
        with gathered(producer):
            reports = [producer.deliver("topic", value) for value in (b"one", b"two", b"x" * 1000, b"three")]
        assert [bool(report.exception(60)) for report in reports] == [False, False, True, False]
        assert leader.log == [b"one", b"two", b"three"]
        leader.rejected = 0
        with gathered(producer):
            for _ in range(100):
                producer.send("topic", b"x" * 100)
    assert (len(leader.log), leader.rejected) == (103, 0)


def test_a_batch_that_has_arrived_before_the_limit_was_lowered_does_not_arrive_again_in_parts(connect):
    leader = Leader()
    produce = leader.Produce

    def lose_response(request, timeout):
        produce(request, timeout)
        leader.Produce, leader.max_bytes = produce, 500
        raise Lost

    leader.Produce = lose_response
    values = [b"%100d" % number for number in range(20)]
    with connect(leader) as producer:
        with gathered(producer):
            reports = [producer.deliver("topic", value) for value in values]
        assert all("may have arrived or not" in str(report.exception(60)) for report in reports)
        producer.send("topic", b"next")
    assert leader.log == [*values, b"next"]


def send_to_each_partition(producer, count):
    with gathered(producer):
        reports = [producer.deliver("topic", b"%d" % index, partition=index) for index in range(count)]
    return [report.result(60) for report in reports]


def test_the_partitions_of_a_leader_share_calls_and_a_producer_id(connect, monkeypatch):
    monkeypatch.setattr("moldau.producer._MOST_WORKERS", 1)
    leader = Leader(partitions=300)
    with connect(leader) as producer:
        assert send_to_each_partition(producer, 300) == [(index, index) for index in range(300)]
    assert (leader.bundles, next(leader.producers)) == ([256, 44], 1)


@pytest.mark.parametrize("seed", range(5))
def test_each_record_of_a_bundle_arrives_once_though_connections_are_lost(connect, seed):
    leader = Leader(seed, trouble=0.1, partitions=20)
    with connect(leader) as producer:
        send_to_each_partition(producer, 20)
    assert leader.bundles and sorted(map(int, leader.log)) == list(range(20))


def test_memory_is_bounded(connect):
    leader = Leader()
    held = concurrent.futures.Future()
    leader.refuse = lambda records: held.result()
    with connect(leader, buffer_bytes=100_000, max_block=0.01) as producer:
        with pytest.raises(moldau.Error, match="buffer is full"):
            for _ in range(11):
                producer.send("topic", b"x" * 10_000)
        held.set_result(0)
    assert len(leader.log) == 10
    with pytest.raises(moldau.Error, match="16 MiB"):
        connect(leader).send("topic", b"x" * (16 << 20))


@pytest.mark.parametrize("way", ["send", "deliver"])
def test_small_records_are_counted_with_what_python_needs_for_them(connect, way):
    leader = Leader()
    held = concurrent.futures.Future()
    leader.refuse = lambda records: held.result()
    with connect(leader, buffer_bytes=1_000_000, max_block=0) as producer:
        send = getattr(producer, way)
        send("topic", b"")
        tracemalloc.start()
        with pytest.raises(moldau.Error, match="buffer is full"):
            for number in itertools.count():
                send("topic", b"%d" % number)
        used, _ = tracemalloc.get_traced_memory()
        tracemalloc.stop()
        held.set_result(0)
    assert 500_000 < used < 1_200_000


def test_partitions_take_turns(connect, monkeypatch):
    monkeypatch.setattr("moldau.producer._MOST_WORKERS", 1)
    monkeypatch.setattr("moldau.schedule._MAX_BUNDLE_BATCHES", 1)
    leader = Leader(partitions=2)
    held = concurrent.futures.Future()
    leader.refuse = lambda records: held.result()
    with connect(leader, batch_bytes=0) as producer:
        reports = [producer.deliver("topic", value, partition=partition)
                   for value, partition in ((b"one", 0), (b"two", 0), (b"three", 0), (b"other", 1))]
        held.set_result(0)
        assert [report.result(60) for report in reports] == [(0, 0), (0, 2), (0, 3), (1, 1)]


def test_a_partition_without_a_leader_does_not_hold_up_others(connect, clock, monkeypatch):
    all_sent = threading.Event()

    class Leaderless(Leader):
        """Partition 0 has a leader again once the others have their records."""

        def Metadata(self, request, timeout):
            reply = super().Metadata(request, timeout)
            if all_sent.is_set() and len(self.log) < 10:
                reply.topics[0].partitions[0].leader.id = -1
            return reply

        def Produce(self, request, timeout):
            if request.partition > 0 or len(self.log) == 10:
                return super().Produce(request, timeout)
            all_sent.wait()
            clock.sleep(request.timeout_ms / 1000)  # as brokers wait for a leader
            return METHODS["Produce"].reply(error_code=errors.LEADER_NOT_AVAILABLE, leader={"id": -1})

    monkeypatch.setattr("moldau.outbox.pauses", lambda: itertools.repeat(0.01))
    monkeypatch.setattr("moldau.producer._MOST_WORKERS", 1)
    with connect(Leaderless(partitions=2), batch_bytes=0, delivery_timeout=20) as producer:
        reports = [producer.deliver("topic", b"", partition=int(number > 0)) for number in range(11)]
        all_sent.set()
        assert [report.result() for report in reports] == [(0, 10), *[(1, offset) for offset in range(10)]]


def test_records_without_a_key_go_where_there_is_a_leader(connect):
    leader = Leader(partitions=3)
    leader.leaderless = {1}
    with connect(leader, batch_bytes=0) as producer:
        assert [producer.deliver("topic", b"").result().partition for _ in range(4)] == [0, 2, 0, 2]


def test_topics_that_are_not_used_any_more_are_forgotten(connect, monkeypatch):
    leader = Leader()
    with connect(leader) as producer:
        producer.send("old", b"")
        producer.flush()
        monkeypatch.setattr("moldau.producer._UNUSED_SECONDS", 0)
        producer.deliver("topic", b"").result()
        assert list(producer._topics) == list(producer._cluster.topics) == ["topic"]
        assert producer.deliver("old", b"").result() == (0, 2)


@pytest.mark.parametrize("timestamp_ms", [-1, 1.5, "now", 1 << 63])
def test_a_time_that_would_spoil_a_whole_batch_is_refused(connect, timestamp_ms):
    with connect(Leader()) as producer, pytest.raises(ValueError, match="such as int"):
        producer.send("topic", b"", timestamp_ms=timestamp_ms)


def test_flush_and_close_wait_no_longer_than_they_are_told(connect):
    leader = Leader()
    held = concurrent.futures.Future()
    leader.refuse = lambda records: held.result()
    producer = connect(leader)
    producer.send("topic", b"one")
    with pytest.raises(moldau.Error, match="still on their way"):
        producer.flush(timeout=0)
    held.set_result(0)
    producer.flush()
    assert leader.log == [b"one"]

    def lose(request, timeout):
        raise Lost

    leader.Produce = lose
    report = producer.deliver("topic", b"two")
    with pytest.raises(moldau.Error, match="still on their way"):
        producer.close(timeout=0)
    with pytest.raises(moldau.Error, match="records for topic-0: the producer was closed"):
        report.result(60)


def test_functions_that_are_told_of_a_record_may_do_anything(connect):
    """Those that add_done_callback() is given. They run in the thread that would make room and send what follows."""
    leader = Leader()
    held, found = concurrent.futures.Future(), concurrent.futures.Future()
    leader.refuse = lambda records: held.result()
    with connect(leader, buffer_bytes=1) as producer:
        def told(report):
            producer.send("topic", b"two")
            producer.send("topic", b"three")
            for wait in (producer.flush, producer.close):
                with pytest.raises(RuntimeError, match="wait for themselves"):
                    wait()
            found.set_result(None)
            sys.exit()

        producer.deliver("topic", b"one").add_done_callback(told)
        held.set_result(0)
        found.result(60)
        producer.flush()
    assert leader.log == [b"one", b"two", b"three"]


def test_each_record_has_an_error_of_its_own(connect):
    """To raise one adds to it, so that thousands of records would make it larger and larger."""
    leader = Leader()
    held = concurrent.futures.Future()
    leader.refuse = lambda records: held.result()
    with connect(leader) as producer:
        _, *reports = [producer.deliver("topic", b"") for _ in range(3)]
        held.set_result(errors.MESSAGE_TOO_LARGE)
        one, two = (report.exception(60) for report in reports)
    assert one is not two and str(one) == str(two)


@pytest.mark.parametrize("step", ["_schedule.add", "_wake_worker", "_start_worker"])
@pytest.mark.parametrize("handler", ["raises", "sends"])
def test_a_signal_may_interrupt_send_anywhere(connect, monkeypatch, step, handler):
    """Here before one of its steps."""
    leader = Leader()
    with connect(leader) as producer:
        *path, step = step.split(".")
        owner = getattr(producer, *path) if path else producer
        go_on = getattr(owner, step)

        def interrupted(*arguments):
            monkeypatch.setattr(owner, step, go_on)
            if handler == "raises":
                raise KeyboardInterrupt
            producer.send("topic", b"two")
            producer.flush()
            return go_on(*arguments)

        monkeypatch.setattr(owner, step, interrupted)
        with contextlib.suppress(KeyboardInterrupt):
            producer.send("topic", b"one")
        producer.flush()
        producer.send("topic", b"three")
    assert leader.log == ([b"one", b"two", b"three"] if handler == "sends" else [b"one", b"three"])


def test_who_sends_does_the_work_if_there_can_be_no_more_threads(connect, monkeypatch):
    def refuse(thread):
        raise RuntimeError("can't start new thread")

    leader = Leader()
    with connect(leader) as producer:
        monkeypatch.setattr(threading.Thread, "start", refuse)
        producer.send("topic", b"one")
        assert leader.log == [b"one"]


LATE = """
import atexit, threading
import grpc, moldau
from python_client_fakes import Leader

leader = Leader(partitions=2)
grpc.insecure_channel = lambda *_: leader
producer = moldau.Producer("leader:1", batch_bytes=0)

def late():
    threading.main_thread().join()
    for _ in range(3):
        producer.deliver("topic", b"thread").result()
        producer.send("topic", b"thread")
    producer.flush()

def last():
    producer.deliver("topic", b"exit").result()
    producer.send("topic", b"exit")
    producer.close()
    print(b" ".join(leader.log).decode())

atexit.register(last)
threading.Thread(target=late).start()
"""


def test_records_may_be_sent_until_the_program_has_ended():
    """By a thread that outlives the main one, and by functions of atexit."""
    assert run(LATE).split() == ["thread"] * 6 + ["exit"] * 2
