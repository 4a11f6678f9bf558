"""Brokers that reach each other but no controller keep serving the partitions that have a leader."""

import subprocess

import pytest

from tests.harness.command import environment
from tests.harness.paths import BINARY
from tests.harness.ports import controller_port, free_port, http_port
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import create_on, end_offset, fetch, leaders, metadata, produce
from tests.support.wire import Connection

TOPIC = "events"
OUT_OF_RANGE, UNKNOWN_TOPIC, NOT_LEADER = 1, 3, 6


class Nodes:
    """Node 0 is the only controller, nodes 1 and 2 are brokers."""

    def __init__(self, folder):
        self.folder, self.port, self.processes = folder, free_port(3), {}

    def start(self, node):
        port = self.port + node
        clients = f"PLAINTEXT://127.0.0.1:{port}," if node else ""
        options = [f"node.id={node}", f"process.roles={'broker' if node else 'controller'}",
                   f"log.dirs={self.folder}/{node}", f"http.listener=127.0.0.1:{http_port(port)}",
                   f"controller.quorum.voters=0@127.0.0.1:{controller_port(self.port)}",
                   f"listeners={clients}CONTROLLER://127.0.0.1:{controller_port(port)}"]
        with open(self.folder / f"{node}.log", "ab") as log:
            self.processes[node] = subprocess.Popen([BINARY, "serve", *(f"--set={o}" for o in options)],
                                                    stdout=log, stderr=log, env=environment())

    def kill(self, node):
        process = self.processes.pop(node)
        process.kill()
        process.wait()

    def wait_for_log(self, node, text, times=1):
        wait_until(lambda: self.log(node).count(text) >= times, f"node {node} logs {text!r}")

    def log(self, node):
        return (self.folder / f"{node}.log").read_text(encoding="utf-8")


@pytest.fixture
def nodes(tmp_path):
    started = Nodes(tmp_path)
    for node in range(3):
        started.start(node)
    yield started
    for node in list(started.processes):
        started.kill(node)


def test_readers_start_while_the_controller_is_down(nodes):
    for broker in (1, 2):
        nodes.wait_for_log(broker, "\nready")
    with Connection(nodes.port + 1) as client:
        create_on(client, TOPIC, [1, 2])
        wait_until(lambda: produce(client, TOPIC, batch(b"a"))[0] == 0, "it leads")
        lost_before = nodes.log(1).count("session lost")
        nodes.kill(0)
        nodes.wait_for_log(1, "session lost", lost_before + 1)

        assert leaders(client, TOPIC) == {0: 1}
        assert end_offset(client, TOPIC) == (0, 1)
        assert fetch(client, TOPIC, 9)[0] == OUT_OF_RANGE
        assert metadata(client, TOPIC, "new") == [0, UNKNOWN_TOPIC]
        assert produce(client, TOPIC, batch(b"b")) == (0, 1)

        nodes.kill(2)
        wait_until(lambda: end_offset(client, TOPIC)[0] != 0, "it may have been replaced")
        assert produce(client, TOPIC, batch(b"c"), acks=1)[0] == NOT_LEADER
        assert leaders(client, TOPIC) == {0: -1}
