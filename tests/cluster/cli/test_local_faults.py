"""The faults of `moldau local` that reach beyond processes: disks, the HTTP API, and `lab run --on local`."""

import http.client
import json
import socket
import subprocess
import time

import pytest

from tests.harness.command import OK, USAGE, environment, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls
from tests.support.batches import batch

ALL_FAULTS = """
load 1s
aim close after Produce
wait until it shows
heal
fail the disk of broker 1
wait until it shows
heal
wait until in sync
lose power of broker 2
heal
wait until in sync
expect lost = 0
"""


class ServedCluster(Cluster):
    """It runs in the foreground, with disk faults and the API."""

    def serve(self):
        process = subprocess.Popen(
            [BINARY, "local", "start", "--dir", self.folder, f"--brokers={self.brokers}", f"--port={self.port}",
             "--api-port=0", "--disk-faults", "-o", "json"], stdout=subprocess.PIPE, env=environment(), text=True)
        status = json.loads("".join(iter(process.stdout.readline, "]\n")) + "]")
        self.api = status[0]["api"].removeprefix("http://")
        return process

    def send(self, command, **headers):
        connection = http.client.HTTPConnection(self.api, timeout=TIMEOUT_SECONDS)
        connection.request("GET" if command is None else "POST", "/", command, headers)
        response = connection.getresponse()
        return response.status, json.load(response)

    def must(self, command):
        status, body = self.send(command)
        assert status == 200, body
        return body


@pytest.fixture(scope="module")
def served(tmp_path_factory):
    cluster = ServedCluster(tmp_path_factory.mktemp("served") / "a cluster", brokers=3)
    with cluster.serve() as process:
        yield cluster
        process.terminate()
    assert process.returncode == OK
    assert {(node["state"], node["api"]) for node in cluster.status()} == {("stopped", None)}


def test_acknowledged_records_survive_the_power_loss_of_all(served):
    served.produce("orders", ["tea", "cup"])
    assert {node["state"] for node in served.must("lose-power 0 1 2")} == {"stopped"}
    for broker in range(3):
        served.must(f"start {broker}")
    served.must("wait isr")
    assert sorted(served.consume("orders")) == ["cup", "tea"]


def test_a_slow_disk_delays_the_acknowledgement(served):
    with served.connect() as connection:
        calls.create_on(connection, "slow", [0])
        wait_until(lambda: calls.produce(connection, "slow", batch(b"value"))[0] == 0, "the topic is led")
        assert served.must("disk slow 0 --by 300ms")[0]["disk_fault"] == "slow"
        began = time.monotonic()
        assert calls.produce(connection, "slow", batch(b"value"))[0] == 0
        assert time.monotonic() - began >= 0.3
    assert served.must("heal")[0]["disk_fault"] is None


def test_a_rule_that_never_hit_is_an_error(served):
    assert served.must("aim hold after EndTxn")[0]["hits"] == 0
    assert served.send("disarm") == (417, {"exit_code": 3, "error": "no request has hit `hold after EndTxn`, so a test "
                                                                    "that relied on it says nothing"})
    assert served.must("aimed") == []


@pytest.mark.parametrize(("command", "status", "message"), [
    ("", 400, "begins with one of"), ("logs", 400, "begins with one of"), (b"kill \xff", 400, "ID"),
    ("start 1 --set log.dirs=/tmp", 400, "only these options"), ("stop", 400, "name a broker"),
    ("kill 7", 409, "no broker 7"), ("start 1", 409, "runs already")])
def test_a_wrong_command_changes_nothing(served, command, status, message):
    code, body = served.send(command)
    assert code == status and message in body["error"], body
    assert {node["state"] for node in served.must(None)} == {"running"}


def test_a_web_page_may_not_kill_a_broker(served):
    assert served.send("kill 1", Origin="https://example.com")[0] == 403


def test_the_lab_breaks_a_local_cluster_and_leaves_it_whole(served, tmp_path):
    (tmp_path / "all.lab").write_text(ALL_FAULTS, encoding="utf-8")
    before = served.status()
    result = moldau("lab", "run", "all.lab", "--on", f"local:{served.folder}", cwd=tmp_path, seconds=300)
    assert result.code == OK, result
    assert [(now["state"], now["pid"] == then["pid"]) for then, now in zip(before, served.status(), strict=True)] == [
        ("running", True), ("running", False), ("running", False)]


@pytest.mark.parametrize("secure", [False, True])
def test_another_host_is_advertised_until_the_cluster_stops(tmp_path, secure):
    cluster = Cluster(tmp_path / "cluster", secure=secure)
    try:
        assert "without a port" in cluster.start("--host", "127.0.0.2:9092", code=USAGE).err
        assert f"bootstrap  127.0.0.2:{cluster.port}" in cluster.start("--host", "127.0.0.2").out
        assert "127.0.0.2" in cluster("broker", "list").out
        cluster.produce("orders", ["tea"])
        cluster.local("stop")
        cluster.start()
        assert cluster.consume("orders") == ["tea"]
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.2", cluster.port))
    finally:
        cluster.close()
