"""A source and a destination that the tests of one file share. Each test uses its own link and topic names."""

from collections.abc import Iterator

import pytest

from tests.harness.local import Cluster
from tests.support.link import SourceKafka, running_kafka, running_moldau


@pytest.fixture(scope="module")
def kafka(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SourceKafka]:
    """One node of Apache Kafka. It takes several seconds to start, so few files should use it."""
    with running_kafka(tmp_path_factory.mktemp("kafka") / "nodes") as nodes:
        yield nodes


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """A Moldau broker to copy from."""
    with running_moldau(tmp_path_factory.mktemp("source") / "cluster", "log.cleaner.backoff.ms=100") as cluster:
        yield cluster


@pytest.fixture(scope="module")
def destination(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """A Moldau broker to copy to."""
    with running_moldau(tmp_path_factory.mktemp("destination") / "cluster") as cluster:
        yield cluster
