"""Produce and fetch over gRPC, by the examples of docs/grpc.md and by stubs generated here."""

import os
import random
import subprocess
import sys
import threading
import time

import grpc
import kafka
import pytest

from tests.harness.paths import ROOT
from tests.harness.ports import controller_port
from tests.harness.usage import forget_peak, memory_bytes
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.batches import batch
from tests.support.web import Metrics
from tests.support.wire import Body, Connection

EXAMPLE = ROOT / "examples/grpc/produce_consume.py"
BUILT_EXAMPLE = os.environ.get("MOLDAU_GRPC_EXAMPLE", str(ROOT / "build/release/grpc_example"))
SERVICE = "/moldau.broker.v1.Broker"
SERVING = b"\x08\x01"
TRANSACTIONAL = 0x10  # an attribute of batches


@pytest.fixture(scope="session")
def stubs(tmp_path_factory):
    """The folder of the code that protoc makes of proto/broker.proto."""
    folder = tmp_path_factory.mktemp("stubs")
    plugin = subprocess.run(["sh", "-c", "command -v grpc_python_plugin"], capture_output=True,
                            text=True, check=True).stdout.strip()
    subprocess.run(["protoc", f"--python_out={folder}", f"--grpc_out={folder}",
                    f"--plugin=protoc-gen-grpc={plugin}", "proto/broker.proto", "proto/reflection_v1.proto"],
                   cwd=ROOT, check=True)
    return folder


@pytest.fixture(scope="session")
def moldau_pb(stubs):
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(stubs)
        from proto import broker_pb2
        yield broker_pb2


def address(cluster, broker=0):
    return f"127.0.0.1:{controller_port(cluster.port + broker)}"


@pytest.fixture
def connect(moldau_pb):
    """connect(cluster, broker) gives a stub; the channels are closed after the test."""
    from proto import broker_pb2_grpc
    channels = []

    def connected(cluster, broker=0, options=()):
        channels.append(grpc.insecure_channel(address(cluster, broker), options))
        return broker_pb2_grpc.BrokerStub(channels[-1])

    yield connected
    for channel in channels:
        channel.close()


def record(moldau_pb, topic, value, **fields):
    return moldau_pb.ProduceRequest(topic=topic, records=[moldau_pb.Record(value=value)], **fields)


def values_of(stub, moldau_pb, topic, partition=0):
    out, offset = [], 0
    while True:
        reply = stub.Fetch(moldau_pb.FetchRequest(topic=topic, partition=partition, offset=offset),
                           timeout=TIMEOUT_SECONDS)
        assert reply.error_code == 0, reply
        if not reply.records:
            return out
        out += [r.value for r in reply.records]
        offset = reply.next_offset


@pytest.mark.parametrize("command", [[sys.executable, str(EXAMPLE)], [BUILT_EXAMPLE]],
                         ids=["python", "c++"])
def test_the_examples_do_what_they_say(running, stubs, command):
    topic = "example-" + ("py" if len(command) > 1 else "cc")
    done = subprocess.run([*command, address(running), topic], capture_output=True, text=True,
                          env={**os.environ, "PYTHONPATH": str(stubs)}, timeout=TIMEOUT_SECONDS)
    assert done.returncode == 0, done
    lines = done.stdout.splitlines()
    assert lines[0] == "hello is at offset 0 of partition 0"
    assert lines[1:] == (["0 greeting hello"] +
                         [f"{i + 1} greeting hello again {i}" for i in range(10)])
    assert running.consume(topic) == ["hello"] + [f"hello again {i}" for i in range(10)]


def test_a_key_goes_where_kafkas_clients_put_it(running, connect, moldau_pb):
    running("topic", "create", "keyed", "--partitions", 16)
    stub = connect(running)
    producer = kafka.KafkaProducer(bootstrap_servers=running.address())
    for i in range(40):
        key = b"key-%d" % i
        producer.send("keyed", key=key, value=b"by kafka-python").get(TIMEOUT_SECONDS)
        stub.Produce(moldau_pb.ProduceRequest(
            topic="keyed", records=[moldau_pb.Record(key=key, value=b"by grpc")]),
            timeout=TIMEOUT_SECONDS)
    producer.close()
    for partition in range(16):
        seen = {}
        reply = stub.Fetch(moldau_pb.FetchRequest(topic="keyed", partition=partition),
                           timeout=TIMEOUT_SECONDS)
        for one in reply.records:
            seen.setdefault(one.key, []).append(one.value)
        assert all(values == [b"by kafka-python", b"by grpc"] for values in seen.values()), seen


def test_a_batch_that_a_previous_leader_of_0_4_0_forwards_is_rejected(running, connect, moldau_pb):
    """That release then sends its client here. The client's later batches may be in the log already."""
    fenced_leader_epoch = 74
    stub = connect(running)
    assert stub.Produce(record(moldau_pb, "moved", b"direct"), timeout=TIMEOUT_SECONDS).error_code == 0
    overtaken = moldau_pb.ProduceRequest(topic="moved", partition=0, batch=batch(b"overtaken"), forwarded=True,
                                         forwarded_for=7)
    assert stub.Produce(overtaken, timeout=TIMEOUT_SECONDS).error_code == fenced_leader_epoch
    assert values_of(stub, moldau_pb, "moved") == [b"direct"]


def test_metadata_says_where_the_leaders_take_calls(running, connect, moldau_pb):
    running("topic", "create", "led", "--partitions", 3)
    reply = connect(running).Metadata(moldau_pb.MetadataRequest(topics=["led", "missing"]), timeout=TIMEOUT_SECONDS)
    topics = {topic.name: topic for topic in reply.topics}
    assert topics["missing"].error_code == 3
    assert sorted((p.index, p.leader.id) for p in topics["led"].partitions) == [(0, 0), (1, 0), (2, 0)]
    assert [broker.id for broker in reply.brokers] == [0]
    with grpc.insecure_channel(reply.brokers[0].address) as channel:
        check = channel.unary_unary("/grpc.health.v1.Health/Check")
        assert check(b"", timeout=TIMEOUT_SECONDS) == SERVING


def test_idempotent_producers_get_ids_of_their_own(running, connect, moldau_pb):
    stub = connect(running)
    replies = [stub.InitProducerId(moldau_pb.InitProducerIdRequest(), timeout=TIMEOUT_SECONDS) for _ in range(2)]
    assert [reply.error_code for reply in replies] == [0, 0]
    assert replies[0].producer_id != replies[1].producer_id


def test_offsets_are_found_by_time(running, connect, moldau_pb):
    stub = connect(running)
    for timestamp in (1000, 2000, 3000):
        reply = stub.Produce(moldau_pb.ProduceRequest(
            topic="dated", records=[moldau_pb.Record(value=b"x", timestamp_ms=timestamp)]), timeout=TIMEOUT_SECONDS)
        assert reply.error_code == 0, reply
    found = [stub.ListOffsets(moldau_pb.ListOffsetsRequest(topic="dated", timestamp_ms=time_ms),
                              timeout=TIMEOUT_SECONDS).offset for time_ms in (-2, 1500, 2000, 3001, -1)]
    assert found == [0, 1, 1, -1, 3]


def test_its_health_can_be_asked(running):
    with grpc.insecure_channel(address(running)) as channel:
        check = channel.unary_unary("/grpc.health.v1.Health/Check")
        assert check(b"", timeout=TIMEOUT_SECONDS) == SERVING


def test_what_it_serves_can_be_asked(running, moldau_pb):
    from google.protobuf import descriptor_pb2

    from proto import reflection_v1_pb2 as reflection

    def ask(channel, version, request):
        call = channel.stream_stream(
            f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo",
            request_serializer=reflection.ServerReflectionRequest.SerializeToString,
            response_deserializer=reflection.ServerReflectionResponse.FromString)
        return next(iter(call(iter([request]), timeout=TIMEOUT_SECONDS)))

    broker = "moldau.broker.v1.Broker"
    with grpc.insecure_channel(address(running)) as channel:
        for version in ("v1", "v1alpha"):
            listed = ask(channel, version, reflection.ServerReflectionRequest(list_services="*"))
            assert broker in [s.name for s in listed.list_services_response.service]
            for request in (
                    reflection.ServerReflectionRequest(file_containing_symbol=broker),
                    reflection.ServerReflectionRequest(file_by_filename="proto/broker.proto")):
                found = ask(channel, version, request).file_descriptor_response
                files = [descriptor_pb2.FileDescriptorProto.FromString(f)
                         for f in found.file_descriptor_proto]
                assert [f.package for f in files] == ["moldau.broker.v1"]
                assert {m.name for m in files[0].service[0].method} >= {"Produce", "FetchStream"}
            unknown = ask(channel, version,
                          reflection.ServerReflectionRequest(file_containing_symbol="no.such"))
            assert unknown.error_response.error_code == grpc.StatusCode.NOT_FOUND.value[0]


def test_bytes_that_are_no_requests_do_no_harm(running):
    random.seed(4)
    pid = running.broker()["pid"]
    memory = memory_bytes(pid, "VmRSS")
    forget_peak(pid)
    with grpc.insecure_channel(address(running)) as channel:
        for method in ("Produce", "Fetch"):
            call = channel.unary_unary(f"{SERVICE}/{method}")
            for _ in range(300):
                size = random.choice([0, 1, 3, 20, 500, 10_000])
                with pytest.raises(grpc.RpcError) as refused:
                    call(random.randbytes(size) + b"\xff", timeout=TIMEOUT_SECONDS)
                assert refused.value.code() == grpc.StatusCode.INVALID_ARGUMENT
            # Two bytes each on the wire, millions of them: unknown fields, then empty records.
            for repeated in (b"\xf8\x7f\x00", b"\x3a\x00"):
                with pytest.raises(grpc.RpcError) as refused:
                    call(repeated * 5_000_000, timeout=TIMEOUT_SECONDS)
                assert refused.value.code() == grpc.StatusCode.INVALID_ARGUMENT
            with pytest.raises(grpc.RpcError) as refused:
                call(b"x" * (64 << 20), timeout=TIMEOUT_SECONDS)
            assert refused.value.code() == grpc.StatusCode.RESOURCE_EXHAUSTED
        for method in ("ProduceStream", "FetchStream"):
            stream = channel.stream_stream(f"{SERVICE}/{method}")
            with pytest.raises(grpc.RpcError) as refused:
                list(stream(iter([b"\xff" * 100]), timeout=TIMEOUT_SECONDS))
            assert refused.value.code() == grpc.StatusCode.INVALID_ARGUMENT
    assert running.broker()["pid"] == pid
    assert memory_bytes(pid, "VmHWM") - memory < 100 << 20


def test_readers_that_do_not_read_hold_little(running, connect, moldau_pb):
    stub = connect(running)
    running("topic", "create", "large")
    for _ in range(32):
        reply = stub.Produce(record(moldau_pb, "large", b"x" * 1_000_000),
                             timeout=TIMEOUT_SECONDS)
        assert reply.error_code == 0
    pid = running.broker()["pid"]
    memory = memory_bytes(pid, "VmRSS")
    streams = []
    for _ in range(20):
        stream = stub.FetchStream(moldau_pb.FetchStreamRequest(topic="large"))
        next(stream)
        streams.append(stream)
    time.sleep(1)
    assert memory_bytes(pid, "VmRSS") - memory < 120 << 20
    for stream in streams:
        stream.cancel()


def test_any_broker_takes_what_another_leads(three, connect, moldau_pb):
    three.start()
    three("topic", "create", "spread", "--partitions", 6, "--replication-factor", 1)
    stubs = [connect(three, broker) for broker in range(3)]
    leaders = set()
    for partition in range(6):
        for broker, stub in enumerate(stubs):
            reply = stub.Produce(record(moldau_pb, "spread", b"%d" % broker, partition=partition),
                                 timeout=TIMEOUT_SECONDS)
            assert (reply.error_code, reply.base_offset) == (0, broker), reply
        for stub in stubs:
            assert values_of(stub, moldau_pb, "spread", partition) == [b"0", b"1", b"2"]
            end = stub.Fetch(moldau_pb.FetchRequest(topic="spread", partition=partition,
                                                    offset=-1), timeout=TIMEOUT_SECONDS)
            assert end.next_offset == 3
            leaders.add(end.leader.id)
    assert leaders == {0, 1, 2}

    # The errors of the leader come through, too.
    far = stubs[0].Fetch(moldau_pb.FetchRequest(topic="spread", partition=5, offset=99),
                         timeout=TIMEOUT_SECONDS)
    assert far.error_code == 1
    bad = stubs[0].Produce(moldau_pb.ProduceRequest(topic="spread", partition=4, batch=b"x" * 80),
                           timeout=TIMEOUT_SECONDS)
    assert bad.error_code != 0 and bad.not_appended

    # A stream through a broker that leads none of it keeps the order.
    def requests():
        for i in range(200):
            yield record(moldau_pb, "spread", b"s%d" % i, partition=i % 6)

    replies = list(stubs[1].ProduceStream(requests(), timeout=TIMEOUT_SECONDS))
    assert [r.error_code for r in replies] == [0] * 200
    assert [r.base_offset for r in replies] == [3 + i // 6 for i in range(200)]


def test_bundles_keep_their_order_also_for_partitions_that_others_lead(three, connect, moldau_pb):
    """More of them than may be forwarded at a time."""
    three.start()
    partitions, rounds = 200, 3
    three("topic", "create", "wide", "--partitions", partitions, "--replication-factor", 1)
    bundles = [moldau_pb.ProduceRequest(bundle=[
        moldau_pb.ProduceRequest(topic="wide", partition=p, batch=batch(b"%d" % i)) for p in range(partitions)])
        for i in range(rounds)]
    stub = connect(three)
    messages = list(stub.ProduceStream(iter(bundles), timeout=TIMEOUT_SECONDS))
    assert messages[0].takes_bundles
    replies = [reply for message in messages for reply in message.bundle or [message]]
    assert [(r.error_code, r.partition, r.base_offset) for r in replies] == [
        (0, p, i) for i in range(rounds) for p in range(partitions)]
    assert values_of(stub, moldau_pb, "wide", partitions - 1) == [b"0", b"1", b"2"]


def test_a_fetch_through_another_broker_keeps_its_place_in_line(three, connect, moldau_pb):
    """The leader has memory for one reply at a time, and its readers hold it for seconds."""
    three.start("--set", "queued.max.request.bytes=2097152")
    three("topic", "create", "far", "--partitions", 1, "--replication-factor", 1)
    stub = connect(three)
    for _ in range(2):
        reply = stub.Produce(record(moldau_pb, "far", b"x" * 900_000), timeout=TIMEOUT_SECONDS)
        assert reply.error_code == 0
    leader = stub.Fetch(moldau_pb.FetchRequest(topic="far"), timeout=TIMEOUT_SECONDS).leader.id

    def reader_that_does_not_read():
        narrow = connect(three, leader, [("grpc.http2.bdp_probe", 0)])
        stream = narrow.FetchStream(moldau_pb.FetchStreamRequest(topic="far"))
        time.sleep(.2)  # it is in line
        return stream

    def reply_is_held():
        return Metrics(three, leader)("moldau_memory_used_bytes", budget="responses") >= 900_000

    other, far = connect(three, (leader + 1) % 3), moldau_pb.FetchRequest(topic="far")
    wait_until(lambda: other.Fetch(far, timeout=TIMEOUT_SECONDS).error_code == 0,
               "that another broker knows the new topic")
    wait_until(lambda: not reply_is_held(), "that reply has left")
    before = reader_that_does_not_read()
    wait_until(reply_is_held, "the reader holds the memory")
    fetch = other.Fetch.future(far, timeout=TIMEOUT_SECONDS)
    time.sleep(1.5)  # it is in line
    behind = [reader_that_does_not_read() for _ in range(3)]
    assert len(fetch.result().records[0].value) == 900_000
    with pytest.raises(grpc.RpcError) as gave_way:
        next(before)
    assert gave_way.value.code() == grpc.StatusCode.RESOURCE_EXHAUSTED
    for stream in behind:
        assert next(stream).error_code == 0
        stream.cancel()


def test_a_leader_that_restarts_is_waited_for(three, connect, moldau_pb):
    """Nothing that was acknowledged is lost, and nothing appended twice, though no batch has a
    producer's sequence; the stream of records goes on without a word."""
    three.start()
    three("topic", "create", "one", "--partitions", 1, "--replication-factor", 1)
    first = connect(three, 0).Fetch(moldau_pb.FetchRequest(topic="one"), timeout=TIMEOUT_SECONDS)
    leader = first.leader.id
    other = connect(three, (leader + 1) % 3)
    wait_until(lambda: other.Fetch(moldau_pb.FetchRequest(topic="one"), timeout=TIMEOUT_SECONDS).error_code == 0,
               "that another broker knows the new topic")
    seen = []
    stream = other.FetchStream(moldau_pb.FetchStreamRequest(topic="one"))

    def consume():
        for reply in stream:
            assert reply.error_code == 0, reply
            seen.extend(r.value for r in reply.records)
            if seen and seen[-1] == b"end":
                return

    consumer = threading.Thread(target=consume)
    consumer.start()
    restarted = threading.Thread(target=lambda: three.local("restart", leader))
    stored, doubtful = [], set()
    for i in range(300):
        if i == 50:
            restarted.start()
        value = b"%d" % i
        reply = other.Produce(record(moldau_pb, "one", value), timeout=TIMEOUT_SECONDS)
        if reply.error_code == 0:
            stored.append(value)
        else:
            assert not reply.not_appended, reply
            doubtful.add(value)
    restarted.join()
    wait_until(lambda: other.Produce(record(moldau_pb, "one", b"end"),
                                     timeout=TIMEOUT_SECONDS).error_code == 0, "the last record")
    consumer.join(TIMEOUT_SECONDS)
    stream.cancel()
    assert len(doubtful) <= 1, doubtful
    assert [v for v in seen if v not in doubtful] == stored + [b"end"]
    assert len(set(seen)) == len(seen)


def producer_id(cluster):
    with Connection(cluster.port) as connection:
        answer = connection.call(Body("InitProducerId", 0).string(None).i32(60_000))
        answer.i32()
        assert answer.i16() == 0
        return answer.i64()


def leader_of(stub, moldau_pb, topic):
    reply = stub.Fetch(moldau_pb.FetchRequest(topic=topic), timeout=TIMEOUT_SECONDS)
    assert reply.error_code == 0, reply
    return reply.leader.id


def test_a_killed_leader_costs_an_idempotent_producer_nothing(three, connect, moldau_pb):
    """Through a broker that lives on: what may have been appended is sent again, and known again."""
    three.start()
    three("topic", "create", "safe", "--partitions", 1, "--replication-factor", 3)
    leader = leader_of(connect(three, 0), moldau_pb, "safe")
    other = connect(three, (leader + 1) % 3)
    pid = producer_id(three)
    for i in range(200):
        if i == 50:
            three.local("kill", leader)
        reply = other.Produce(
            moldau_pb.ProduceRequest(topic="safe", partition=0,
                                     batch=batch(b"%d" % i, producer=(pid, 0, i))),
            timeout=TIMEOUT_SECONDS)
        assert (reply.error_code, reply.base_offset) == (0, i), reply
    assert values_of(other, moldau_pb, "safe") == [b"%d" % i for i in range(200)]


def coordinator_of(cluster, transactional_id):
    """A connection to it, once there is one."""
    def found():
        with cluster.connect() as connection:
            answer = connection.call(Body("FindCoordinator", 2).string(transactional_id).i8(1))
        answer.i32()
        error, _, node = answer.i16(), answer.string(), answer.i32()
        return error == 0 and (node,)
    (node,) = wait_until(found, "the transactional id has a coordinator")
    return cluster.connect(node)


def test_a_transaction_is_written_through_any_broker(three, connect, moldau_pb):
    """Through one that does not lead the partition: with its id a batch adds that to the transaction."""
    three.start()
    three("topic", "create", "safe", "--partitions", 1, "--replication-factor", 3)
    leader = leader_of(connect(three, 0), moldau_pb, "safe")
    other = connect(three, (leader + 1) % 3)
    with coordinator_of(three, "tx") as coordinator:
        def begun():
            answer = coordinator.call(
                Body("InitProducerId", 4).string("tx").i32(60_000).i64(-1).i16(-1).tags())
            answer.i32()
            return answer.i16() == 0 and (answer.i64(), answer.i16())
        pid, epoch = wait_until(begun, "the coordinator serves")

        def put(**fields):
            one = batch(b"value", attributes=TRANSACTIONAL, producer=(pid, epoch, 0))
            return other.Produce(moldau_pb.ProduceRequest(topic="safe", partition=0, batch=one, **fields),
                                 timeout=TIMEOUT_SECONDS)
        assert put().error_code == 53, "without its id"
        assert put(transactional_id="tx").error_code == 0
        answer = coordinator.call(
            Body("EndTxn", 5).string("tx").i64(pid).i16(epoch).i8(1).tags())
        answer.i32()
        assert answer.i16() == 0

    def committed():
        reply = other.Fetch(moldau_pb.FetchRequest(topic="safe", isolation=moldau_pb.READ_COMMITTED),
                            timeout=TIMEOUT_SECONDS)
        return [r.value for r in reply.records] == [b"value"]
    wait_until(committed, "the transaction is committed")


def test_a_stream_outlives_the_leader(three, connect, moldau_pb):
    """Plain records: each has one reply, and is there if that says so. What may or may not be there
    is said to be so. Order is kept."""
    three.start()
    three("topic", "create", "safe", "--partitions", 1, "--replication-factor", 3)
    leader = leader_of(connect(three, 0), moldau_pb, "safe")
    other = connect(three, (leader + 1) % 3)
    sent = []
    killed = threading.Event()

    def requests():
        for i in range(400):
            sent.append(b"%d" % i)
            yield record(moldau_pb, "safe", sent[-1], partition=0)
            if i == 100:
                three.local("kill", leader)
                killed.set()

    stored, doubtful = [], []
    for reply, value in zip(other.ProduceStream(requests(), timeout=TIMEOUT_SECONDS), sent):
        assert not reply.not_appended, reply
        (doubtful if reply.error_code else stored).append(value)
    assert killed.is_set() and len(stored) + len(doubtful) == 400
    assert len(doubtful) <= 2, doubtful
    there = values_of(other, moldau_pb, "safe")
    assert [v for v in there if v not in doubtful] == stored
    assert len(set(there)) == len(there)
