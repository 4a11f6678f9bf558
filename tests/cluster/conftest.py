"""Fixtures for clusters of real processes. The binary is $MOLDAU, or build/release/moldau."""

import pytest

from tests.harness.local import KEEP_DELETED_TOPICS, Cluster
from tests.harness.usage import forget_peak, memory_bytes
from tests.support import calls, wire


@pytest.fixture
def cluster(tmp_path):
    """A cluster that is not started yet."""
    cluster = Cluster(tmp_path / "cluster")
    yield cluster
    cluster.close()


# For tests that a secure cluster must pass as well.
OPEN_AND_SECURE = pytest.mark.parametrize("three", [False, True], ids=["open", "secure"], indirect=True)


@pytest.fixture
def three(request, tmp_path):
    """A cluster of three brokers that is not started yet."""
    cluster = Cluster(tmp_path / "three", brokers=3, secure=getattr(request, "param", False))
    yield cluster
    cluster.close()


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    """A running cluster that the tests of one file share."""
    cluster = Cluster(tmp_path_factory.mktemp("running") / "cluster")
    cluster.start(f"--set={KEEP_DELETED_TOPICS}")
    yield cluster
    cluster.close()


@pytest.fixture(scope="module")
def broker(request, tmp_path_factory):
    """A running cluster that the tests of one file share, with the file's own SETTINGS."""
    cluster = Cluster(tmp_path_factory.mktemp("broker") / "cluster")
    cluster.start(*(f"--set={setting}" for setting in request.module.SETTINGS))
    yield cluster
    cluster.close()


@pytest.fixture
def unharmed(broker):
    """Whatever the test sends, the same process still serves a client that was there before and
    one that comes after. It took no more memory than a batch may unfold to (64 MiB), and some."""
    pid = broker.broker()["pid"]
    assert calls.serves(broker.port)
    memory = memory_bytes(pid, "VmRSS")
    forget_peak(pid)
    with wire.Connection(broker.port) as bystander:
        assert calls.metadata(bystander, "bystander") == [0]
        yield
        assert calls.metadata(bystander, "bystander") == [0]
    assert calls.serves(broker.port)
    assert broker.broker()["pid"] == pid
    assert memory_bytes(pid, "VmHWM") - memory < 80 << 20
