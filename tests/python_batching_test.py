"""The Python client's producer: split batches, bundles and the buffer limit."""

import concurrent.futures
import contextlib
import itertools
import tracemalloc

import moldau
import pytest

from tests import python_producer_fixtures
from tests.python_client_fakes import Leader, Lost

connect = python_producer_fixtures.connect


@contextlib.contextmanager
def paused_workers(producer):
    """Keeps the workers from taking a batch until the block ends."""
    with producer._lock:
        yield


@pytest.mark.parametrize("seed", range(10))
def test_a_batch_above_the_limit_is_split_despite_lost_connections(connect, seed):
    leader = Leader(seed, loss_rate=0.3)
    leader.max_bytes = 500
    values = [b"%d" % number for number in range(500)]
    with connect(leader) as producer, paused_workers(producer):
        futures = [producer.deliver("topic", value) for value in values]
    assert leader.log == values
    assert [future.result() for future in futures] == [(0, offset) for offset in range(500)]


def test_only_a_record_above_the_limit_fails_and_later_batches_fit(connect):
    leader = Leader()
    leader.max_bytes = 1000
    with connect(leader) as producer:
        with paused_workers(producer):
            futures = [producer.deliver("topic", value) for value in (b"one", b"two", b"x" * 1000, b"three")]
        assert [bool(future.exception(60)) for future in futures] == [False, False, True, False]
        assert leader.log == [b"one", b"two", b"three"]
        leader.rejected = 0
        with paused_workers(producer):
            for _ in range(100):
                producer.send("topic", b"x" * 100)
    assert (len(leader.log), leader.rejected) == (103, 0)


def test_a_batch_written_before_the_limit_was_lowered_is_not_duplicated_by_a_split(connect):
    leader = Leader()
    produce = leader.Produce

    def lose_response(request, timeout):
        produce(request, timeout)
        leader.Produce, leader.max_bytes = produce, 500
        raise Lost

    leader.Produce = lose_response
    values = [b"%100d" % number for number in range(20)]
    with connect(leader) as producer:
        with paused_workers(producer):
            futures = [producer.deliver("topic", value) for value in values]
        assert all("may have arrived or not" in str(future.exception(60)) for future in futures)
        producer.send("topic", b"next")
    assert leader.log == [*values, b"next"]


def send_to_each_partition(producer, count):
    with paused_workers(producer):
        futures = [producer.deliver("topic", b"%d" % index, partition=index) for index in range(count)]
    return [future.result(60) for future in futures]


def test_the_partitions_of_a_leader_share_calls_and_a_producer_id(connect, monkeypatch):
    monkeypatch.setattr("moldau.producer._MAX_WORKERS", 1)
    leader = Leader(partitions=300)
    with connect(leader) as producer:
        assert send_to_each_partition(producer, 300) == [(index, index) for index in range(300)]
    assert (leader.bundles, next(leader.producers)) == ([256, 44], 1)


@pytest.mark.parametrize("seed", range(5))
def test_each_record_of_a_bundle_is_written_once_despite_lost_connections(connect, seed):
    leader = Leader(seed, loss_rate=0.1, partitions=20)
    with connect(leader) as producer:
        send_to_each_partition(producer, 20)
    assert leader.bundles and sorted(map(int, leader.log)) == list(range(20))


def test_memory_is_bounded(connect):
    leader = Leader()
    held = concurrent.futures.Future()
    leader.reject = lambda records: held.result()
    with connect(leader, buffer_bytes=100_000, max_block=0.01) as producer:
        with pytest.raises(moldau.Error, match="buffer is full"):
            for _ in range(11):
                producer.send("topic", b"x" * 10_000)
        held.set_result(0)
    assert len(leader.log) == 10
    with pytest.raises(moldau.Error, match="16 MiB"):
        connect(leader).send("topic", b"x" * (16 << 20))


@pytest.mark.parametrize("method", ["send", "deliver"])
def test_the_buffer_limit_includes_pythons_overhead(connect, method):
    leader = Leader()
    held = concurrent.futures.Future()
    leader.reject = lambda records: held.result()
    with connect(leader, buffer_bytes=1_000_000, max_block=0) as producer:
        send = getattr(producer, method)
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
    monkeypatch.setattr("moldau.producer._MAX_WORKERS", 1)
    monkeypatch.setattr("moldau.schedule._MAX_BUNDLE_BATCHES", 1)
    leader = Leader(partitions=2)
    held = concurrent.futures.Future()
    leader.reject = lambda records: held.result()
    with connect(leader, batch_bytes=0) as producer:
        futures = [producer.deliver("topic", value, partition=partition)
                   for value, partition in ((b"one", 0), (b"two", 0), (b"three", 0), (b"other", 1))]
        held.set_result(0)
        assert [future.result(60) for future in futures] == [(0, 0), (0, 2), (0, 3), (1, 1)]
