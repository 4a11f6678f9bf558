"""The Python client's producer: split batches, bundles and the buffer limit."""

import concurrent.futures
import contextlib
import itertools
import pathlib
import sys
import tracemalloc

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "python"))

import moldau  # noqa: E402
import python_producer_fixtures  # noqa: E402
from python_client_fakes import Leader, Lost  # noqa: E402

connect = python_producer_fixtures.connect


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
