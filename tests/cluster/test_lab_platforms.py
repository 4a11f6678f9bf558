"""`moldau lab run --on`: made-up docker and kubectl note what they are asked to do, and do it to processes."""

import json
import os
import resource
import signal
import subprocess

import pytest
from conftest import BINARY, OK, PATIENCE_SECONDS, USAGE, Cluster, environment, free_port, moldau, wait_until

BROKERS = range(3)
FIRST_LINES = """#!/bin/sh
echo "$*" >>{folder}/calls
at() {{ {moldau} local "$1" "${{2##*-}}" --dir {cluster} >&2; }}
for last; do :; done
"""
DOCKER = FIRST_LINES + """case $1 in
    ps) echo first second third ;;
    inspect) cat {folder}/answer ;;
    unpause) at resume "$last" ;;
    *) at "$1" "$last" ;;
esac
"""
# A pod that is deleted is soon there again.
KUBECTL = FIRST_LINES + """case "$2 $3" in
    "get pods,services") cat {folder}/answer ;;
    "get pod") printf Running ;;
    "delete pod") at kill "$4" && at start "$4" ;;
esac
"""


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("platforms") / "cluster", brokers=len(BROKERS))
    cluster.start()
    yield cluster
    cluster.close()


class Platform:
    """A program that runs the brokers, as far as the lab can see."""

    def __init__(self, cluster, folder, name, text, answer):
        self.cluster, self.folder = cluster, folder
        program = folder / name
        program.write_text(text.format(folder=folder, moldau=BINARY, cluster=cluster.folder), encoding="ascii")
        program.chmod(0o755)
        (folder / "answer").write_text(json.dumps(answer), encoding="ascii")

    def run(self, on, scenario):
        (self.folder / "test.lab").write_text(scenario, encoding="ascii")
        return moldau("lab", "run", "--on", on, "--against", self.cluster.address(), "--rate", 300,
                      self.folder / "test.lab", "--report", self.folder / "report",
                      env={"PATH": f"{self.folder}:{os.environ['PATH']}"})

    def calls(self):
        return (self.folder / "calls").read_text(encoding="ascii").splitlines()

    def report(self):
        return json.loads((self.folder / "report/report.json").read_text(encoding="utf-8"))

    def struck(self):
        """Whom each fault was done to, by the report."""
        return [step["brokers"][0] for step in self.report()["steps"] if step["kind"] == "fault"]


@pytest.fixture
def docker(running, tmp_path):
    return Platform(running, tmp_path, "docker", DOCKER, [
        {"Name": f"/broker-{i}", "NetworkSettings": {
            "Ports": {"9092/tcp": [{"HostIp": "127.0.0.1", "HostPort": str(running.port + i)}]}, "Networks": {}}}
        for i in BROKERS])


def test_containers_are_killed_and_paused(running, docker):
    answer = docker.run("docker", "load 1s\nkill the leader\nload 1s\nheal\nwait until in sync\n"
                                  "pause the leader\nload 1s\nheal\n")
    assert answer.code == OK, answer
    killed, paused = docker.struck()
    assert docker.calls() == ["ps --quiet", "inspect first second third",
                              f"kill --signal KILL broker-{killed}", f"start broker-{killed}",
                              f"pause broker-{paused}", f"unpause broker-{paused}"]
    assert "stays there" not in answer.err, answer
    assert "moldau-lab" not in running("topic", "list").out
    assert "moldau-lab" not in running("group", "list").out


@pytest.mark.parametrize("fault, why", [
    ("slow the disk of the leader to 500ms", "slow-disk is not possible here, because"),
    ("kill broker 7", "there is no broker 7, but 0,1,2"), ("kill zone east", "no broker is in zone east; ")])
def test_what_containers_can_not_do_is_said_before_the_run(docker, fault, why):
    answer = docker.run("docker", f"load 10m\n{fault}\nheal\n")
    assert answer.code == USAGE
    assert why in answer.err and "sends it" not in answer.err
    assert docker.calls() == ["ps --quiet", "inspect first second third"]


def test_a_command_of_the_scenario_comes_first(docker):
    answer = docker.run("docker", f"with kill: touch {docker.folder}/{{name}} && docker kill {{name}}\n"
                                  "load 1s\nkill broker 2\nload 1s\nheal\n")
    assert answer.code == OK, answer
    assert (docker.folder / "broker-2").exists()


def test_a_pod_that_is_back_at_once_was_killed_all_the_same(running, tmp_path):
    kubernetes = Platform(running, tmp_path, "kubectl", KUBECTL, {"items": [
        thing for i in BROKERS for thing in (
            {"kind": "Pod", "metadata": {"name": f"streams-{i}", "labels": {"number": str(i)},
                                         "ownerReferences": [{"kind": "StatefulSet"}]},
             "status": {"podIP": f"192.0.2.{i}", "hostIP": "127.0.0.1"}},
            {"kind": "Service", "spec": {"selector": {"number": str(i)},
                                         "ports": [{"nodePort": running.port + i}]}})]})
    answer = kubernetes.run("kubernetes:eu", "load 1s\nkill the leader\nload 5s\nheal\n")
    assert answer.code == OK, answer
    killed, = kubernetes.struck()
    assert kubernetes.calls() == [
        "--namespace=eu get pods,services --output=json",
        f"--namespace=eu delete pod streams-{killed} --now",
        f"--namespace=eu get pod streams-{killed} --output jsonpath={{.status.phase}}"]


def test_a_broker_that_its_supervisor_starts_again_was_killed_all_the_same(running, docker):
    at = f"{BINARY} local {{}} {{{{broker}}}} --dir {running.folder}"
    answer = docker.run("docker", f"with kill: {at.format('kill')} && {at.format('start')}\nwith start: true\n"
                                  "load 1s\nkill the leader\nload 1s\nwait until in sync\nheal\n")
    assert answer.code == OK, answer
    assert "was started again by somebody else" in answer.err
    steps = docker.report()["steps"]
    (killed,), (heal,) = ([step for step in steps if step["kind"] == kind] for kind in ("fault", "heal"))
    assert killed["healed"] < heal["from"], "recovery counts from when it was back"


def test_the_leader_of_another_topic_is_killed_and_its_start_counts_as_recovery(running, docker):
    assert moldau("topic", "create", "orders", "--partitions", 3, "-b", running.address()).code == OK
    described = moldau("topic", "describe", "orders", "-b", running.address(), "-o", "json")
    leader = described.json[0]["partitions"][2]["leader"]
    answer = docker.run("docker", f"with start: sleep 1; {BINARY} local start {{broker}} --dir {running.folder}\n"
                                  "partitions 1\nload 1s\nkill the leader of orders-2\nheal\nwait until in sync\n")
    assert answer.code == OK, answer
    assert docker.struck() == [leader]
    (fault,) = docker.report()["faults"]
    assert fault["recovered_seconds"] >= fault["start_seconds"] >= 1


@pytest.mark.parametrize("partition, why", [("nothing-0", "there is no topic 'nothing'"), ("lab-6", "lab-0 to lab-5"),
                                            ("orders", "write TOPIC-NUMBER")])
def test_an_unknown_partition_is_refused_before_any_fault(docker, partition, why):
    answer = docker.run("docker", f"kill broker 0\nheal\nkill the leader of {partition}\n")
    assert answer.code == USAGE and why in answer.err, answer
    assert not [call for call in docker.calls() if call.startswith("kill")]


def test_a_broker_that_nobody_saw_go_is_named(running, docker):
    # Its leaderships leave it, and it answers all the time.
    at = f"{BINARY} broker {{}} {{{{broker}}}} -b {running.address()}"
    answer = docker.run("docker", f"with kill: {at.format('drain')} --wait && {at.format('undrain')}\n"
                                  "with start: true\nload 1s\nkill the leader\nload 1s\nheal\n")
    assert answer.code == OK, answer
    assert "was back before anybody could look" in answer.err


class ByHand:
    """The lab in a terminal, with somebody who does what it asks for."""

    def __init__(self, cluster, folder, scenario):
        (folder / "test.lab").write_text(scenario, encoding="ascii")
        self.told = folder / "told"
        self.keys, terminal = os.openpty()
        with self.told.open("wb") as err:
            self.process = subprocess.Popen(
                [BINARY, "lab", "run", "--against", cluster.address(), "--scenario", "test.lab", "--rate", "300"],
                cwd=folder, env={**environment(), "TMPDIR": str(folder)}, stdin=terminal, stdout=subprocess.DEVNULL,
                stderr=err, restore_signals=False)  # so that a limit for files is like a full disk
        os.close(terminal)

    def wait_for(self, *words):
        wait_until(lambda: all(word in self.told.read_text(encoding="utf-8") for word in words), words)

    def press(self, key):
        os.write(self.keys, key)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.keys)
        print(self.told.read_text(encoding="utf-8"))


def test_people_say_when_they_have_cut_a_link(running, tmp_path):
    at = [f"broker {i} (127.0.0.1:{running.port + i})" for i in BROKERS]
    with ByHand(running, tmp_path, "load 1s\ncut broker 1 from all\nload 1s\nheal\nload 1s\n") as lab:
        try:
            lab.wait_for(f"please cut {at[1]} from {at[0]}, {at[2]}\n",
                         "Press d when it is done, or g to give up; the lab waits for 60 min.")
            running.local("cut", 0, 1)
            running.local("cut", 1, 2)
            lab.press(b"d")
            lab.wait_for("cut the network of broker 1", "please reconnect broker 1")
        finally:
            running.local("heal")
        # It sees by itself that replicas are in sync again.
        assert lab.process.wait(timeout=PATIENCE_SECONDS) == OK
    running("wait", "isr")


def test_people_give_up(running, tmp_path):
    with ByHand(running, tmp_path, "load 1s\nkill broker 1\nload 1s\nheal\n") as lab:
        lab.wait_for("please kill broker 1", "Press g to give up")
        lab.press(b"g")
        assert lab.process.wait(timeout=PATIENCE_SECONDS) == USAGE
        lab.wait_for("the run says nothing: you gave up: kill broker 1")
    assert "started broker" not in lab.told.read_text(encoding="utf-8")


def test_a_full_disk_of_the_lab_ends_the_run_at_once(running, tmp_path):
    (tmp_path / "test.lab").write_text("load 10m\nkill broker 2\n", encoding="ascii")
    # Python ignores the signal that comes with this limit, and so does what it starts like this.
    with subprocess.Popen(
            ["prlimit", "--fsize=100000", BINARY, "lab", "run", "--against", running.address(), "--scenario",
             "test.lab", "--rate", "5000"], cwd=tmp_path, env={**environment(), "TMPDIR": str(tmp_path)},
            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, restore_signals=False) as lab:
        told = lab.communicate(timeout=PATIENCE_SECONDS)[1].decode()
    assert lab.returncode == USAGE, told
    assert "can't write the history" in told and "with it the verdict and the report" in told
    assert "please" not in told
    assert not list(tmp_path.glob("moldau-lab-*"))


def test_a_full_disk_of_the_lab_is_noticed_while_people_are_asked(running, tmp_path):
    with ByHand(running, tmp_path, "load 1s\nkill broker 2\nheal\n") as lab:
        lab.wait_for("please kill broker 2")
        most = 50_000  # nothing but the history gets that large
        resource.prlimit(lab.process.pid, resource.RLIMIT_FSIZE, (most, most))
        assert lab.process.wait(timeout=PATIENCE_SECONDS) == USAGE
        lab.wait_for("the run says nothing: can't write the history: ", "set TMPDIR, or --keep")
    assert not list(tmp_path.glob("moldau-lab-*"))


def test_nobody_waits_for_people_once_the_lab_is_interrupted(running, tmp_path):
    (tmp_path / "test.lab").write_text("load 1s\nkill broker 2\nload 10m\nheal\n", encoding="ascii")
    told = tmp_path / "told"
    with told.open("wb") as err, subprocess.Popen(
            [BINARY, "lab", "run", "--against", running.address(), "--scenario", "test.lab", "--rate", "300"],
            cwd=tmp_path, env=environment(), stdout=subprocess.DEVNULL, stderr=err) as lab:
        try:
            wait_until(lambda: "please kill broker 2" in told.read_text(encoding="utf-8"), "the lab asks")
            running.local("kill", 2)
            wait_until(lambda: "killed broker 2" in told.read_text(encoding="utf-8"), "the lab sees it")
            lab.send_signal(signal.SIGINT)
            assert lab.wait(timeout=PATIENCE_SECONDS) == USAGE
            assert "still to be done: start broker 2" in told.read_text(encoding="utf-8")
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
        answer = docker.run("docker", "load 1s\nkill the leader\nload 1s\nheal\n")
        assert answer.code == USAGE
        assert not [call for call in docker.calls() if call.startswith("kill")]
    finally:
        running.local("start", 2)
        running("wait", "isr")


def test_a_topic_that_was_refused_does_not_stay_there(running, tmp_path):
    scenario = tmp_path / "test.lab"
    scenario.write_text("brokers 5\nreplicas 5\noption num.partitions=7\nload 1s\n", encoding="ascii")
    answer = moldau("lab", "run", "--against", running.address(), "--scenario", scenario, "--report", tmp_path)
    assert answer.code == USAGE
    assert "can't create the topic" in answer.err and "stays there" not in answer.err
    assert "`option` say nothing to brokers that run already" in answer.err


def test_a_broker_that_clients_can_not_reach_is_named(cluster, tmp_path):
    nowhere = f"localhost:{free_port(2) + 1}"
    cluster.start("--set", f"advertised.listeners=PLAINTEXT://{nowhere}")
    answer = moldau("lab", "run", "--against", cluster.address(), "--report", tmp_path / "report")
    assert answer.code == USAGE
    assert f"broker 0 tells clients to connect to {nowhere}, and does not answer there" in answer.err


def test_a_name_that_nobody_knows_is_no_part_of_a_command(running, tmp_path):
    running("topic", "create", "alone", "-r", 1)
    scenario = tmp_path / "test.lab"
    scenario.write_text("with kill: touch /nowhere/{name}\nload 1s\nkill the leader\nheal\n", encoding="ascii")
    answer = moldau("lab", "run", "--against", running.address(), "--scenario", scenario, "--report", tmp_path)
    assert answer.code == USAGE and "without --on nobody knows" in answer.err
    assert "out of service while their broker is: alone\n" in answer.err
