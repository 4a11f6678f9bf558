"""Brokers that are stopped, and what their clients see of it."""

import os
import pathlib
import re
import shutil
import signal

import pytest

from tests.cluster.conftest import OPEN_AND_SECURE
from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import end_offset, fetch_body, metadata, produce
from tests.support.wire import Answer, request

NOT_LEADER = 6
SLEEP_SHIM = pathlib.Path(BINARY).resolve().parent / "libmoldau_sleep_shim.so"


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


@pytest.fixture
def sleeps(three, tmp_path):
    """The directory through which tests/shims/sleep_shim.cc holds a sleep of one of the brokers."""
    directory = tmp_path / "sleeps"
    directory.mkdir()
    three.start(env={"LD_PRELOAD": str(SLEEP_SHIM), "SLEEP_SHIM_DIR": str(directory)})
    yield directory
    shutil.rmtree(directory)  # lets the brokers stop after a failure


@OPEN_AND_SECURE
def test_who_connects_again_while_a_broker_stops_is_told_who_leads(three, sleeps):
    three("topic", "create", "triples", "-p", 3, "-r", 3)
    mine = one_of(three, 2)
    # A stopping broker waits 150 ms for clients to reconnect. On a busy machine this one needs longer.
    (sleeps / "150ms").touch()
    with three.connect(2) as client:
        wait_until(lambda: end_offset(client, "triples", mine) == (0, 0), "it leads")
        assert produce(client, "triples", batch(b"x"), partition=mine) == (0, 0)
        stop(three, 2)
        assert client.closed()
        wait_until((sleeps / "held").exists, "it waits for clients to reconnect")
        # A client that is refused would avoid the broker even when it is back.
        with three.connect(2) as again:
            assert metadata(again, "triples") == [0]
            assert produce(again, "triples", batch(b"x"), partition=mine)[0] == NOT_LEADER
            (sleeps / "held").unlink()
            assert again.closed()
    wait_until_stopped(three, 2)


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
