"""Configuration as containers, service managers and operators meet it."""

import os
import re
import signal
import socket
import subprocess

import pytest

from tests.harness.command import ERROR, OK, USAGE, environment, moldau
from tests.harness.paths import BINARY, ROOT
from tests.harness.ports import controller_port, free_port
from tests.harness.waiting import TIMEOUT_SECONDS

KAFKA_ID = "4L6g3nShT-eMCtK--X86sw"
KAFKA_FILE = """# As Kafka comes with it
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092
controller.listener.names=CONTROLLER
log.dirs=/tmp/kraft-combined-logs
num.network.threads=3
replica.fetch.max.bytes=1048576
"""


class Node:
    """A node that the environment alone configures, started by a service manager: this."""

    def __init__(self, folder):
        self.data = folder / "data"
        self.log = folder / "log"
        self.port = free_port()
        self.manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.manager.settimeout(TIMEOUT_SECONDS)
        self.manager.bind(str(folder / "notify"))
        self.variables = {
            "NOTIFY_SOCKET": str(folder / "notify"), "CLUSTER_ID": KAFKA_ID, "KAFKA_NODE_ID": "4",
            "KAFKA_LOG_DIRS": str(self.data), "KAFKA_BROKER_RACK": "{host}",
            "KAFKA_LISTENERS": f"PLAINTEXT://127.0.0.1:{self.port},"
                               f"CONTROLLER://127.0.0.1:{controller_port(self.port)}",
        }
        self.process = None

    def start(self, **variables):
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen([BINARY, "serve"], stdout=log, stderr=log,
                                            env={**environment(), **self.variables, **variables})

    def told(self):
        return self.manager.recv(4096).decode()

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        return self.process.wait(TIMEOUT_SECONDS)

    def refuses(self, **variables):
        """What it says as it ends without having served."""
        self.start(**variables)
        assert self.process.wait(TIMEOUT_SECONDS) == ERROR
        return self.log.read_text(encoding="utf-8")


@pytest.fixture
def node(tmp_path):
    node = Node(tmp_path)
    yield node
    if node.process and node.process.poll() is None:
        node.process.kill()
        node.process.wait()
    node.manager.close()


def test_the_environment_alone_is_enough(node):
    node.start(KAFKA_HEAP_OPTS="-Xmx1g", KAFKA_SERVICE_HOST="10.0.0.1",
               MOLDAU_BOOTSTRAP_PORT="tcp://10.0.0.1:9092")
    assert node.told() == f"READY=1\nSTATUS=serves on 127.0.0.1:{node.port}"
    rows = moldau("broker", "list", "-o", "json", "-b", f"127.0.0.1:{node.port}").json
    assert [(row["broker"], row["rack"]) for row in rows] == [(4, socket.gethostname())]
    assert f"cluster.id={KAFKA_ID}\n" in (node.data / "meta.properties").read_text()
    assert node.stop() == OK
    assert node.told() == "STOPPING=1"
    log = node.log.read_text(encoding="utf-8")
    assert log.count("KAFKA_HEAP_OPTS is ignored") == 1 and "10.0.0.1" not in log


def test_a_volume_is_taken_with_what_else_is_on_it_but_not_anothers(node):
    (node.data / "lost+found").mkdir(parents=True, mode=0o000)
    (node.data / "notes.txt").write_text("mine")
    node.start()
    assert node.told().startswith("READY=1")
    assert node.stop() == OK
    log = node.log.read_text(encoding="utf-8")
    assert "lost+found" not in log and "notes.txt" not in log
    assert (node.data / "notes.txt").read_text() == "mine"
    mark = (node.data / "meta.properties").read_text()
    other = node.refuses(CLUSTER_ID="another")
    assert "belongs to cluster " + KAFKA_ID in other and "this is cluster another" in other
    other = node.refuses(KAFKA_NODE_ID="5")
    assert "belongs to node 4" in other and "this is node 5" in other
    assert (node.data / "meta.properties").read_text() == mark


def test_a_node_stops_in_order_though_nobody_reads_what_it_prints(node):
    """As `moldau serve | head` has it."""
    os.mkfifo(node.log)
    reader = os.open(node.log, os.O_RDONLY | os.O_NONBLOCK)
    node.start()
    assert node.told().startswith("READY=1")
    os.close(reader)
    assert node.stop() == OK
    assert node.told() == "STOPPING=1"


def test_a_rack_that_is_empty_is_none_and_has_a_line_in_the_log(node):
    """As the pods of a Kubernetes that does not tell them their zone have it."""
    node.start(KAFKA_BROKER_RACK="")
    assert node.told().startswith("READY=1")
    assert moldau("broker", "list", "-o", "json", "-b", f"127.0.0.1:{node.port}").json[0]["rack"] is None
    assert node.stop() == OK
    assert node.log.read_text(encoding="utf-8").count("broker.rack is empty") == 1


@pytest.mark.parametrize("file", ["bootstrap.checkpoint", "recovery-point-offset-checkpoint"])
def test_a_directory_of_kafka_is_left_alone(node, file):
    node.data.mkdir()
    (node.data / file).write_text("0\n")
    (node.data / "meta.properties").write_text(f"version=1\ncluster.id={KAFKA_ID}\nnode.id=4\n")
    assert "holds the data of an Apache Kafka broker" in node.refuses()
    assert sorted(path.name for path in node.data.iterdir()) == sorted([file, "meta.properties"])


def test_check_tells_all_problems_or_where_a_node_listens(tmp_path):
    good = moldau("config", "check",
                  env={"KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://a.example:29092"})
    assert good.code == OK and good.out.startswith("OK: node 0\n")
    assert "*:29092" in good.out and "a.example:29092" in good.out and "*:19092" in good.out
    file = tmp_path / "server.properties"
    file.write_text("num.partitons=1\nnode.id={index}\n", encoding="utf-8")
    bad = moldau("config", "check", "--config", file, "--set", "listeners=x", "--set", "a=b")
    assert bad.code == ERROR and bad.out == ""
    for told in ("line 1: unknown option", "line 2: node.id={index}", "--set a: unknown option"):
        assert told in bad.err
    listed = moldau("config", "check", "--config", file, "-o", "json")
    assert listed.code == ERROR
    assert [problem["from"] for problem in listed.json["problems"]] == [f"{file} line 1",
                                                                        f"{file} line 2"]
    assert moldau("config", "check", "-o", "json").json["listeners"][0]["listens"] == "*:9092"


def test_explain_tells_the_value_and_where_it_is_set():
    told = moldau("config", "explain", "retention.ms", env={"KAFKA_LOG_RETENTION_HOURS": "1"})
    assert told.code == OK
    assert "retention.ms=3600000 (KAFKA_LOG_RETENTION_HOURS, as log.retention.hours=1)" in told.out
    both = moldau("config", "explain", "min.insync.replicas", "-o", "json").json
    assert [(one["of"], one["value"], one["from"]) for one in both] == [
        ("broker", "1", "the default"), ("topic", "1", "the default")]
    filled = moldau("config", "explain", "broker.rack", "--set", "broker.rack={pod}").out
    assert socket.gethostname().split(".")[0] in filled
    for slip, meant in [("retention.m", "retention.ms"), ("log.cleaner.thread", "log.cleaner.threads")]:
        told = moldau("config", "explain", slip)
        assert told.code == USAGE and f"did you mean {meant}?" in told.err
    assert "there is no ZooKeeper" in moldau("config", "explain", "zookeeper.connect").err


def test_explain_knows_options_that_are_accepted_without_effect():
    told = moldau("config", "explain", "log.cleaner.threads", "--set", "log.cleaner.threads=3")
    assert told.code == OK and "log.cleaner.threads=1 (--set log.cleaner.threads is ignored)" in told.out
    assert "Accepted, but without effect: the cleaner has its own pace." in told.out


def test_an_ipv6_address_is_shown_in_brackets():
    checked = moldau("config", "check", "--set", "listeners=PLAINTEXT://[::1]:9092", "-o", "json")
    listener, = checked.json["listeners"]
    assert (listener["listens"], listener["told"]) == ("[::1]:9092", "[::1]:9092")


def test_migrate_makes_a_file_to_start_from(tmp_path):
    kafkas, ours = tmp_path / "kafka.properties", tmp_path / "ours.properties"
    kafkas.write_text(KAFKA_FILE, encoding="utf-8")
    told = moldau("config", "migrate", kafkas, "--write", ours)
    assert told.code == OK, told
    assert len(told.out.splitlines()) == len(KAFKA_FILE.splitlines()), "each key has a line"
    assert moldau("config", "check", "--config", ours).code == OK
    assert ours.stat().st_mode & 0o077 == 0, "it may have Kafka's passwords"
    again = moldau("config", "migrate", kafkas, "--write", ours)
    assert again.code == ERROR and "exists already" in again.err
    kafkas.write_text(KAFKA_FILE + "ssl.keystore.password=hunter2\n", encoding="utf-8")
    taken = moldau("config", "migrate", kafkas, "-o", "json")
    assert taken.code == OK and "hunter2" not in taken.out
    is_now = {key["key"]: key["is"] for key in taken.json["keys"]}
    assert is_now["ssl.keystore.password"] == "used"


@pytest.mark.parametrize("name", ["moldau", "client/libmoldau.so"])
def test_a_binary_needs_neither_a_new_libgcc_nor_the_working_directory(name):
    path = ROOT / "build/release" / name
    text = subprocess.run(["readelf", "--wide", "--dynamic", "--version-info", path], check=True, capture_output=True,
                          text=True).stdout
    # The oldest systems that releases run on have GCC 11.
    assert max(map(int, re.findall(r"Name: GCC_(\d+)", text))) <= 11
    assert all(all(paths.split(":")) for paths in re.findall(r"Library r\w*path: \[(.*)\]", text))


def test_an_installation_has_a_service_that_systemd_takes(tmp_path):
    subprocess.run(["cmake", "--install", ROOT / "build/release", "--prefix", tmp_path], check=True,
                   capture_output=True)
    installed = {str(path.relative_to(tmp_path)) for path in tmp_path.rglob("*") if path.is_file()}
    client = {path for path in installed if path.startswith(("include/moldau/", "lib/cmake/", "lib/libmoldau.so"))}
    assert "include/moldau/client.h" in client, "test_client.py builds a program with these"
    licenses = {path for path in installed if path.startswith("share/doc/moldau/copyright")}
    assert "share/doc/moldau/copyright" in licenses
    assert installed - client - licenses == {
        "bin/moldau", "lib/moldau/libmoldau_clock_shim.so", "lib/moldau/libmoldau_disk_shim.so",
        "lib/moldau/libmoldau_dns_shim.so", "lib/moldau/libstdc++.so.6",
        "lib/systemd/system/moldau@.service", "lib/sysusers.d/moldau.conf", "lib/pkgconfig/moldau.pc",
        "share/doc/moldau/examples/node.properties", "share/bash-completion/completions/moldau",
        "share/zsh/vendor-completions/_moldau", "share/fish/vendor_completions.d/moldau.fish"}
    example = tmp_path / "share/doc/moldau/examples/node.properties"
    # The hosts that it is for have a number at the end of their names.
    example.write_text(example.read_text().replace("{ordinal}", "1"))
    checked = moldau("config", "check", "--config", example)
    assert checked.code == OK, checked
    # systemd looks for the program in /usr/bin, where this prefix is not.
    unit = tmp_path / "lib/systemd/system/moldau@.service"
    unit.write_text(unit.read_text().replace("ExecStart=", f"ExecStart={tmp_path}/bin/"))
    for check in (["verify"], ["security", "--offline=yes", "--threshold=20"]):
        told = subprocess.run(["systemd-analyze", *check, unit], capture_output=True, text=True,
                              check=False)
        assert told.returncode == 0, told.stdout + told.stderr
