"""The Python client's consumer, against fake brokers."""

import concurrent.futures
import threading

import grpc
import moldau
import pytest

from tests.python_client_fakes import Group, Lost


@pytest.fixture
def read(monkeypatch):
    """read(broker, ...) returns a consumer that reads from that fake broker."""
    def reader(broker, *topics, **options):
        def connect(address, _):
            broker.called_at.add(address)
            return broker

        monkeypatch.setattr(grpc, "insecure_channel", connect)
        return moldau.Consumer("broker:1", *topics, **options)

    monkeypatch.setattr("moldau.reader._NEW_TOPIC_TRIES", 1)
    return reader


def test_revoked_partitions_are_dropped_immediately_and_resume_at_the_committed_offset(read):
    group = Group()
    with read(group, "topic", group="readers") as consumer:
        assert next(consumer).offset == 0
        consumer.commit()
        assert next(consumer).offset == 1
        group.send_reply(revoked=True)
        assert all(group.calls[0].handled.acquire(timeout=60) for _ in range(2))
        assert [next(consumer).offset for _ in range(2)] == [1, 2]
        consumer.commit()
        assert (group.committed, len(group.calls)) == ({0: 3}, 2)


def test_an_incremental_member_gives_up_a_partition_and_keeps_reading_the_other(read):
    group = Group(partitions=2)
    group.assigned = 0, 1
    with read(group, "topic", group="readers") as consumer:
        lost = next(consumer).partition
        group.assign(1 - lost)
        assert all(group.calls[0].handled.acquire(timeout=60) for _ in range(2))
        assert next(consumer)[1:3] == (1 - lost, 0)
        assert group.owned == [1 - lost]
        group.assign(0, 1)
        assert all(group.calls[1].handled.acquire(timeout=60) for _ in range(2))
        assert [next(consumer)[1:3] for _ in range(3)] == [(1 - lost, 1), (1 - lost, 2), (lost, 0)]


def test_close_leaves_the_group_even_during_a_rebalance(read):
    group = Group()
    with read(group, "topic", group="readers") as consumer:
        next(consumer)
        group.send_reply(revoked=True)
    assert group.left == ["member"]


@pytest.mark.parametrize("group", ["", "readers"])
def test_a_recreated_topic_is_read_from_the_beginning(read, group):
    topic = Group(partitions=2)
    with read(topic, "topic", group=group) as consumer:
        assert sorted(next(consumer)[1:3] for _ in range(6)) == [(0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2)]
        topic.recreate(partitions=1)
        assert [next(consumer)[1:3] for _ in range(3)] == [(0, 0), (0, 1), (0, 2)]
        with pytest.raises(ValueError, match="no such partition"):
            consumer.seek("topic", 0, partition=1)
        if not group:
            topic.recreate(partitions=2)
            assert {next(consumer).partition for _ in range(6)} == {0, 1}


@pytest.mark.parametrize(("group", "first"), [("", 0), ("readers", 2)])
def test_partitions_that_are_added_are_read(read, monkeypatch, group, first):
    monkeypatch.setattr("moldau.reader._METADATA_MAX_AGE_SECONDS", 0)
    topic = Group()
    with read(topic, group=group) as consumer:
        consumer.assign("topic")
        assert len(consumer.poll(60)) == 3
        topic.partitions, topic.committed = 2, {1: 2}
        assert [record[1:3] for record in consumer.poll(60)] == [(1, offset) for offset in range(first, 3)]


def test_a_group_resumes_at_its_committed_offset_in_a_recreated_topic(read):
    group = Group()
    with read(group, "topic", group="readers") as consumer:
        group.recreate(partitions=1)
        group.committed = {0: 2}  # by another member
        assert next(consumer).offset == 2


def test_the_loss_of_an_assigned_partition_or_topic_raises(read):
    topic = Group(partitions=2)
    with read(topic) as consumer:
        consumer.assign("topic", 1)
        assert len(consumer.poll()) == 3
        topic.recreate(partitions=1)
        with pytest.raises(moldau.Error, match="topic-1 at offset -2: .*To do: choose another partition"):
            next(consumer)
        topic.recreate(partitions=0)
        with pytest.raises(moldau.Error, match="topic topic: .*To do: create the topic"):
            next(consumer)


def test_assign_accepts_partitions_and_a_start_offset(read):
    topic = Group(partitions=3)
    with read(topic) as consumer:
        consumer.assign("topic", 1, start=2)
        assert (consumer.assignment(), consumer.position("topic", 1)) == ([("topic", 1)], 2)
        assert next(consumer)[1:3] == (1, 2)
        assert consumer.position("topic", 1) == 3
        consumer.assign("topic", 0, 2, start=1)
        assert sorted(next(consumer)[1:3] for _ in range(4)) == [(0, 1), (0, 2), (2, 1), (2, 2)]
        assert consumer.assignment() == [("topic", partition) for partition in range(3)]
        with pytest.raises(moldau.Error, match="topic topic: there is no partition 3 of 3 .*To do: choose another"):
            consumer.assign("topic", 3)
        with pytest.raises(ValueError, match="no such partition of topic is read"):
            consumer.position("topic", 3)
        with pytest.raises(ValueError, match="give the consumer one"):
            consumer.commit()


def test_positions_of_manually_assigned_partitions_are_committed(read):
    group = Group(partitions=2)
    with read(group, group="readers") as consumer:
        assert consumer.committed("topic", 0) is None
        consumer.assign("topic", 0, 1)
        record = next(consumer)
        consumer.commit({(record.topic, record.partition): record.offset + 1})
        assert group.committed == {record.partition: 1}
        assert consumer.committed("topic", record.partition) == 1
        consumer.seek("topic", moldau.OLDEST)
        consumer.commit()
        assert group.committed == {0: 0, 1: 0}, "the oldest record's offset, though none was read since"


def test_poll_keeps_its_timeout_while_committed_offsets_are_pending(read):
    group = Group()
    fetch, known = group.OffsetFetch, threading.Event()
    group.OffsetFetch = lambda *request: fetch(*request) if known.is_set() else None
    with read(group, "topic", group="readers") as consumer:
        assert consumer.poll(0.01) == []
        known.set()
        group.retry_waiting()
        assert next(consumer).offset == 0


def test_concurrent_use_by_a_second_thread_is_rejected(read):
    topic = Group()
    fetch, refusals = topic.Fetch, []

    def meanwhile(*request):
        with concurrent.futures.ThreadPoolExecutor(1) as second:
            refusals.append(second.submit(consumer.poll, 0).exception())
        return fetch(*request)

    topic.Fetch = meanwhile
    with read(topic, "topic") as consumer:
        assert next(consumer).offset == 0
    assert "another thread is using this consumer" in str(refusals[0])


def test_any_thread_can_end_an_iteration(read):
    taken = threading.Semaphore(0)
    with read(Group(), "topic") as consumer, concurrent.futures.ThreadPoolExecutor(1) as other:
        other.submit(lambda: [taken.acquire() for _ in range(3)] and consumer.close())
        for _ in consumer:
            taken.release()
        assert list(consumer) == []
        with pytest.raises(ValueError, match="closed"):
            consumer.poll()


def test_an_iteration_ends_if_close_races_with_a_fetch(read):
    def closed(*request):
        consumer.close()
        raise ValueError("Cannot invoke RPC on closed channel!")  # as gRPC does

    topic = Group()
    topic.Fetch = closed
    with read(topic, "topic") as consumer:
        assert list(consumer) == []


@pytest.mark.parametrize("group", ["", "readers"])
def test_brokers_that_replace_others_are_found(read, monkeypatch, group):
    monkeypatch.setattr("moldau.reader._METADATA_MAX_AGE_SECONDS", 0)
    topic = Group()
    with read(topic, "topic", group=group) as consumer:
        assert next(consumer).offset == 0
        topic.brokers = {0: "new:1"}
        for _ in range(1000):
            consumer.seek("topic", 0)
            consumer.poll(0.01)
            if "new:1" in topic.called_at:
                break
        assert "new:1" in topic.called_at


@pytest.mark.parametrize("reset", [None, "latest"])
def test_a_consumer_that_starts_before_its_topic_waits_and_reads_all_of_it(read, caplog, reset):
    topic = Group(partitions=0)
    with read(topic, "topic", auto_offset_reset=reset) as consumer:
        assert consumer.poll(0) == []
        assert "topic topic does not exist; the consumer waits" in caplog.text
        topic.recreate(partitions=1)
        assert next(consumer).offset == 0


@pytest.mark.parametrize(("generations", "first"), [([1], 3), ([2], 3), ([3], 0)])
def test_a_member_that_moves_to_another_broker_keeps_its_positions_unless_it_missed_a_generation(
        read, generations, first):
    group = Group()
    with read(group, "topic", group="readers") as consumer:
        assert len(consumer.poll(60)) == 3
        group.generations, group.end = iter(generations), 4
        group.calls[0].replies.put(Lost())
        assert next(consumer).offset == first
        assert len(group.calls) == 2


def test_a_record_that_a_deserializer_rejects_is_raised_between_the_others(read):
    with read(Group(), "topic", key_deserializer=int, value_deserializer=lambda data: 2 / (int(data) - 1)) as consumer:
        assert [(record.key, record.value) for record in consumer.poll(60)] == [(None, -2)]
        assert consumer.position("topic", 0) == 1
        for take in (consumer.poll, consumer.__next__):
            with pytest.raises(moldau.DeserializationError, match="topic-0 at offset 1: the value_deser") as failure:
                while True:
                    take()
            assert failure.value.record.value == b"1" and isinstance(failure.value.__cause__, ZeroDivisionError)
            assert next(consumer).value == 2
            consumer.seek("topic", 1)
