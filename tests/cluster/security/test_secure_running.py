"""Secures a running cluster as docs/runbooks/secure.md describes: node by node, without interrupting clients."""

import re
import socket

import pytest

from tests.harness.command import environment, moldau
from tests.harness.nodes import Moldau
from tests.harness.paths import BINARY, ROOT
from tests.harness.ports import controller_port, free_port, http_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.cluster_state import ALL
from tests.support.workload import Workload

RUNBOOK = ROOT / "docs/runbooks/secure.md"
TOPIC = "orders"
PASSWORD = "a secret"
HTTP2 = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])
SETTINGS = 4  # the type of a server's first HTTP/2 frame


def options_of(step):
    """The runbook's node.properties lines for that step."""
    text = RUNBOOK.read_text(encoding="utf-8").split(f"\n## {step}. ", 1)[1].split("\n## ", 1)[0]
    return dict(re.findall(r"^    ([a-z.]+)=(\S*)$", text, re.MULTILINE))


class Machines(Moldau):
    """Three nodes, each with its own properties file, as on three machines."""

    def __init__(self, folder):
        super().__init__(BINARY, folder, free_port(6), env=environment())
        self.options = {}
        result = moldau("certificate", "make", "moldau-node", "--dir", folder, "--host", "localhost")
        assert result.code == 0, result
        (folder / "initial.users").write_text(f"admin={PASSWORD}\n", encoding="utf-8")
        (folder / "initial.users").chmod(0o640)
        (folder / "client.properties").write_text(
            f"security.protocol=SASL_SSL\nssl.ca.location={folder}/ca.pem\nsasl.mechanism=SCRAM-SHA-256\n"
            f"sasl.username=admin\nsasl.password={PASSWORD}\n", encoding="utf-8")

    def open_addresses(self):
        return ",".join(f"localhost:{self.port(node)}" for node in ALL)

    def closed_addresses(self):
        return ",".join(f"localhost:{self.port(3 + node)}" for node in ALL)

    def configure(self, node, options):
        """Writes the node's properties. Each node needs different ports, since all run on one machine."""
        def localize(value):
            return (value.replace("{host}:9092", f"localhost:{self.port(node)}")
                    .replace("{host}:9093", f"localhost:{self.port(3 + node)}")
                    .replace("://:9644", f"://localhost:{http_port(self.port(node))}")
                    .replace("/etc/moldau/", f"{self.folder}/"))
        voters = ",".join(f"{n}@localhost:{controller_port(self.port(n))}" for n in ALL)
        lines = {"node.id": node, "log.dirs": self.folder / f"data-{node}", "controller.quorum.voters": voters,
                 "http.listener": f"localhost:{http_port(self.port(node))}", "default.replication.factor": 3,
                 **{key: localize(value) for key, value in options.items()}}
        self.write_properties(node, "".join(f"{key}={value}\n" for key, value in lines.items()))

    def run(self, *arguments, closed):
        """Runs a command through the authenticated listener if `closed`, or else through the open one."""
        access = (["-b", self.closed_addresses(), "--command-config", self.folder / "client.properties"] if closed
                  else ["-b", self.open_addresses()])
        result = moldau(*arguments, *access, "--timeout", TIMEOUT_SECONDS)
        assert result.code == 0, (result, [self.log(node)[-2000:] for node in ALL])
        return result

    def change(self, step, closed):
        """Applies a step of the runbook with a rolling restart (docs/runbooks/restart.md)."""
        self.options |= options_of(step)
        for node in ALL:
            self.run("broker", "drain", node, "--wait", closed=closed)
            assert self.stop_one(node, TIMEOUT_SECONDS) == 0
            self.configure(node, self.options)
            self.start(node)
            self.run("wait", "isr", closed=closed)

    def speaks_plain_text(self, node):
        """Whether the controller listener responds to HTTP/2 without TLS."""
        with socket.create_connection(("localhost", controller_port(self.port(node))), timeout=30) as connection:
            connection.sendall(HTTP2)
            try:
                frame = connection.recv(9)
            except ConnectionResetError:
                return False
            return len(frame) > 3 and frame[3] == SETTINGS and frame[0] == 0


@pytest.fixture
def machines(tmp_path):
    out = Machines(tmp_path)
    yield out
    out.end()


def without_errors(load):
    """Stops the load, and checks that nothing was refused and no acknowledged record was lost."""
    assert load.end(), load.log.read_text(encoding="utf-8")
    counts = load.counts()
    assert counts["refused"] == counts["fatal"] == 0 and counts["acknowledged"] > 100
    verdict = moldau("lab", "check", load.history, "-o", "json").json
    assert verdict["good"], verdict


def started(folder, *arguments):
    folder.mkdir()
    load = Workload(folder, *arguments)
    wait_until(lambda: load.counts()["acknowledged"], "something is acknowledged")
    return load


def test_an_open_cluster_is_closed_node_by_node(machines, tmp_path):
    machines.options = {"advertised.listeners": "PLAINTEXT://{host}:9092"}
    for node in ALL:
        machines.configure(node, machines.options)
        machines.start(node)
    machines.run("wait", "ready", "--brokers", 3, closed=False)
    machines.run("topic", "create", TOPIC, "-p", 3, "-r", 3, closed=False)

    before = started(tmp_path / "before", machines.open_addresses(), [TOPIC])
    try:
        machines.change(2, closed=False)
        without_errors(before)
    finally:
        before.close()
    assert "listener of brokers 0,1,2 without TLS" in machines.run("cluster", "status", closed=True).err

    # The clients have moved.
    machines.run("topic", "create", "payments", "-p", 3, "-r", 3, closed=True)
    after = started(tmp_path / "after", machines.closed_addresses(), ["payments"],
                    "--command-config", tmp_path / "client.properties")
    try:
        machines.change(4, closed=True)
        assert all(machines.speaks_plain_text(node) for node in ALL)
        machines.change(5, closed=True)
        without_errors(after)
    finally:
        after.close()
    assert not any(machines.speaks_plain_text(node) for node in ALL)
    assert machines.run("cluster", "status", closed=True).err == ""
    for node in ALL:
        checked = moldau("config", "check", "--config", machines.properties(node), "-o", "json")
        assert [finding["kind"] for finding in checked.json["open"]] == ["open-metrics"]
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("localhost", machines.port(node)))
