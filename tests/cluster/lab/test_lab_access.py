"""How the lab's clients connect to a cluster: renewed tokens, settings from a pipe, and silent brokers."""

import json
import signal
import socket
import subprocess

import pytest

from tests.harness.command import OK, USAGE, environment
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.issuer import Issuer


class Load:
    """`moldau lab load` with settings from a pipe, which can be read only once."""

    def __init__(self, folder, cluster, settings):
        self.log = folder / "load.log"
        command = (f"exec '{BINARY}' lab load -b {cluster.address()} --topics t --members 0 --rate 100 --seconds 600 "
                   f"--history '{folder}/seen' --command-config <(cat '{settings}')")
        with self.log.open("wb") as out:
            self.process = subprocess.Popen(["bash", "-c", command], stdout=out, stderr=subprocess.DEVNULL,
                                            env=environment())

    def acknowledged(self):
        """The number of acknowledged records in the load's last progress line."""
        lines = self.log.read_text(encoding="ascii").split("\n")[:-1]
        return json.loads(lines[-1])["acknowledged"] if lines else 0


@pytest.fixture
def issued(tmp_path):
    """A function that issues a new token for the clients, and gives the brokers only the key that verifies it."""
    def issue(name):
        issuer = Issuer(tmp_path, name)
        (tmp_path / "keys").write_text(json.dumps({"keys": [issuer.public]}), encoding="ascii")
        (tmp_path / "token").write_text(issuer.token(), encoding="ascii")
    issue("first")
    return issue


def test_clients_use_a_renewed_token(issued, tmp_path):
    cluster = Cluster(tmp_path / "cluster", secure=True)
    load = None
    try:
        cluster.start("--set", "sasl.enabled.mechanisms=SCRAM-SHA-256,OAUTHBEARER",
                      "--set", f"sasl.oauthbearer.jwks.endpoint.url=file://{tmp_path}/keys")
        cluster("topic", "create", "t")
        by_scram = (cluster.folder / "client.properties").read_text(encoding="ascii").splitlines()
        by_token = [line for line in by_scram if line.startswith(("security.protocol", "ssl."))]
        by_token += ["sasl.mechanism=OAUTHBEARER", f"sasl.oauthbearer.token.endpoint.url=file://{tmp_path}/token"]
        settings = tmp_path / "client.properties"
        settings.write_text("\n".join(by_token) + "\n", encoding="ascii")

        load = Load(tmp_path, cluster, settings)
        wait_until(load.acknowledged, "clients get in")
        issued("second")
        cluster.local("kill", 0)
        cluster.local("start", 0)
        # More than the half second of records that the load may have had acknowledged but not yet reported.
        threshold = load.acknowledged() + 200
        wait_until(lambda: load.acknowledged() > threshold, "clients get in again")
        load.process.terminate()
        assert load.process.wait(timeout=TIMEOUT_SECONDS) == OK
    finally:
        if load:
            load.process.kill()
            load.process.wait()
        cluster.close()


def test_one_silent_connection_does_not_make_a_broker_unreachable(cluster, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(TIMEOUT_SECONDS)
        cluster.start("--set", f"advertised.listeners=PLAINTEXT://127.0.0.1:{server.getsockname()[1]}")
        with subprocess.Popen([BINARY, "lab", "run", "--against", cluster.address(), "--report", tmp_path / "report"],
                              env=environment(), stderr=subprocess.PIPE, text=True) as lab, server.accept()[0]:
            with server.accept()[0] as second:
                second.shutdown(socket.SHUT_WR)
                assert "closed the connection" in lab.communicate(timeout=TIMEOUT_SECONDS)[1]


@pytest.mark.parametrize("command, end, code", [
    (["run", "--report", "report", "--against"], signal.SIGINT, USAGE),
    (["load", "--topics", "t", "--history", "seen", "--patience-seconds", "5", "-b"], signal.SIGTERM,
     128 + signal.SIGTERM)], ids=["run", "load"])
def test_a_signal_is_handled_while_a_broker_is_silent(tmp_path, command, end, code):
    with socket.create_server(("127.0.0.1", 0)) as server, subprocess.Popen(
            [BINARY, "lab", *command, f"127.0.0.1:{server.getsockname()[1]}"], cwd=tmp_path,
            env={**environment(), "TMPDIR": str(tmp_path)}, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as lab:
        peer, _ = server.accept()
        with peer:
            lab.send_signal(end)
            stderr = lab.communicate(timeout=TIMEOUT_SECONDS)[1].decode()
    assert lab.returncode == code, stderr
    assert code != USAGE or ("interrupted" in stderr and not list(tmp_path.iterdir()))
