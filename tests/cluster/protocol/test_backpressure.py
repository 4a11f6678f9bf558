"""On every interface, a producer with a large backlog must wait before more is appended.

Syncs are slow and the broker sets the timestamps, so the timestamps show when each batch was appended."""

import pathlib

import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS
from tests.support.batches import batch
from tests.support.calls import produce_body
from tests.support.wire import Answer, Connection, request

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect

SHIM = pathlib.Path(BINARY).resolve().parent / "libmoldau_disk_shim.so"
TOPIC = "bulk"
SYNC_MS = 200
LARGE = bytes(300_000)  # fills a producer's initial window


@pytest.fixture(scope="module")
def slow(tmp_path_factory):
    folder = tmp_path_factory.mktemp("slow")
    cluster = Cluster(folder / "cluster")
    try:
        cluster.start("--set", "num.network.threads=1", env={
            "LD_PRELOAD": str(SHIM), "DISK_SHIM_NOTES": str(folder / "notes"),
            "DISK_SHIM_KEPT": str(folder / "kept"), "DISK_SHIM_FAULT": str(folder / "fault"),
            "ASAN_OPTIONS": "verify_asan_link_order=0"})
        cluster("topic", "create", TOPIC, "-p", 1, "--set", "message.timestamp.type=LogAppendTime")
        cluster.produce(TOPIC, ["first"])
        (folder / "fault").write_text(f"slow {SYNC_MS}")
        yield cluster
    finally:
        (folder / "fault").unlink(missing_ok=True)
        cluster.close()


def assert_one_waited_for_the_other(errors, append_times):
    assert errors == [0, 0]
    assert max(append_times) - min(append_times) >= SYNC_MS - 1  # timestamps are whole milliseconds


def assert_replies_waited(replies):
    assert_one_waited_for_the_other([r.error_code for r in replies], [r.log_append_time_ms for r in replies])


def test_kafka_requests(slow):
    errors, append_times = [], []
    with Connection(slow.port) as connection:
        connection.send(2 * request(produce_body(TOPIC, batch(LARGE))))
        for _ in range(2):
            response = Answer(connection.receive())
            assert (response.i32(), response.i32(), response.string(), response.i32(), response.i32()) == (
                1, 1, TOPIC, 1, 0)
            errors.append(response.i16())
            response.i64()  # the offset
            append_times.append(response.i64())
    assert_one_waited_for_the_other(errors, append_times)


def test_a_grpc_stream(slow, connect, moldau_pb):
    large = test_grpc.record(moldau_pb, TOPIC, LARGE)
    assert_replies_waited(list(connect(slow).ProduceStream(iter([large, large]), timeout=TIMEOUT_SECONDS)))


def test_concurrent_grpc_calls(slow, connect, moldau_pb):
    stub, large = connect(slow), test_grpc.record(moldau_pb, TOPIC, LARGE)
    calls = [stub.Produce.future(large, timeout=TIMEOUT_SECONDS) for _ in range(2)]
    assert_replies_waited([call.result() for call in calls])
