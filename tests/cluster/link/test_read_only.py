"""Until the cut-over, a copy rejects every kind of producer, and names its link."""

from typing import Any

import pytest
from confluent_kafka import KafkaError

from tests.cluster.grpc import test_grpc
from tests.cluster.transactions.test_transactions import producer
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.link import create_link, unfinished_transactions, wait_for_end

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect


@pytest.fixture
def copy(source: Cluster, destination: Cluster, request: pytest.FixtureRequest) -> str:
    """The name of a copy with one record, and of its link."""
    name = str(request.node.name)
    source("topic", "create", name, "-p", 1)
    source.produce(name, ["copied"])
    create_link(destination, name, source.address(), name)
    wait_for_end(destination, name, 1)
    return name


def test_a_grpc_call(destination: Cluster, copy: str, moldau_pb: Any, connect: Any) -> None:
    reply = connect(destination).Produce(test_grpc.record(moldau_pb, copy, b"early"), timeout=TIMEOUT_SECONDS)
    assert (reply.error_code, reply.not_appended) == (KafkaError.POLICY_VIOLATION, True)
    assert f"moldau link promote {copy}" in reply.error_message
    assert destination.consume(copy) == ["copied"]


def test_a_transaction(source: Cluster, destination: Cluster, copy: str) -> None:
    errors: list[KafkaError] = []
    early = producer(destination, "early")
    early.begin_transaction()
    early.produce(copy, "early", on_delivery=lambda error, _: errors.append(error))
    assert early.flush(TIMEOUT_SECONDS) == 0
    assert [error.code() for error in errors] == [KafkaError.POLICY_VIOLATION]
    early.abort_transaction(TIMEOUT_SECONDS)
    wait_until(lambda: not unfinished_transactions(destination), "the transaction has ended")

    # An abort marker would have taken this record's offset.
    source.produce(copy, ["later"])
    wait_until(lambda: destination.consume(copy) == ["copied", "later"], "the copy continues")
    wait_for_end(destination, copy, 2)
