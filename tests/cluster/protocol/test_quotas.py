"""Quotas that are set, changed and removed while clients are connected."""

import time

import pytest

from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import end_offset, metadata, produce_body
from tests.support.web import Metrics, ready
from tests.support.wire import Body, Connection, request


@pytest.fixture
def client(running):
    with Connection(running.port) as connection:
        yield connection


def throttled(cluster, quota):
    return Metrics(cluster)("moldau_throttled_requests_total", quota=quota)


def create_topic(connection, name, partitions, version):
    """(throttle time in ms, error)"""
    body = Body("CreateTopics", version).array(
        [name], lambda b, n: b.string(n).i32(partitions).i16(1).array([]).array([]).tags())
    response = connection.call(body.i32(30_000).i8(0).tags())
    pause = response.i32()
    assert response.length() == 1 and response.string() == name
    if version >= 7:
        response.take(16)
    return pause, response.i16()


def test_the_time_of_requests(running, client):
    assert throttled(running, "request_percentage") == 0
    running("quota", "set", "request_percentage=0.001", "--default", "user")

    def is_throttled():
        assert metadata(client, "orders") == [0]
        return throttled(running, "request_percentage") > 0
    wait_until(is_throttled, "requests are throttled")
    running("quota", "set", "--default", "user", "--delete", "request_percentage")
    metadata(client, "orders")  # absorbs the throttle time that is still pending
    before = throttled(running, "request_percentage")
    for _ in range(10):
        metadata(client, "orders")
    assert throttled(running, "request_percentage") == before


def test_pipelined_produces_stop_at_the_quota(running, client):
    """The first request uses up minutes of the quota, so no later one may be appended."""
    assert metadata(client, "backlog") == [0]
    running("quota", "set", "producer_byte_rate=100", "--client-id", "bulk")
    with Connection(running.port) as producer:
        producer.send(request(produce_body("backlog", batch(b"x" * 20_000)), client_id="bulk") * 4)
        producer.receive()
        assert end_offset(client, "backlog") == (0, 1)


def test_the_creation_of_topics(running, client):
    throttling_quota_exceeded = 89
    running("quota", "set", "--user", "ANONYMOUS", "controller_mutation_rate=1")
    assert create_topic(client, "all-at-once", 13, version=7) == (0, 0)
    pause, error = create_topic(client, "one-more", 1, version=7)
    assert error == throttling_quota_exceeded and 0 < pause <= 2_100
    # A refused client is not delayed. A client whose version predates the refusal is throttled instead.
    start = time.monotonic()
    metadata(client, "all-at-once")
    pause, error = create_topic(client, "one-more", 1, version=5)
    assert error == 0 and pause > 0
    metadata(client, "all-at-once")
    assert time.monotonic() - start >= pause / 1000
    running("quota", "set", "--user", "ANONYMOUS", "--delete", "controller_mutation_rate")
    assert create_topic(client, "another", 13, version=7) == (0, 0)
    assert create_topic(client, "and-another", 13, version=7) == (0, 0)
    set_by = "[user ANONYMOUS] quota controller_mutation_rate set to 1: requested by User:ANONYMOUS from "
    assert running.log().count(set_by) == 1


def test_new_connections_of_an_address(running):
    source = "127.0.0.2"
    running("quota", "set", "--ip", source, "connection_creation_rate=1")

    def served():
        try:
            with Connection(running.port, source=source) as connection:
                return metadata(connection, "orders") == [0]
        except ConnectionError:
            return False
    assert [served() for _ in range(10)] == [True] * 10
    wait_until(lambda: not served(), "it comes too fast")
    assert throttled(running, "connection_creation_rate") > 0
    assert ready(running)
    running("quota", "set", "--ip", source, "--delete", "connection_creation_rate")
    assert served()
    assert "connection_creation_rate of its address" in running.log()
