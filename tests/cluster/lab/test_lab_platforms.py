"""`moldau lab run --on`: fake docker and kubectl programs log their calls, and apply them to local processes."""

import json
import os
import resource
import signal
import subprocess

import pytest

from tests.harness.command import OK, USAGE, environment, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

BROKERS = range(3)
PRELUDE = """#!/bin/sh
echo "$*" >>{folder}/calls
at() {{ {moldau} local "$1" "${{2##*-}}" --dir {cluster} >&2; }}
for last; do :; done
"""
DOCKER = PRELUDE + """case $1 in
    ps) echo first second third ;;
    inspect) cat {folder}/answer ;;
    unpause) at resume "$last" ;;
    *) at "$1" "$last" ;;
esac
"""
# A deleted pod is recreated immediately.
KUBECTL = PRELUDE + """case "$2 $3" in
    "get pods,services") cat {folder}/answer ;;
    "get pod") printf Running ;;
    "delete pod") at kill "$4" && at start "$4" ;;
esac
"""


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("platforms") / "cluster", brokers=len(BROKERS))
    cluster.start("--set=balancer.enable=false")  # its moves would be attributed to the lab's faults
    yield cluster
    cluster.close()


class Platform:
    """A fake docker or kubectl, which the lab believes to run the brokers."""

    def __init__(self, cluster, folder, name, text, listing):
        self.cluster, self.folder = cluster, folder
        program = folder / name
        program.write_text(text.format(folder=folder, moldau=BINARY, cluster=cluster.folder), encoding="ascii")
        program.chmod(0o755)
        (folder / "answer").write_text(json.dumps(listing), encoding="ascii")

    def run(self, on, scenario):
        (self.folder / "test.lab").write_text(scenario, encoding="ascii")
        return moldau("lab", "run", "--on", on, "--against", self.cluster.address(), "--rate", 300,
                      self.folder / "test.lab", "--report", self.folder / "report",
                      env={"PATH": f"{self.folder}:{os.environ['PATH']}"})

    def calls(self):
        return (self.folder / "calls").read_text(encoding="ascii").splitlines()

    def report(self):
        return json.loads((self.folder / "report/report.json").read_text(encoding="utf-8"))

    def targets(self):
        """The broker that each fault hit, according to the report."""
        return [step["brokers"][0] for step in self.report()["steps"] if step["kind"] == "fault"]


@pytest.fixture
def docker(running, tmp_path):
    return Platform(running, tmp_path, "docker", DOCKER, [
        {"Name": f"/broker-{i}", "NetworkSettings": {
            "Ports": {"9092/tcp": [{"HostIp": "127.0.0.1", "HostPort": str(running.port + i)}]}, "Networks": {}}}
        for i in BROKERS])


def test_containers_are_killed_and_paused(running, docker):
    result = docker.run("docker", "load 1s\nkill the leader\nload 1s\nheal\nwait until in sync\n"
                                  "pause the leader\nload 1s\nheal\n")
    assert result.code == OK, result
    killed, paused = docker.targets()
    assert docker.calls() == ["ps --quiet", "inspect first second third",
                              f"kill --signal KILL broker-{killed}", f"start broker-{killed}",
                              f"pause broker-{paused}", f"unpause broker-{paused}"]
    assert "stays there" not in result.err, result
    assert "moldau-lab" not in running("topic", "list").out
    assert "moldau-lab" not in running("group", "list").out


@pytest.mark.parametrize("fault, reason", [
    ("slow the disk of the leader to 500ms", "slow-disk is not possible here, because"),
    ("kill broker 7", "there is no broker 7, but 0,1,2"), ("kill zone east", "no broker is in zone east; ")])
def test_an_impossible_fault_is_refused_before_the_run(docker, fault, reason):
    result = docker.run("docker", f"load 10m\n{fault}\nheal\n")
    assert result.code == USAGE
    assert reason in result.err and "sends it" not in result.err
    assert docker.calls() == ["ps --quiet", "inspect first second third"]


def test_a_command_of_the_scenario_comes_first(docker):
    result = docker.run("docker", f"with kill: touch {docker.folder}/{{name}} && docker kill {{name}}\n"
                                  "load 1s\nkill broker 2\nload 1s\nheal\n")
    assert result.code == OK, result
    assert (docker.folder / "broker-2").exists()


def test_a_pod_that_returns_immediately_counts_as_killed(running, tmp_path):
    kubernetes = Platform(running, tmp_path, "kubectl", KUBECTL, {"items": [
        item for i in BROKERS for item in (
            {"kind": "Pod", "metadata": {"name": f"streams-{i}", "labels": {"number": str(i)},
                                         "ownerReferences": [{"kind": "StatefulSet"}]},
             "status": {"podIP": f"192.0.2.{i}", "hostIP": "127.0.0.1"}},
            {"kind": "Service", "spec": {"selector": {"number": str(i)},
                                         "ports": [{"nodePort": running.port + i}]}})]})
    result = kubernetes.run("kubernetes:eu", "load 1s\nkill the leader\nload 5s\nheal\n")
    assert result.code == OK, result
    killed, = kubernetes.targets()
    assert kubernetes.calls() == [
        "--namespace=eu get pods,services --output=json",
        f"--namespace=eu delete pod streams-{killed} --now",
        f"--namespace=eu get pod streams-{killed} --output jsonpath={{.status.phase}}"]


def test_a_broker_that_its_supervisor_restarts_counts_as_killed(running, docker):
    at = f"{BINARY} local {{}} {{{{broker}}}} --dir {running.folder}"
    result = docker.run("docker", f"with kill: {at.format('kill')} && {at.format('start')}\nwith start: true\n"
                                  "load 1s\nkill the leader\nload 1s\nwait until in sync\nheal\n")
    assert result.code == OK, result
    assert "was started again by somebody else" in result.err
    steps = docker.report()["steps"]
    (killed,), (heal,) = ([step for step in steps if step["kind"] == kind] for kind in ("fault", "heal"))
    assert killed["healed"] < heal["from"], "recovery counts from when it was back"


def test_the_leader_of_another_topic_is_killed_and_its_start_counts_as_recovery(running, docker):
    assert moldau("topic", "create", "orders", "--partitions", 3, "-b", running.address()).code == OK
    described = moldau("topic", "describe", "orders", "-b", running.address(), "-o", "json")
    leader = described.json[0]["partitions"][2]["leader"]
    result = docker.run("docker", f"with start: sleep 1; {BINARY} local start {{broker}} --dir {running.folder}\n"
                                  "partitions 1\nload 1s\nkill the leader of orders-2\nheal\nwait until in sync\n")
    assert result.code == OK, result
    assert docker.targets() == [leader]
    (fault,) = docker.report()["faults"]
    assert fault["recovered_seconds"] >= fault["start_seconds"] >= 1


@pytest.mark.parametrize("partition, reason", [
    ("nothing-0", "there is no topic 'nothing'"), ("lab-6", "lab-0 to lab-5"),
    ("orders", "write TOPIC-NUMBER")])
def test_an_unknown_partition_is_refused_before_any_fault(docker, partition, reason):
    result = docker.run("docker", f"kill broker 0\nheal\nkill the leader of {partition}\n")
    assert result.code == USAGE and reason in result.err, result
    assert not [call for call in docker.calls() if call.startswith("kill")]


def test_an_outage_that_was_never_observed_is_reported(running, docker):
    # The broker only loses its leaderships; it responds throughout.
    at = f"{BINARY} broker {{}} {{{{broker}}}} -b {running.address()}"
    result = docker.run("docker", f"with kill: {at.format('drain')} --wait && {at.format('undrain')}\n"
                                  "with start: true\nload 1s\nkill the leader\nload 1s\nheal\n")
    assert result.code == OK, result
    assert "was back before anybody could look" in result.err


class ManualRun:
    """The lab in a terminal, where the test acts as the operator who performs the manual steps."""

    def __init__(self, cluster, folder, scenario):
        (folder / "test.lab").write_text(scenario, encoding="ascii")
        self.stderr_path = folder / "told"
        self.keys, terminal = os.openpty()
        with self.stderr_path.open("wb") as err:
            self.process = subprocess.Popen(
                [BINARY, "lab", "run", "--against", cluster.address(), "--scenario", "test.lab", "--rate", "300"],
                cwd=folder, env={**environment(), "TMPDIR": str(folder)}, stdin=terminal, stdout=subprocess.DEVNULL,
                stderr=err, restore_signals=False)  # so that a file size limit acts like a full disk
        os.close(terminal)

    def wait_for(self, *words):
        wait_until(lambda: all(word in self.stderr_path.read_text(encoding="utf-8") for word in words), words)

    def press(self, key):
        os.write(self.keys, key)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.keys)
        print(self.stderr_path.read_text(encoding="utf-8"))


def test_an_operator_confirms_a_cut_link(running, tmp_path):
    at = [f"broker {i} (127.0.0.1:{running.port + i})" for i in BROKERS]
    with ManualRun(running, tmp_path, "load 1s\ncut broker 1 from all\nload 1s\nheal\nload 1s\n") as lab:
        try:
            lab.wait_for(f"please cut {at[1]} from {at[0]}, {at[2]}\n",
                         "Press d when it is done, or g to give up; the lab waits for 60 min.")
            running.local("cut", 0, 1)
            running.local("cut", 1, 2)
            lab.press(b"d")
            lab.wait_for("cut the network of broker 1", "please reconnect broker 1")
        finally:
            running.local("heal")
        # The lab detects on its own that the replicas are back in sync.
        assert lab.process.wait(timeout=TIMEOUT_SECONDS) == OK
    running("wait", "isr")


def test_an_operator_gives_up(running, tmp_path):
    with ManualRun(running, tmp_path, "load 1s\nkill broker 1\nload 1s\nheal\n") as lab:
        lab.wait_for("please kill broker 1", "Press g to give up")
        lab.press(b"g")
        assert lab.process.wait(timeout=TIMEOUT_SECONDS) == USAGE
        lab.wait_for("the run says nothing: you gave up: kill broker 1")
    assert "started broker" not in lab.stderr_path.read_text(encoding="utf-8")


def test_a_full_disk_of_the_lab_ends_the_run_at_once(running, tmp_path):
    (tmp_path / "test.lab").write_text("load 10m\nkill broker 2\n", encoding="ascii")
    # Python ignores SIGXFSZ, and with restore_signals=False so does the child.
    with subprocess.Popen(
            ["prlimit", "--fsize=100000", BINARY, "lab", "run", "--against", running.address(), "--scenario",
             "test.lab", "--rate", "5000"], cwd=tmp_path, env={**environment(), "TMPDIR": str(tmp_path)},
            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, restore_signals=False) as lab:
        stderr = lab.communicate(timeout=TIMEOUT_SECONDS)[1].decode()
    assert lab.returncode == USAGE, stderr
    assert "can't write the history" in stderr and "with it the verdict and the report" in stderr
    assert "please" not in stderr
    assert not list(tmp_path.glob("moldau-lab-*"))


def test_a_full_disk_of_the_lab_is_noticed_during_a_manual_step(running, tmp_path):
    with ManualRun(running, tmp_path, "load 1s\nkill broker 2\nheal\n") as lab:
        lab.wait_for("please kill broker 2")
        max_bytes = 50_000  # only the history grows that large
        resource.prlimit(lab.process.pid, resource.RLIMIT_FSIZE, (max_bytes, max_bytes))
        assert lab.process.wait(timeout=TIMEOUT_SECONDS) == USAGE
        lab.wait_for("the run says nothing: can't write the history: ", "set TMPDIR, or --keep")
    assert not list(tmp_path.glob("moldau-lab-*"))


def test_an_interrupted_lab_does_not_wait_for_manual_steps(running, tmp_path):
    (tmp_path / "test.lab").write_text("load 1s\nkill broker 2\nload 10m\nheal\n", encoding="ascii")
    stderr_path = tmp_path / "told"
    with stderr_path.open("wb") as err, subprocess.Popen(
            [BINARY, "lab", "run", "--against", running.address(), "--scenario", "test.lab", "--rate", "300"],
            cwd=tmp_path, env=environment(), stdout=subprocess.DEVNULL, stderr=err) as lab:
        try:
            wait_until(lambda: "please kill broker 2" in stderr_path.read_text(encoding="utf-8"), "the lab asks")
            running.local("kill", 2)
            wait_until(lambda: "killed broker 2" in stderr_path.read_text(encoding="utf-8"), "the lab sees it")
            lab.send_signal(signal.SIGINT)
            assert lab.wait(timeout=TIMEOUT_SECONDS) == USAGE
            assert "still to be done: start broker 2" in stderr_path.read_text(encoding="utf-8")
        finally:
            lab.kill()
            running.local("start", 2)
            running("wait", "isr")
    assert "moldau-lab" not in running("topic", "list").out


def test_a_cluster_that_can_spare_no_broker_is_left_alone(running, docker):
    running("topic", "create", "theirs", "-p", 3, "-r", 3)
    running.local("kill", 2)
    try:
        wait_until(lambda: running.run("cluster", "status", "-o", "json").json["under_replicated"],
                   "a replica is not in sync")
        result = docker.run("docker", "load 1s\nkill the leader\nload 1s\nheal\n")
        assert result.code == USAGE
        assert not [call for call in docker.calls() if call.startswith("kill")]
    finally:
        running.local("start", 2)
        running("wait", "isr")


def test_a_refused_topic_is_not_reported_as_left_behind(running, tmp_path):
    scenario = tmp_path / "test.lab"
    scenario.write_text("brokers 5\nreplicas 5\noption num.partitions=7\nload 1s\n", encoding="ascii")
    result = moldau("lab", "run", "--against", running.address(), "--scenario", scenario, "--report", tmp_path)
    assert result.code == USAGE
    assert "can't create the topic" in result.err and "stays there" not in result.err
    assert "`option` say nothing to brokers that run already" in result.err


def test_a_broker_that_clients_can_not_reach_is_named(cluster, tmp_path):
    nowhere = f"localhost:{free_port(2) + 1}"
    cluster.start("--set", f"advertised.listeners=PLAINTEXT://{nowhere}")
    result = moldau("lab", "run", "--against", cluster.address(), "--report", tmp_path / "report")
    assert result.code == USAGE
    assert f"broker 0 tells clients to connect to {nowhere}, and does not answer there" in result.err


def test_a_command_with_an_unknown_broker_name_is_refused(running, tmp_path):
    running("topic", "create", "alone", "-r", 1)
    scenario = tmp_path / "test.lab"
    scenario.write_text("with kill: touch /nowhere/{name}\nload 1s\nkill the leader\nheal\n", encoding="ascii")
    result = moldau("lab", "run", "--against", running.address(), "--scenario", scenario, "--report", tmp_path)
    assert result.code == USAGE and "without --on nobody knows" in result.err
    assert "out of service while their broker is: alone\n" in result.err
