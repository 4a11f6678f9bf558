"""Large requests are decoded, and large replies sent, off the shard. Clients see no difference."""

import grpc
import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.waiting import TIMEOUT_SECONDS

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect
UNLIMITED = [("grpc.max_receive_message_length", -1)]


def test_a_small_produce_does_not_overtake_one_of_many_records(running, connect, moldau_pb):
    running("topic", "create", "many", "--partitions", 1)
    many = moldau_pb.ProduceRequest(topic="many", partition=0, records=[moldau_pb.Record(value=b"v")] * 30_000)
    one = test_grpc.record(moldau_pb, "many", b"last", partition=0)
    replies = connect(running).ProduceStream(iter([many, one, many, one]), timeout=TIMEOUT_SECONDS)
    assert [(reply.error_code, reply.base_offset) for reply in replies] == [
        (0, 0), (0, 30_000), (0, 30_001), (0, 60_001)]


def test_large_replies_arrive_whole_and_may_be_cancelled(running, connect, moldau_pb):
    stub = connect(running, options=UNLIMITED)
    running("topic", "create", "bulky", "--partitions", 1)
    values = [bytes([number]) * 1_000_000 for number in range(24)]
    for value in values:
        assert stub.Produce(test_grpc.record(moldau_pb, "bulky", value), timeout=TIMEOUT_SECONDS).error_code == 0
    position = {"topic": "bulky", "max_bytes": 12_500_000}
    for _ in range(5):
        cancelled = stub.FetchStream(moldau_pb.FetchStreamRequest(**position), timeout=TIMEOUT_SECONDS)
        next(cancelled)
        cancelled.cancel()
    reply = stub.Fetch(moldau_pb.FetchRequest(**position), timeout=TIMEOUT_SECONDS)
    assert [record.value for record in reply.records] == values[:12]
    stream = stub.FetchStream(moldau_pb.FetchStreamRequest(**position), timeout=TIMEOUT_SECONDS)
    assert [record.value for _ in range(2) for record in next(stream).records] == values
    stream.cancel()


def test_each_of_many_acknowledgements_gets_its_result(running, connect, moldau_pb):
    running("topic", "create", "jobs")
    unlocked = moldau_pb.Acknowledgement(topic="jobs", type=1)
    request = moldau_pb.ShareConsumeRequest(group_id="workers", topics=["jobs"], acknowledgements=[unlocked] * 20_000)
    (reply,) = connect(running).ShareConsume(iter([request]), timeout=TIMEOUT_SECONDS)
    assert len(reply.results) == 20_000


def test_a_large_invalid_request_gets_its_error(running, connect, moldau_pb):
    request = moldau_pb.ShareConsumeRequest(group_id="workers", topics=["jobs"] * 50_000)
    with pytest.raises(grpc.RpcError) as raised:
        next(connect(running).ShareConsume(iter([request]), timeout=TIMEOUT_SECONDS))
    assert raised.value.code() == grpc.StatusCode.INVALID_ARGUMENT
    assert "topics" in raised.value.details()
