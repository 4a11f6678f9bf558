"""Brokers that are taken out of service by command, while clients go on."""

import json
import os
import signal
import subprocess
import threading

import pytest

from tests.harness.command import ERROR, OK, TIMEOUT, UNMET, USAGE, environment, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.ports import controller_port
from tests.harness.waiting import wait_until
from tests.support.calls import in_sync
from tests.support.cluster_state import ALL
from tests.support.wire import Connection
from tests.support.workload import Workload

TOPIC = "triples"


@pytest.fixture
def replicated(three):
    three.start()
    three("topic", "create", TOPIC, "-p", 6, "-r", 3)
    return three


def partitions(cluster, topic=TOPIC, to=0):
    return cluster("topic", "describe", topic, "-o", "json", to=to).json[0]["partitions"]


def led(cluster, to=0):
    return {p["leader"] for p in partitions(cluster, to=to)}


def at_first_replicas(cluster):
    return all(p["leader"] == p["replicas"][0] for p in partitions(cluster))


class Watch:
    """The fewest replicas that were in sync of any partition, as any broker told."""

    def __init__(self, cluster):
        self.ports = [cluster.port + b for b in ALL]
        self.fewest, self.looks, self.over = len(ALL), 0, threading.Event()
        self.thread = threading.Thread(target=self._run)
        self.thread.start()

    def _run(self):
        while not self.over.wait(0.02):
            for port in self.ports:
                try:
                    with Connection(port) as connection:
                        self.fewest = min(self.fewest, *map(len, in_sync(connection, TOPIC)))
                        self.looks += 1
                except OSError:
                    pass  # the one that is stopped

    def end(self):
        self.over.set()
        self.thread.join()
        assert self.looks > 10
        return self.fewest


def test_all_are_restarted_under_load_and_no_client_notices(replicated, tmp_path):
    load = Workload(tmp_path, ",".join(map(replicated.address, ALL)), [TOPIC])
    watch = Watch(replicated)
    try:
        wait_until(lambda: load.counts()["acknowledged"], "something is acknowledged")
        for broker in ALL:
            other = (broker + 1) % len(ALL)
            drained = replicated("broker", "drain", broker, "--wait", "--timeout", "100s", "-o",
                                 "json", to=other).json
            assert drained["can_restart"] and drained["leaders"] == 0
            replicated.local("restart", broker)
        replicated("wait", "isr")
        assert load.end(), load.log.read_text(encoding="utf-8")
    finally:
        fewest = watch.end()
        load.close()
    counts = load.counts()
    assert counts["refused"] == counts["fatal"] == 0 and counts["acknowledged"] > 100
    assert fewest == 2, "one at a time, and never one more"
    verdict = moldau("lab", "check", load.history, "-o", "json").json
    assert verdict["good"], verdict


def test_a_drained_broker_leads_nothing_until_it_may_again(replicated):
    assert at_first_replicas(replicated) and 0 in led(replicated)
    assert "leads nothing" in replicated("broker", "drain", 0).out
    assert led(replicated) == {1, 2}
    assert all(sorted(p["isr"]) == ALL for p in partitions(replicated)), "it follows"
    assert "preferred replica already" in replicated("partition", "elect", TOPIC).out
    assert led(replicated) == {1, 2}
    replicated("topic", "create", "later", "-p", 3, "-r", 3)
    assert all(p["leader"] != 0 for p in partitions(replicated, "later"))
    # Who else is gone is another matter: it leads where nobody else can.
    replicated("topic", "create", "single", "-p", 1, "-r", 1)
    single, = partitions(replicated, "single")
    assert single["leader"] != 0
    replicated("broker", "drain", single["leader"])
    assert partitions(replicated, "single")[0]["leader"] == single["leader"]
    replicated("broker", "undrain", single["leader"])
    assert "may lead again" in replicated("broker", "undrain", 0).out
    assert at_first_replicas(replicated), "at once"


def test_the_next_start_ends_a_drain(replicated):
    replicated("broker", "drain", 1, to=1)
    assert replicated("broker", "describe", 1, "-o", "json").json["config"]["broker.drained"] == {
        "value": "true", "from": "broker, dynamic"}
    replicated.local("restart", 1)
    assert "broker.drained" not in replicated("broker", "describe", 1, "-o", "json").json["config"]
    replicated("wait", "isr")
    replicated("partition", "elect", TOPIC)
    assert at_first_replicas(replicated)


def test_whether_one_can_be_stopped(replicated):
    assert replicated("broker", "can-restart", 0).out == "YES\n"
    assert "no broker 7" in replicated("broker", "can-restart", 7, code=ERROR).err
    replicated.local("kill", 2)
    wait_until(lambda: replicated.run("broker", "can-restart", 0).code == UNMET, "two are left")
    refused = replicated("broker", "can-restart", 0, code=UNMET)
    assert f"NO: {TOPIC}-0 ISR {{" in refused.out and refused.out.count(" min 2\n") == 6
    told = replicated("broker", "can-restart", 0, "-o", "json", code=UNMET).json
    assert not told["can_restart"] and len(told["blocked_by"]) == 6
    assert told["blocked_by"][0]["min_isr"] == 2 and sorted(told["blocked_by"][0]["isr"]) == [0, 1]

    late = replicated("broker", "drain", 0, "--wait", "--timeout", "2000ms", code=TIMEOUT)
    assert f"{TOPIC}-0 ISR" in late.err and "broker undrain 0" in late.err
    late = replicated("wait", "isr", "--timeout", "1.5s", code=TIMEOUT)
    assert "6 partitions of 6 have replicas that are not in sync" in late.err
    late = replicated("wait", "ready", "--timeout", 1.5, code=TIMEOUT)
    assert "2 of 3 brokers are in service" in late.err

    replicated.local("start", 2)
    replicated("wait", "ready", "--brokers", 3)
    replicated("broker", "drain", 0, "--wait")
    assert replicated("broker", "can-restart", 0, "-o", "json").json["can_restart"]
    # With two replicas that are both needed no waiting helps, and nobody waits.
    replicated("broker", "undrain", 0)
    replicated("topic", "create", "pairs", "-p", 3, "-r", 2)
    refused = replicated("broker", "drain", 0, "--wait", "--timeout", "10m", code=UNMET)
    assert "waiting does not help" in refused.err


def test_a_node_finds_itself(replicated):
    config = replicated.folder / "broker-1/server.properties"
    port = replicated.port + 1
    env = {"MOLDAU_LISTENERS":
           f"PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port(port)}"}

    def own(verb, *arguments, code=OK):
        answer = moldau("broker", verb, *arguments, env=env)
        assert answer.code == code, answer
        return answer
    assert "broker 1 is drained" in own("drain", "--self", "--config", config, "--wait").out
    assert 1 not in led(replicated, to=1)
    own("can-restart", "--self", "--config", config)
    own("undrain", "--self", "--config", config)
    assert 1 in led(replicated, to=1)
    controller = own("drain", "--self", "--set", "process.roles=controller", "--set", "node.id=7",
                     "--set", f"listeners=CONTROLLER://127.0.0.1:{port}",
                     "--set", f"controller.quorum.voters=7@127.0.0.1:{port}")
    assert "node 7 is no broker" in controller.out
    for wrong in ([], [1, "--self"], [1, "--config", config]):
        own("drain", *wrong, code=USAGE)


def test_a_fourth_broker_comes_and_goes(tmp_path):
    four = Cluster(tmp_path / "four", brokers=4)
    try:
        four.start()
        four("topic", "create", TOPIC, "-p", 8, "-r", 3)
        values = [str(i) for i in range(300)]
        four.produce(TOPIC, values)
        before = {p["partition"]: p["replicas"] for p in partitions(four)}
        here = {p for p, replicas in before.items() if 3 in replicas}
        plan = json.loads(four("broker", "decommission", 3, "--dry-run").out)
        assert {p["partition"] for p in plan["partitions"] if p["topic"] == TOPIC} == here
        assert all(3 not in p["replicas"] for p in plan["partitions"])
        assert 3 in led(four)

        process = subprocess.Popen(
            [BINARY, "broker", "decommission", "3", "--unregister", "-b", four.address()],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=environment(), text=True)
        for line in process.stderr:
            if "stop it now" in line:
                break
        held = four("broker", "describe", 3, "-o", "json").json
        assert held["replicas"] == held["leaders"] == 0
        os.kill(four.broker(3)["pid"], signal.SIGTERM)
        out, err = process.communicate(timeout=120)
        assert process.returncode == OK, err
        assert "holds nothing any more, and is unregistered" in out and "controller remove 3" in out
        assert [b["broker"] for b in four("broker", "list", "-o", "json").json] == ALL
        assert sorted(four.consume(TOPIC)) == sorted(values)

        refused = four("broker", "decommission", 0, code=ERROR)
        assert "no broker is left that could take partition" in refused.err
        assert "broker.drained" not in four("broker", "describe", 0, "-o", "json").json["config"]
        assert "0 partitions" in four("broker", "decommission", 0, "--cancel").out
    finally:
        four.close()
