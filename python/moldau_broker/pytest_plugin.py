"""The fixture `moldau_cluster`. pytest finds this module through the package's entry point."""

import contextlib
from collections.abc import Iterator

import pytest

from moldau_broker.cluster import Cluster, ClusterError


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "moldau(brokers=3, options=None, secure=False, disk_faults=False): "
                                       "configures the fixture moldau_cluster")


def _cluster_for_test(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """A new cluster of three Moldau brokers on free ports, with kill(), pause() and cut()."""
    marker = request.node.get_closest_marker("moldau")
    with Cluster(*marker.args, **marker.kwargs) if marker else Cluster() as cluster:
        yield cluster
        with contextlib.suppress(ClusterError):  # the test may have closed it
            request.node.add_report_section("teardown", "moldau logs", cluster.logs())


moldau_cluster = pytest.fixture(_cluster_for_test, name="moldau_cluster")
