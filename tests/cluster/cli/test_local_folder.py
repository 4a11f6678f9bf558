"""A local cluster is its folder: commands find it, and it can be moved, copied and grown."""

import concurrent.futures
import json
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess

import pytest

from tests.harness.command import ERROR, OK, USAGE, environment, moldau
from tests.harness.paths import BINARY
from tests.harness.ports import is_free
from tests.harness.waiting import TIMEOUT_SECONDS

# Releases 0.1.0 to 0.3.0 wrote these settings for a single broker.
RELEASED_PROPERTIES = """process.roles=broker,controller
node.id=0
log.dirs={data}
# One broker holds the only replica of everything.
default.replication.factor=1
min.insync.replicas=1
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
"""


class Project:
    """A working directory. Its commands name neither --dir nor -b."""

    def __init__(self, path):
        self.path = path
        self.folder = path / ".moldau"
        self.properties = self.folder / "broker-0/server.properties"
        path.mkdir()

    def __call__(self, command, code=OK, **how):
        result = moldau(*shlex.split(command), cwd=self.path, **how)
        assert result.code == code, result
        return result

    def start(self, options=""):
        return self(f"local start --detach --port 0 --timeout 120 -o json {options}").json


@pytest.fixture
def project(tmp_path):
    yield lambda name="my project": Project(tmp_path / name)
    for folder in tmp_path.glob("*/.moldau"):
        moldau("local", "stop", "--dir", folder)


def ports(rows):
    return [int(row[key].rsplit(":", 1)[1]) for row in rows for key in ("address", "grpc", "http", "schema_registry")]


@pytest.mark.parametrize("released", [False, True])
def test_a_copied_or_moved_folder_uses_its_own_files(project, released):
    original, copy, moved = project("originál"), project("a copy"), project("moved 日本🚚")
    before = original.start("--brokers 1 --secure")
    original("produce orders", stdin="one\n")
    original("local stop")
    if released:
        original.properties.write_text(RELEASED_PROPERTIES.format(data=before[0]["data"]))
    shutil.copytree(original.folder, copy.folder)
    assert "moved or copied" in copy("local start 0", code=ERROR).err
    assert ports(copy.start()) == ports(before)
    copy("topic delete orders")
    copy("local stop")

    original.folder.rename(moved.folder)
    stray = {"KAFKA_LOG_DIRS": "elsewhere", "CLUSTER_ID": "another", "KAFKA_SSL_KEYSTORE_TYPE": "JKS"}
    assert ports(moved("local start --detach -o json", env=stray).json) == ports(before)
    assert moved("consume orders -e").out == "one\n"
    assert not original.folder.exists()
    assert (moved.folder / "client.properties").read_bytes().isascii(), "Java reads it as ISO 8859-1"
    assert "replication.factor" not in moved.properties.read_text()


def test_variables_for_another_broker_are_ignored(project):
    stray = {"KAFKA_BROKER_ID": "7", "KAFKA_CFG_NODE_ID_FILE": "missing", "MOLDAU_PROCESS_ROLES": "controller",
             "KAFKA_LISTENERS": "INSIDE://:29092", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "INSIDE:PLAINTEXT",
             "KAFKA_CONTROLLER_LISTENER_NAMES": "RAFT", "KAFKA_CONTROLLER_QUORUM_VOTERS": "7@localhost:29093",
             "KAFKA_LISTENER_NAME_INSIDE_SSL_CLIENT_AUTH": "none", "KAFKA_METADATA_LOG_DIR": "elsewhere"}
    run = project()
    for command in "start --detach --port 0 --brokers 1", "restart 0", "add":
        note = run(f"local {command}", env={**stray, "KAFKA_NUM_PARTITIONS": "2"}).err.splitlines()[0]
        assert set(re.findall(r"(?:KAFKA|MOLDAU)_\w+", note)) == stray.keys()
    run("topic create test")
    assert run("topic list -o json").json[0]["partitions"] == 2


def test_a_variable_still_names_the_directory_that_has_the_data(project, tmp_path):
    run = project()
    run.start(f"--brokers 1 --set log.dirs={tmp_path}/disk")  # where earlier releases obeyed the variable
    run("produce orders", stdin="one\n")
    run("local stop")
    assert run("local start --detach", env={"KAFKA_LOG_DIRS": f"{tmp_path}/disk"}).err == ""
    assert run("consume orders -e").out == "one\n"


def test_a_copy_leaves_its_running_original_alone(project):
    original, copy = project("original"), project("copy")
    before = original.start("--brokers 1")
    original("local pause 0")
    shutil.copytree(original.folder, copy.folder)
    copy("local stop")
    assert original("local resume 0 -o json").json[0]["pid"] == before[0]["pid"]
    assert f"the same cluster runs in {original.folder}" in copy("local start --detach --port 0", code=ERROR).err
    original("local stop")
    with socket.create_server(("127.0.0.1", ports(before)[0])):
        assert not set(ports(copy.start())) & set(ports(before))


def test_a_copy_does_not_share_a_log_directory_outside_the_folder(project, tmp_path):
    original, copy = project("original"), project("copy")
    original.properties.parent.mkdir(parents=True)
    original.properties.write_text(f"node.id=0\nlog.dirs={tmp_path}/disk\n")
    original.start()
    original("local stop")
    shutil.copytree(original.folder, copy.folder)
    assert f"both would write to {tmp_path}/disk" in copy("local start --detach", code=ERROR).err
    assert "comma" in copy("local start --detach --port 0 --dir a,b", code=USAGE).err
    assert "--dir" in copy("local start --detach --port 0 --dir $x", code=USAGE).err
    assert "empty" in copy("local start --detach --dir ''", code=USAGE).err


def test_clusters_that_start_at_once_get_different_ports(project):
    projects = [project(str(i)) for i in range(3)]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        taken = [port for rows in pool.map(lambda p: p.start("--brokers 1"), projects) for port in ports(rows)]
    assert len(set(taken)) == 12 and not any(map(is_free, taken))


def test_a_cluster_moves_away_from_ports_that_another_has_taken(project):
    first, second = project("first"), project("second")
    before = first.start()
    first("local stop")
    second(f"local start --detach --port {ports(before)[0]}")
    assert not set(ports(first.start())) & set(ports(before))
    first("topic create mine")
    assert second("topic list -o json").json == []


def test_faults_are_in_effect_on_return_and_commands_find_the_live_brokers(project):
    run = project()
    started = run.start()
    assert [list(row) for row in started] == [list(row) for row in run("local status -o json").json]
    run("topic create test")

    def applied():
        logs = [(run.folder / f"broker-{broker}/broker.log").read_text() for broker in range(3)]
        return [int(re.findall(r"simulated network partition from (\d)", log)[-1]) for log in logs]
    assert [row["cut_from"] for row in run("local cut 0 1 -o json").json] == [[1], [0], []]
    assert applied() == [1, 1, 0]
    assert run("local pause 0 -o json").json[0]["state"] == "paused"
    assert "moldau local resume 0" in run("local start 0", code=ERROR).err
    run("local heal")
    assert applied() == [1, 0, 0]
    run("local resume 0")
    assert applied() == [0, 0, 0]

    assert run("local kill 0 -o json").json[0]["state"] == "stopped"
    run("produce test", stdin="alive\n")
    assert run("consume test -e").out == "alive\n"
    run("topic list", env={"MOLDAU_BROKERS": started[0]["address"]}, code=ERROR)
    assert ports(run("local start 0 -o json").json) == ports(started)


def test_a_taken_port_names_the_command_that_frees_it(project):
    first, second = project("py=3.11"), project("second")
    row, = first("local start --detach --port 0 --brokers 1 --secure -o json", env={"MOLDAU_IMAGE": "moldau:1"}).json
    start = f"local start --detach --brokers 1 --port {ports([row])[0]}"
    assert re.search(r"moldau local stop --dir .*py=3\.11", second(start, code=ERROR).err)
    first.folder.rename(project("elsewhere").folder)
    assert f"kill {row['pid']}\n" in second(start, code=ERROR).err


def test_a_command_beside_a_stopped_cluster_says_where_it_goes(project):
    run = project()
    run.start("--brokers 1")
    run("local stop")
    # The missing file ends the command before it connects.
    command = ("topic", "list", "--command-config", "missing")
    assert "is stopped, so this command uses localhost:9092" in moldau(*command, cwd=run.path).err
    assert "is stopped" not in moldau(*command, cwd=run.path, env={"MOLDAU_BROKERS": "localhost:1"}).err


def test_one_broker_grows_to_three(project):
    run = project()
    run.start("--brokers 1")
    run("topic create before")
    notes = run("local add 2").err
    assert "keep a single replica: before." in notes and "a single controller" in notes
    run("topic create after")
    assert len(run("topic describe after -o json").json[0]["partitions"][0]["replicas"]) == 3


def test_the_registry_leaves_the_port_of_kafka_connect_free(project):
    if not all(map(is_free, (9094, 19094, 9646, 8183))):
        pytest.skip("the default ports of broker 2 are taken")
    row, = project()("local start --detach --brokers 1 --port 9094 -o json").json
    assert row["schema_registry"] == "http://localhost:8183"


def test_printed_commands_can_be_pasted(project):
    run = project("ann's project")
    out = moldau("local", "start", "--detach", "--brokers=1", "--port=0", "--secure", "--dir", run.folder).out
    for label in "try", "stop":
        command = re.search(rf"^  {label} +(.*)", out, re.MULTILINE)[1]
        subprocess.run(["sh", "-c", command], input=b"pasted\n", env=environment(), check=True)
    assert run("local status -o json").json[0]["state"] == "stopped"


def test_logs(project):
    run = project()
    first, second, third = (f"2026-01-01 00:00:0{i}.000 info event" for i in range(3))
    for broker, text in enumerate((f"{first}\nmore\n{third}\n", f"{second}\nunfin")):
        log = run.folder / f"broker-{broker}/broker.log"
        log.parent.mkdir(parents=True)
        log.write_text(text)
    assert run("local logs").out.splitlines() == [
        f"broker-0 | {first}", "broker-0 | more", f"broker-1 | {second}", f"broker-0 | {third}"]
    assert run("local logs 0 --tail 1").out == f"{third}\n"
    assert "no broker 2" in run("local logs 2", code=ERROR).err
    with subprocess.Popen([BINARY, "local", "logs", "1", "-f", "-o", "json"], cwd=run.path,
                          stdout=subprocess.PIPE) as following:
        try:
            assert json.loads(following.stdout.readline()) == {"broker": 1, "line": second}
            with log.open("a") as file:
                file.write("ished\n")
            assert json.loads(following.stdout.readline())["line"] == "unfinished"
        finally:
            following.send_signal(signal.SIGTERM)
    assert following.returncode == OK


def test_logs_follow_a_broker_that_is_added(project):
    run = project()

    def add(broker):
        (run.folder / f"broker-{broker}").mkdir(parents=True)
        (run.folder / f"broker-{broker}/broker.log").write_text("started\n")
    add(0)
    with subprocess.Popen([BINARY, "local", "logs", "-f"], cwd=run.path, stdout=subprocess.PIPE) as following:
        try:
            assert following.stdout.readline() == b"broker-0 | started\n"
            add(1)
            assert select.select([following.stdout], [], [], TIMEOUT_SECONDS)[0]
            assert following.stdout.readline() == b"broker-1 | started\n"
        finally:
            following.terminate()


def test_an_edited_address_is_advertised(cluster):
    cluster.start()
    with (cluster.folder / "broker-0/server.properties").open("a", encoding="utf-8") as properties:
        properties.write("advertised.listeners=PLAINTEXT://127.0.0.1:1\n")
    cluster.local("restart", 0)
    assert "127.0.0.1:1 " in cluster("broker", "list").out
