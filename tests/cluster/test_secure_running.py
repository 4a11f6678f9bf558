"""A running, open cluster is closed as docs/runbooks/secure.md has it: node by node, while clients go on."""

import re
import socket
import subprocess

import pytest
from cluster_state import ALL
from conftest import BINARY, PATIENCE_SECONDS, ROOT, environment, free_port, moldau, wait_until
from ports import controller_port, http_port
from workload import Workload

RUNBOOK = ROOT / "docs/runbooks/secure.md"
TOPIC = "orders"
PASSWORD = "a secret"
HTTP2 = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])
SETTINGS = 4  # the type of the frame that a server begins with


def options_of(step):
    """The lines that the runbook has for node.properties in that step."""
    text = RUNBOOK.read_text(encoding="utf-8").split(f"\n## {step}. ", 1)[1].split("\n## ", 1)[0]
    return dict(re.findall(r"^    ([a-z.]+)=(\S*)$", text, re.MULTILINE))


class Machines:
    """Three nodes with a file of properties each, as on three machines."""

    def __init__(self, folder):
        self.folder, self.options, self.processes = folder, {}, {}
        self.port = free_port(6)
        made = moldau("certificate", "make", "moldau-node", "--dir", folder, "--host", "localhost")
        assert made.code == 0, made
        (folder / "initial.users").write_text(f"admin={PASSWORD}\n", encoding="utf-8")
        (folder / "initial.users").chmod(0o640)
        (folder / "client.properties").write_text(
            f"security.protocol=SASL_SSL\nssl.ca.location={folder}/ca.pem\nsasl.mechanism=SCRAM-SHA-256\n"
            f"sasl.username=admin\nsasl.password={PASSWORD}\n", encoding="utf-8")

    def open_addresses(self):
        return ",".join(f"localhost:{self.port + node}" for node in ALL)

    def closed_addresses(self):
        return ",".join(f"localhost:{self.port + 3 + node}" for node in ALL)

    def configure(self, node, options):
        """Each has ports of its own here."""
        def here(value):
            return (value.replace("{host}:9092", f"localhost:{self.port + node}")
                    .replace("{host}:9093", f"localhost:{self.port + 3 + node}")
                    .replace("://:9644", f"://localhost:{http_port(self.port + node)}")
                    .replace("/etc/moldau/", f"{self.folder}/"))
        voters = ",".join(f"{n}@localhost:{controller_port(self.port + n)}" for n in ALL)
        lines = {"node.id": node, "log.dirs": self.folder / f"data-{node}", "controller.quorum.voters": voters,
                 "http.listener": f"localhost:{http_port(self.port + node)}", "default.replication.factor": 3,
                 **{key: here(value) for key, value in options.items()}}
        (self.folder / f"{node}.properties").write_text(
            "".join(f"{key}={value}\n" for key, value in lines.items()), encoding="utf-8")

    def start(self, node):
        with (self.folder / f"{node}.log").open("ab") as log:
            self.processes[node] = subprocess.Popen(
                [BINARY, "serve", "--config", self.folder / f"{node}.properties"], stdout=log, stderr=log,
                env=environment())

    def stop(self, node):
        self.processes[node].terminate()
        assert self.processes[node].wait(timeout=PATIENCE_SECONDS) == 0

    def log(self, node):
        return (self.folder / f"{node}.log").read_text(encoding="utf-8")

    def ask(self, *arguments, closed):
        """A command, through the listener for those that log in or the open one."""
        access = (["-b", self.closed_addresses(), "--command-config", self.folder / "client.properties"] if closed
                  else ["-b", self.open_addresses()])
        answer = moldau(*arguments, *access, "--timeout", PATIENCE_SECONDS)
        assert answer.code == 0, (answer, [self.log(node)[-2000:] for node in ALL])
        return answer

    def change(self, step, closed):
        """The runbook's step, by docs/runbooks/restart.md."""
        self.options |= options_of(step)
        for node in ALL:
            self.ask("broker", "drain", node, "--wait", closed=closed)
            self.stop(node)
            self.configure(node, self.options)
            self.start(node)
            self.ask("wait", "isr", closed=closed)

    def speaks_plain_text(self, node):
        """Whether the controller listener answers HTTP/2 without TLS."""
        with socket.create_connection(("localhost", controller_port(self.port + node)), timeout=30) as connection:
            connection.sendall(HTTP2)
            try:
                answer = connection.recv(9)
            except ConnectionResetError:
                return False
            return len(answer) > 3 and answer[3] == SETTINGS and answer[0] == 0

    def close(self):
        for process in self.processes.values():
            process.kill()
            process.wait()


@pytest.fixture
def machines(tmp_path):
    out = Machines(tmp_path)
    yield out
    out.close()


def without_errors(load):
    """Ends it: nothing was refused, and all that was acknowledged is there."""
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
    machines.ask("wait", "ready", "--brokers", 3, closed=False)
    machines.ask("topic", "create", TOPIC, "-p", 3, "-r", 3, closed=False)

    before = started(tmp_path / "before", machines.open_addresses(), [TOPIC])
    try:
        machines.change(2, closed=False)
        without_errors(before)
    finally:
        before.close()
    assert "listener of brokers 0,1,2 without TLS" in machines.ask("cluster", "status", closed=True).err

    # The clients have moved.
    machines.ask("topic", "create", "payments", "-p", 3, "-r", 3, closed=True)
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
    assert machines.ask("cluster", "status", closed=True).err == ""
    for node in ALL:
        checked = moldau("config", "check", "--config", tmp_path / f"{node}.properties", "-o", "json")
        assert [one["kind"] for one in checked.json["open"]] == ["open-metrics"]
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("localhost", machines.port + node))
