"""Brokers that reach each other but no controller keep serving the partitions that have a leader."""

import pytest

from tests.harness.command import environment
from tests.harness.nodes import Moldau
from tests.harness.paths import BINARY
from tests.harness.ports import free_port, http_port
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import create_on, end_offset, fetch, leaders, metadata, produce
from tests.support.wire import Body, Connection

TOPIC = "events"
OUT_OF_RANGE, UNKNOWN_TOPIC, NOT_LEADER = 1, 3, 6


class SeparateController(Moldau):
    """Node 0 is the only controller, nodes 1 and 2 are brokers."""

    def default_properties(self, node):
        clients = f"PLAINTEXT://{self.address(node)}," if node else ""
        return f"""node.id={node}
process.roles={'broker' if node else 'controller'}
log.dirs={self.home(node)}/data
http.listener=127.0.0.1:{http_port(self.port(node))}
controller.quorum.voters=0@{self.controller_address(0)}
listeners={clients}CONTROLLER://{self.controller_address(node)}
"""


@pytest.fixture
def nodes(tmp_path):
    started = SeparateController(BINARY, tmp_path / "nodes", free_port(3), env=environment())
    started.make()
    started.start()
    yield started
    started.end()


def leaders_of_all_topics(client):
    """In version 0, an empty list requests all topics."""
    def leader(row):
        row.i16(), row.i32()
        return (row.i32(), row.array(lambda r: r.i32()), row.array(lambda r: r.i32()))[0]

    response = client.call(Body("Metadata", 0).length(0))
    response.array(lambda broker: (broker.i32(), broker.string(), broker.i32()))
    return {name: found for _, name, found in response.array(lambda t: (t.i16(), t.string(), t.array(leader)))}


def test_readers_start_while_the_controller_is_down(nodes):
    for broker in (1, 2):
        nodes.wait_for_log(broker, "\nready")
    with Connection(nodes.port(1)) as client:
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
        assert leaders_of_all_topics(client)[TOPIC] == [-1]
