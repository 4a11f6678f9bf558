"""Brokers that are stopped, and what their clients see of it."""

import os
import re
import signal

import pytest
from batches import batch
from calls import fetch_body, metadata, produce
from conftest import OPEN_AND_SECURE, wait_until
from wire import Answer, request

NOT_LEADER = 6


def stop(cluster, broker):
    os.kill(cluster.broker(broker)["pid"], signal.SIGTERM)


def wait_until_stopped(cluster, broker):
    wait_until(lambda: cluster.broker(broker)["state"] == "stopped", "it stops")


@pytest.fixture
def replicated(three):
    three.start()
    three("topic", "create", "triples", "-p", 3, "-r", 3)
    return three


def one_of(cluster, broker):
    """A partition that it leads."""
    answer = cluster("topic", "describe", "triples", "-o", "json")
    return next(p["partition"] for p in answer.json[0]["partitions"] if p["leader"] == broker)


@OPEN_AND_SECURE
def test_a_broker_that_stops_lets_others_lead_first(three):
    three.start()
    three("topic", "create", "triples", "-p", 6, "-r", 3)
    stop(three, 2)
    wait_until_stopped(three, 2)
    partitions = three("topic", "describe", "triples", "-o", "json").json[0]["partitions"]
    assert all(p["leader"] in (0, 1) and 2 not in p["isr"] for p in partitions)
    logs = "".join(p.read_text(encoding="utf-8")
                   for p in three.folder.glob("broker-2/*.log"))
    steps = [line.split("] ", 1)[1] for line in logs.splitlines() if "] controlled shutdown: " in line]
    assert re.fullmatch(r"controlled shutdown: moving \d+ leaderships to other brokers", steps[0])
    assert steps[1:] == ["controlled shutdown: all leaderships moved"]
    # With nobody left who could lead, the others don't wait for each other.
    for broker in (0, 1):
        stop(three, broker)
    wait_until(lambda: all(b["state"] == "stopped" for b in three.status()), "all stop", 30)


def is_told_while_it_stops(cluster):
    """False if this process came too late: the broker waits through 150 ms of silence only."""
    mine = one_of(cluster, 2)
    with cluster.connect(2) as client:
        wait_until(lambda: produce(client, "triples", batch(b"x"), partition=mine)[0] == 0, "it leads")
        stop(cluster, 2)
        assert client.closed()
        # At once: one that is refused would shun the broker even when it is back.
        try:
            with cluster.connect(2) as again:
                assert metadata(again, "triples") == [0]
                assert produce(again, "triples", batch(b"x"), partition=mine)[0] == NOT_LEADER
                assert again.closed()
        except OSError:
            return False
    return True


@OPEN_AND_SECURE
def test_who_connects_again_while_a_broker_stops_is_told_who_leads(replicated):
    for _ in range(3):
        told = is_told_while_it_stops(replicated)
        wait_until_stopped(replicated, 2)
        if told:
            return
        replicated.local("start", 2)
        replicated("wait", "isr")
        replicated("partition", "elect", "triples")
    pytest.fail("it was refused each time")


@OPEN_AND_SECURE
def test_a_fetch_that_waits_is_answered_before_its_connection_ends(replicated):
    mine = one_of(replicated, 2)
    with replicated.connect(2) as client:
        client.send(request(fetch_body("triples", 0, partition=mine, wait_ms=20_000), 7))
        stop(replicated, 2)
        assert Answer(client.receive()).i32() == 7
        assert client.closed()
    wait_until_stopped(replicated, 2)


def test_a_broker_stops_though_its_clients_go_on(replicated):
    mine = one_of(replicated, 2)
    stop(replicated, 2)
    with pytest.raises((ConnectionError, BrokenPipeError)):  # refused in the end
        while True:
            with replicated.connect(2) as client:
                produce(client, "triples", batch(b"x"), partition=mine)
    wait_until_stopped(replicated, 2)
