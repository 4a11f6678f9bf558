"""Creating and deleting topics over gRPC, and the errors for unauthorized clients."""

import grpc
import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.command import moldau
from tests.harness.local import Cluster
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect
(NONE, UNKNOWN_TOPIC, INVALID_NAME, TOPIC_DENIED, GROUP_DENIED, CLUSTER_DENIED, EXISTS, INVALID_REPLICATION,
 INVALID_CONFIG, ID_DENIED) = 0, 3, 17, 29, 30, 31, 36, 38, 40, 53


def test_a_topic_is_created_and_deleted(running, connect, moldau_pb):
    stub = connect(running)

    def create(name="made", **fields):
        return stub.CreateTopic(moldau_pb.CreateTopicRequest(name=name, **fields), timeout=TIMEOUT_SECONDS)

    def delete(name):
        return stub.DeleteTopic(moldau_pb.DeleteTopicRequest(name=name), timeout=TIMEOUT_SECONDS).error_code

    def partitions():
        (topic,) = stub.Metadata(moldau_pb.MetadataRequest(topics=["made"]), timeout=TIMEOUT_SECONDS).topics
        return topic.error_code, len(topic.partitions)

    assert delete("made") == UNKNOWN_TOPIC
    assert create(partitions=3, configs={"retention.ms": "12345"}).error_code == NONE
    assert partitions() == (NONE, 3)
    assert "12345" in running("topic", "describe", "made").out
    duplicate = create()
    assert (duplicate.error_code, "made" in duplicate.error_message) == (EXISTS, True)
    assert delete("made") == NONE
    assert partitions() == (UNKNOWN_TOPIC, 0)

    assert create("no/topic").error_code == INVALID_NAME
    assert create("unknown-config", configs={"retention": "1"}).error_code == INVALID_CONFIG
    assert create("many-replicas", replication_factor=2).error_code == INVALID_REPLICATION


def test_a_malformed_request_is_an_invalid_argument(running, moldau_pb):
    requests = {
        "Metadata": moldau_pb.MetadataRequest(topics=map(str, range(1001))),
        "InitProducerId": moldau_pb.InitProducerIdRequest(transactional_id="x" * 40_000),
        "EndTransaction": moldau_pb.EndTransactionRequest(producer_id=1),
        "CreateTopic": moldau_pb.CreateTopicRequest(name="x", partitions=-1),
        "DeleteTopic": moldau_pb.DeleteTopicRequest(),
        "ListOffsets": moldau_pb.ListOffsetsRequest(topic="x", timestamp_ms=-3),
        "OffsetCommit": moldau_pb.OffsetCommitRequest(transactional_id="x", producer_epoch=40_000),
        "OffsetFetch": moldau_pb.OffsetFetchRequest(group_id="x" * 40_000),
        "JoinGroup": moldau_pb.JoinGroupRequest(group_id="x"),
        "LeaveGroup": moldau_pb.LeaveGroupRequest(group_id="x"),
    }
    with grpc.insecure_channel(test_grpc.address(running)) as channel:
        for method, request in requests.items():
            for sent in (request.SerializeToString(), b"\xff"):
                call = channel.unary_stream(f"{test_grpc.SERVICE}/{method}")(sent, timeout=TIMEOUT_SECONDS)
                with pytest.raises(grpc.RpcError) as refused:
                    next(call)
                assert refused.value.code() == grpc.StatusCode.INVALID_ARGUMENT, method


@pytest.fixture
def secured(tmp_path):
    cluster = Cluster(tmp_path / "secured", secure=True)
    cluster.start("--set=group.initial.rebalance.delay.ms=0")
    yield cluster
    cluster.close()


@pytest.fixture
def ann(secured, moldau_pb):
    """The gRPC stub of a user who has no rights yet."""
    from proto import broker_pb2_grpc
    result = moldau("certificate", "make", "ann", "--dir", secured.folder)
    assert result.code == 0, result
    keys, trusted = ((secured.folder / name).read_bytes() for name in ("ann.pem", "ca.pem"))
    address = f"localhost:{controller_port(secured.port)}"
    with grpc.secure_channel(address, grpc.ssl_channel_credentials(trusted, keys, keys)) as channel:
        yield broker_pb2_grpc.BrokerStub(channel)


def test_rights_are_those_of_the_kafka_port(secured, ann, moldau_pb):
    secured("topic", "create", "orders")

    def error_of(call, **fields):
        request = getattr(moldau_pb, f"{call}Request")(**fields)
        return getattr(ann, call)(request, timeout=TIMEOUT_SECONDS).error_code

    def joined():
        call = ann.JoinGroup(moldau_pb.JoinGroupRequest(group_id="readers", topics=["orders"]),
                             timeout=TIMEOUT_SECONDS)
        error = next(call).error_code
        call.cancel()
        return error

    def allow(*arguments):
        secured("acl", "allow", "User:CN=ann", "--operation", *arguments)

    assert error_of("CreateTopic", name="returns") == TOPIC_DENIED
    assert error_of("DeleteTopic", name="orders") == TOPIC_DENIED
    assert error_of("DeleteTopic", name="missing") == TOPIC_DENIED, "nobody learns whether it exists"
    assert error_of("InitProducerId") == CLUSTER_DENIED
    assert error_of("InitProducerId", transactional_id="shop") == ID_DENIED
    assert error_of("EndTransaction", transactional_id="shop", producer_id=1) == ID_DENIED
    assert joined() == TOPIC_DENIED
    assert error_of("LeaveGroup", group_id="readers", member_id="x") == GROUP_DENIED
    allow("describe", "--topic", "orders")
    wait_until(lambda: joined() == GROUP_DENIED, "the right to the topic is not enough")
    allow("read", "--group", "readers")
    wait_until(lambda: joined() == NONE, "she may join")
