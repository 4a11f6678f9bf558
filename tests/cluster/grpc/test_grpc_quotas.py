"""One gRPC client can't starve the others: its quotas apply, and it gets only a share of the concurrent calls."""

import contextlib

import grpc
import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.calls import end_offset, metadata
from tests.support.web import Metrics
from tests.support.wire import Connection

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect


@contextlib.contextmanager
def quota(cluster, name, value):
    cluster("quota", "set", "--default", "user", f"{name}={value}")
    try:
        yield
    finally:
        cluster("quota", "set", "--default", "user", "--delete", name)


def times_out(call, request):
    with pytest.raises(grpc.RpcError) as raised:
        call(request, timeout=0.3)
    return raised.value.code() == grpc.StatusCode.DEADLINE_EXCEEDED


def test_nothing_is_appended_over_the_quota(running, connect, moldau_pb):
    """The first record uses up hours of the quota."""
    stub, large = connect(running), test_grpc.record(moldau_pb, "bulk", b"x" * 100_000)
    with Connection(running.port) as observer:
        assert metadata(observer, "bulk") == [0]
        with quota(running, "producer_byte_rate", 10):
            assert stub.Produce(large, timeout=TIMEOUT_SECONDS).error_code == 0
            waiting = stub.ProduceStream(iter([large]), timeout=TIMEOUT_SECONDS)
            assert all(times_out(stub.Produce, large) for _ in range(3))
            assert end_offset(observer, "bulk") == (0, 1)
        assert next(waiting).error_code == 0, "it goes on once the quota is removed"
        assert end_offset(observer, "bulk") == (0, 2)


def test_nothing_is_read_over_the_quota(running, connect, moldau_pb):
    stub, fetch = connect(running), moldau_pb.FetchRequest(topic="read")
    assert stub.Produce(test_grpc.record(moldau_pb, "read", b"x" * 100_000), timeout=TIMEOUT_SECONDS).error_code == 0
    with quota(running, "consumer_byte_rate", 10):
        assert len(stub.Fetch(fetch, timeout=TIMEOUT_SECONDS).records) == 1
        assert times_out(stub.Fetch, fetch)


@pytest.mark.parametrize("method", ["Produce", "Fetch", "Metadata"])
def test_the_time_of_calls_counts(running, connect, moldau_pb, method):
    stub = connect(running)
    requests = {"Produce": test_grpc.record(moldau_pb, "timed", b"x"), "Fetch": moldau_pb.FetchRequest(topic="timed"),
                "Metadata": moldau_pb.MetadataRequest()}
    assert stub.Produce(requests["Produce"], timeout=TIMEOUT_SECONDS).error_code == 0

    def throttled():
        return Metrics(running)("moldau_throttled_requests_total", quota="request_percentage")
    with quota(running, "request_percentage", 0.000001):
        before = throttled()
        getattr(stub, method)(requests[method], timeout=TIMEOUT_SECONDS)
        wait_until(lambda: throttled() > before, "the call is throttled")


def test_leaked_streams_leave_room_for_other_clients(tmp_path, moldau_pb):
    cluster = Cluster(tmp_path / "cluster", secure=True)
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.close)
        cluster.start()
        cluster("topic", "create", "quiet")
        assert moldau("certificate", "make", "app", "--dir", cluster.folder).code == OK
        cluster("acl", "allow", "User:CN=app", "--operation", "read", "--topic", "quiet")

        def channel(user):
            keys = (cluster.folder / f"{user}.pem").read_bytes()
            credentials = grpc.ssl_channel_credentials((cluster.folder / "ca.pem").read_bytes(), keys, keys)
            return stack.enter_context(grpc.secure_channel(f"localhost:{controller_port(cluster.port)}", credentials,
                                                           [("grpc.use_local_subchannel_pool", 1)]))

        request, leaked = moldau_pb.FetchStreamRequest(topic="quiet").SerializeToString(), []
        for _ in range(17):
            stream = channel("app").unary_stream(f"{test_grpc.SERVICE}/FetchStream")
            leaked += [stream(request) for _ in range(250)]
        wait_until(lambda: sum(call.done() for call in leaked) == len(leaked) - 3072, "three quarters are left")
        assert all("of this client" in call.details() for call in leaked if call.done())
        assert channel("admin").unary_unary(f"{test_grpc.SERVICE}/Metadata")(b"", timeout=TIMEOUT_SECONDS)
