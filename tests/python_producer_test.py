"""The Python client's producer: ordering, retries, failures and topic metadata."""

import concurrent.futures
import threading

import moldau
import pytest
from moldau import errors
from moldau.backoff import Backoff
from moldau.messages import METHODS

from tests import python_producer_fixtures
from tests.python_client_fakes import Leader, Lost

clock = python_producer_fixtures.clock
connect = python_producer_fixtures.connect


@pytest.mark.parametrize("seed", range(10))
def test_each_record_is_written_once_and_in_order_despite_lost_connections(connect, seed):
    leader = Leader(seed, loss_rate=0.3)
    values = [b"%d" % number for number in range(500)]
    with connect(leader, batch_bytes=200) as producer:
        futures = [producer.deliver("topic", value) for value in values]
    assert leader.log == values
    assert [future.result() for future in futures] == [(0, offset) for offset in range(500)]


def test_rejected_records_are_reported_and_the_rest_are_written(connect):
    leader = Leader()
    leader.reject = lambda records: errors.MESSAGE_TOO_LARGE if records[0][2] == b"large" else 0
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


def test_the_record_after_an_abandoned_one_is_not_mistaken_for_its_duplicate(connect, clock):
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


def test_a_recreated_topic_gets_later_records_for_its_partitions(connect):
    leader = Leader(partitions=2)
    with connect(leader) as producer:
        for partition in (0, 1):
            assert producer.deliver("topic", b"old", partition=partition).result() == (partition, partition)
        leader.recreate(partitions=1)
        with pytest.raises(moldau.Error, match="topic-1: .* made again with fewer .*To do: send them again"):
            producer.deliver("topic", b"lost", partition=1).result()
        assert producer.deliver("topic", b"new").result() == (0, 0)
        assert leader.newest == {(0, 0): (1, 0, 0, 1)}, "the next epoch, from sequence 0 on"
        with pytest.raises(moldau.Error, match="no partition 1 of 1 .*To do: choose another"):
            producer.send("topic", b"", partition=1)
        leader.partitions = 2
        assert producer.deliver("topic", b"more", partition=1).result() == (1, 1)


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

    monkeypatch.setattr("moldau.outbox.RETRY_BACKOFF", Backoff(0.01, 0.01))
    monkeypatch.setattr("moldau.producer._MAX_WORKERS", 1)
    with connect(Leaderless(partitions=2), batch_bytes=0, delivery_timeout=20) as producer:
        futures = [producer.deliver("topic", b"", partition=int(number > 0)) for number in range(11)]
        all_sent.set()
        assert [future.result() for future in futures] == [(0, 10), *[(1, offset) for offset in range(10)]]


def test_records_without_a_key_go_where_there_is_a_leader(connect):
    leader = Leader(partitions=3)
    leader.leaderless = {1}
    with connect(leader, batch_bytes=0) as producer:
        assert [producer.deliver("topic", b"").result().partition for _ in range(4)] == [0, 2, 0, 2]


def test_unused_topics_are_forgotten(connect, monkeypatch):
    leader = Leader()
    with connect(leader) as producer:
        producer.send("old", b"")
        producer.flush()
        monkeypatch.setattr("moldau.producer._UNUSED_SECONDS", 0)
        producer.deliver("topic", b"").result()
        assert list(producer._topics) == list(producer._cluster.topics) == ["topic"]
        assert producer.deliver("old", b"").result() == (0, 2)


def test_flush_and_close_keep_their_timeouts(connect):
    leader = Leader()
    held = concurrent.futures.Future()
    leader.reject = lambda records: held.result()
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
    future = producer.deliver("topic", b"two")
    with pytest.raises(moldau.Error, match="still on their way"):
        producer.close(timeout=0)
    with pytest.raises(moldau.Error, match="records for topic-0: the producer was closed"):
        future.result(60)


def test_each_record_gets_a_separate_exception(connect):
    """Raising an exception extends its traceback, so a shared one would grow with every record."""
    leader = Leader()
    held = concurrent.futures.Future()
    leader.reject = lambda records: held.result()
    with connect(leader) as producer:
        _, *futures = [producer.deliver("topic", b"") for _ in range(3)]
        held.set_result(errors.MESSAGE_TOO_LARGE)
        one, two = (future.exception(60) for future in futures)
    assert one is not two and str(one) == str(two)
