"""Groups over gRPC, alone and together with Kafka's clients."""

import threading

import grpc
import kafka
import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect
UNKNOWN_MEMBER_ID = 25
NO_REBALANCE_DELAY = "--set=group.initial.rebalance.delay.ms=0"


def join(stub, moldau_pb, topic, member_id=""):
    return stub.JoinGroup(moldau_pb.JoinGroupRequest(
        group_id="readers", topics=[topic], member_id=member_id), timeout=TIMEOUT_SECONDS)


def test_a_new_cluster_needs_no_kafka_client(cluster, connect, moldau_pb):
    """No client has sent FindCoordinator yet, which is what usually creates the offsets topic."""
    cluster.start(NO_REBALANCE_DELAY)
    cluster("topic", "create", "read")
    stub = connect(cluster)
    response = stub.OffsetCommit(moldau_pb.OffsetCommitRequest(
        group_id="readers", offsets=[moldau_pb.GroupOffset(topic="read", offset=7)]), timeout=TIMEOUT_SECONDS)
    assert [row.error_code for row in response.offsets] == [0]
    call = join(stub, moldau_pb, "read")
    member = next(call)
    assert (member.error_code, [p.partition for p in member.partitions]) == (0, [0])
    call.cancel()


def test_a_member_rejoins_through_another_broker_when_its_broker_stops(three, connect, moldau_pb):
    three.start(NO_REBALANCE_DELAY)
    three("topic", "create", "shared", "-r", 3)
    call = join(connect(three, 0), moldau_pb, "shared")
    first = next(call)
    assert first.error_code == 0, first
    restarted = threading.Thread(target=lambda: three.local("restart", 0))
    restarted.start()
    with pytest.raises(grpc.RpcError) as ended:
        while next(call).revoked:
            pass
    assert ended.value.code() == grpc.StatusCode.UNAVAILABLE
    call = join(connect(three, 1), moldau_pb, "shared", first.member_id)
    rejoined = next(call)
    assert (rejoined.error_code, rejoined.member_id) == (0, first.member_id)
    call.cancel()
    restarted.join()


def test_positions_of_a_group_are_those_that_kafkas_clients_see(running, connect, moldau_pb):
    stub = connect(running)
    running("topic", "create", "read")
    position = moldau_pb.GroupOffset(topic="read", partition=0, offset=7)
    reply = stub.OffsetCommit(moldau_pb.OffsetCommitRequest(group_id="readers", offsets=[position]),
                              timeout=TIMEOUT_SECONDS)
    assert reply.offsets[0].error_code == 0
    response = stub.OffsetFetch(moldau_pb.OffsetFetchRequest(group_id="readers", partitions=[position]),
                                timeout=TIMEOUT_SECONDS)
    assert (response.error_code, response.offsets[0].offset) == (0, 7)
    consumer = kafka.KafkaConsumer(bootstrap_servers=running.address(), group_id="readers")
    assert consumer.committed(kafka.TopicPartition("read", 0)) == 7
    consumer.close()


def test_members_of_a_group_share_partitions_with_kafkas_clients(running, connect, moldau_pb):
    running("topic", "create", "shared", "--partitions", 4)
    stub = connect(running)

    def join(member_id=""):
        return stub.JoinGroup(moldau_pb.JoinGroupRequest(
            group_id="sharers", topics=["shared"], member_id=member_id), timeout=TIMEOUT_SECONDS)
    call = join()
    alone = next(call)
    assert (alone.error_code, [p.partition for p in alone.partitions]) == (0, [0, 1, 2, 3])

    consumer = kafka.KafkaConsumer("shared", bootstrap_servers=running.address(), group_id="sharers")
    polls = threading.Thread(target=lambda: wait_until(
        lambda: consumer.poll(100) is not None and consumer.assignment(), "Kafka's client has partitions"))
    polls.start()
    revoked = next(call)
    assert revoked.revoked and revoked.member_id == alone.member_id
    call.cancel()
    call = join(revoked.member_id)
    shared = next(call)
    polls.join()
    kafka_partitions = {p.partition for p in consumer.assignment()}
    grpc_partitions = {p.partition for p in shared.partitions}
    assert (len(grpc_partitions), len(kafka_partitions), grpc_partitions | kafka_partitions) == (2, 2, {0, 1, 2, 3})
    call.cancel()
    wait_until(lambda: consumer.poll(100) is not None and len(consumer.assignment()) == 4,
               "who has left is no member any more")
    consumer.close()


def test_a_rebalance_does_not_wait_for_a_member_that_has_left(running, connect, moldau_pb):
    running("topic", "create", "left", "--partitions", 2)
    stub = connect(running)

    def join():
        return stub.JoinGroup(moldau_pb.JoinGroupRequest(group_id="leavers", topics=["left"]), timeout=TIMEOUT_SECONDS)
    first = join()
    member = next(first)
    second = join()
    assert next(first).revoked
    first.cancel()
    leave = moldau_pb.LeaveGroupRequest(group_id="leavers", member_id=member.member_id)
    assert stub.LeaveGroup(leave, timeout=TIMEOUT_SECONDS).error_code == 0, "it was waited for until then"
    assert [p.partition for p in next(second).partitions] == [0, 1]
    assert stub.LeaveGroup(leave, timeout=TIMEOUT_SECONDS).error_code == UNKNOWN_MEMBER_ID
    second.cancel()
