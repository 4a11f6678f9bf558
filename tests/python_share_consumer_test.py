"""The Python client's share consumer, against a fake broker."""

import concurrent.futures
import json
import queue
import threading
from collections.abc import Callable, Iterator
from typing import Any

import grpc
import moldau
import pytest
from moldau import errors
from moldau.messages import METHODS

from tests.python_client_fakes import Lost, Membership, Topic


class Queue(Topic):
    """Gives each request for records the next of `deliveries`, and accepts all acknowledgements."""

    def __init__(self) -> None:
        super().__init__()
        self.deliveries: queue.SimpleQueue[Any] = queue.SimpleQueue()  # lists of values, or an error
        self.acknowledged: list[tuple[int, int, int]] = []  # first offset, last offset, type
        self.calls: list[Membership] = []
        self.closed_calls = 0
        self.fetching = threading.Event()

    def stream_stream(self, *_: object) -> Callable[[Iterator[Any]], Membership]:
        def start(requests: Iterator[Any]) -> Membership:
            self.calls.append(Membership())
            threading.Thread(target=self.serve, args=(requests, self.calls[-1]), daemon=True).start()
            return self.calls[-1]
        return start

    def serve(self, requests: Iterator[Any], call: Membership) -> None:
        for request in requests:
            self.acknowledged += [(row.first_offset, row.last_offset, row.type) for row in request.acknowledgements]
            reply = METHODS["ShareConsume"].reply(results=[{} for _ in request.acknowledgements], lock_timeout_ms=15000)
            delivery = self.deliveries.get() if request.max_records and not self.deliveries.empty() else []
            if isinstance(delivery, int):
                reply.error_code = delivery
            elif isinstance(delivery, list) and delivery:
                reply.acquired.add(topic="jobs", delivery_count=len(self.calls), records=[
                    {"offset": offset, "value": value} for offset, value in enumerate(delivery)])
            call.replies.put(delivery if isinstance(delivery, Lost) else reply)
            self.fetching.set()
        self.closed_calls += 1
        call.replies.put(None)


@pytest.fixture
def broker(monkeypatch: pytest.MonkeyPatch) -> Queue:
    fake = Queue()
    monkeypatch.setattr(grpc, "insecure_channel", lambda *_: fake)
    return fake


def share_consumer(**options: Any) -> moldau.ShareConsumer:
    return moldau.ShareConsumer("broker:1", "jobs", group="workers", **options)


def outcomes(consumer: moldau.ShareConsumer) -> list[tuple[int, int]]:
    return [(result.offset, result.error.code if result.error else 0) for result in consumer.commit()]


def test_acknowledgements_are_merged_and_reported_by_record(broker: Queue) -> None:
    broker.deliveries.put([b"a", b"b", b"c", b"d"])
    with share_consumer() as consumer:
        a, b, c, d = consumer.poll(60)
        assert (a.topic, a.value, a.delivery_count, consumer.lock_timeout) == ("jobs", b"a", 1, 15)
        consumer.acknowledge(b, moldau.RENEW)
        for record in (b, a):
            consumer.acknowledge(record)
        consumer.acknowledge(c, moldau.REJECT)
        assert outcomes(consumer) == [(0, 0), (1, 0), (2, 0)]
        consumer.acknowledge(d, moldau.RELEASE)
    assert broker.acknowledged == [(0, 1, moldau.ACCEPT), (2, 2, moldau.REJECT), (3, 3, moldau.RELEASE)]
    assert broker.closed_calls == 1


def test_acknowledgements_of_a_lost_call_fail(broker: Queue) -> None:
    for delivery in ([b"a", b"b"], Lost(), [b"a", b"b"]):
        broker.deliveries.put(delivery)
    with share_consumer() as consumer:
        a, b = consumer.poll(60)
        consumer.acknowledge(a)
        assert [record.delivery_count for record in consumer.poll(60)] == [2, 2]
        consumer.acknowledge(b)
        assert outcomes(consumer) == [(0, errors.NETWORK_EXCEPTION), (1, errors.INVALID_RECORD_STATE)]


def test_a_rejected_member_raises_once_and_joins_again(broker: Queue) -> None:
    for delivery in (errors.GROUP_AUTHORIZATION_FAILED, [b"a"]):
        broker.deliveries.put(delivery)
    with share_consumer() as consumer:
        with pytest.raises(moldau.Error, match="share group workers"):
            consumer.poll(60)
        assert next(consumer).value == b"a"


def test_a_record_that_cannot_be_deserialized_is_released(broker: Queue) -> None:
    broker.deliveries.put([b"1", b"{", b"3"])
    with share_consumer(value_deserializer=json.loads) as consumer:
        assert [record.value for record in consumer.poll(60)] == [1]
        with pytest.raises(moldau.DeserializationError):
            consumer.poll(60)
        assert [record.value for record in consumer.poll(60)] == [3]
    assert broker.acknowledged == [(1, 1, moldau.RELEASE)]


def test_close_ends_the_iteration_of_another_thread(broker: Queue) -> None:
    consumer = share_consumer()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        records = pool.submit(list, consumer)
        assert broker.fetching.wait(60)
        consumer.close()
        assert records.result(60) == []
