"""`moldau lab run`: the built-in scenarios, shortened, and faults that it must detect."""

import contextlib
import json
import os
import re
import signal
import subprocess
import threading
import time

import pytest

from tests.harness.command import ERROR, OK, USAGE, environment, moldau
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.builtin_scenarios import LOCAL, short
from tests.support.workload import Workload

BROKEN, MISSED = 1, 3
# In these, brokers serve metadata requests during elections, which can stall Debian's librdkafka: see
# docs/compatibility.md.
STALL_LIBRDKAFKA = {"scale-up", "scale-down", "slow-dns", "zone-outage"}


@pytest.fixture
def lab(tmp_path):
    """A function that runs a scenario and returns the command's result and the report. No process may survive."""
    temporary = tmp_path / "tmp"
    temporary.mkdir()

    def run(text, *options, **env):
        scenario = tmp_path / "scenario.lab"
        scenario.write_text(text, encoding="utf-8")
        result = moldau("lab", "run", "--scenario", scenario, "--report", tmp_path / "report", *options,
                        env={"TMPDIR": str(temporary), **env})
        print(result.out, result.err)
        path = tmp_path / "report/report.json"
        return result, json.loads(path.read_text(encoding="utf-8")) if path.exists() else None
    yield run
    assert not processes_in(temporary)


def processes_in(pattern):
    """The processes whose command line matches the pattern, usually a folder."""
    found = subprocess.run(["pgrep", "-f", "--", str(pattern)], capture_output=True, text=True, check=False)
    return found.stdout.split()


def serving_in(folder):
    """The pids of the brokers in the folder, or None until all three run. Each shares a group with its watchdog."""
    found = {os.getpgid(int(pid)) for pid in processes_in(f"serve --config {folder}/.*server.properties")}
    return sorted(found) if len(found) == 3 else None


def leaders_of(cluster, topic):
    described, = cluster("topic", "describe", topic, "-o", "json").json
    return [partition["leader"] for partition in described["partitions"]]


@pytest.mark.parametrize("path", LOCAL, ids=lambda path: path.stem)
def test_nothing_is_lost(lab, tmp_path, path):
    client = "native" if path.stem in STALL_LIBRDKAFKA else "librdkafka"
    result, report = lab(short(path), "--rate", 300, "--client", client)
    assert result.code == OK, result
    assert report["verdict"] == "kept"
    assert (tmp_path / "report/report.html").stat().st_size > 1000
    assert not list((tmp_path / "tmp").iterdir())
    if path.stem == "all-disks-lost":
        assert report["restored"] and report["not_copied"] > 0
        assert "which were newer than the backup" in result.out


def test_a_run_that_tiers_nothing_fails(lab):
    """So few records fill no segment."""
    result, report = lab("bucket\nload 1s\nwait until tiered, at most 1s\n", "--rate", 20)
    assert result.code == MISSED, result
    assert "not all records have moved to the bucket" in report["why"]


def test_each_round_of_a_repeated_fault_is_reported(lab):
    result, report = lab("load 1s\ncut another voter for 200ms every 400ms, 3 times\n", "--rate", 100)
    assert result.code == OK, result
    step, = (one for one in report["steps"] if one["kind"] == "fault")
    assert [one["broker"] for one in report["broker_faults"]] == step["brokers"] * 3
    assert all(one["from"] < one["until"] for one in report["broker_faults"])
    assert report["avoidable_outage"]["seconds"] >= 0
    assert "outage  avoidable: " in result.out


def test_leaders_are_balanced_after_a_failover(lab):
    result, _ = lab("option balancer.settle.ms=1000\nload 1s\nkill the leader\nwait until it shows\nheal\n"
                    "wait until balanced, at most 2m\nload 1s\nexpect leader spread <= 1\n", "--rate", 100)
    assert result.code == OK, result


def test_a_burst_goes_to_a_topic_that_the_balancer_leaves_alone(lab, tmp_path):
    """The lab deletes the topic, so only the metadata log still has its config."""
    result, _ = lab("send a bulk of 8 MB\n", "--rate", 100, "--keep", tmp_path / "kept")
    assert result.code == OK, result
    logs = b"".join(path.read_bytes() for path in tmp_path.glob("kept/cluster/broker-*/data/store/*.log"))
    assert re.search(rb"balancer\.mode.{1,4}off", logs, re.DOTALL)


def test_a_new_controller_is_reached_although_no_lookup_ends(lab):
    """After the restarts, a broker has no channel yet to the controllers that are not active."""
    result, _ = lab("restart all\nwait until in sync\nslow the dns of all to 1h\nkill the controller\n"
                    "wait until it shows\nload 4s\nwait until flowing\nheal\nwait until in sync\n", "--rate", 100)
    assert result.code == OK, result


def test_a_silent_broker_is_replaced_and_returns(lab):
    result, report = lab("imitations\nload 1s\nsilence the leader\nwait until it shows\nwait until led\nstart it\n"
                         "wait until led\nheal\nwait until in sync\nexpect lost = 0\n", "--rate", 300)
    assert result.code == OK, result
    assert any("every partition had a leader" in step["detail"] for step in report["steps"])


def test_an_operators_mistakes_are_harmless_or_refused(lab):
    result, report = lab("load 1s\nmisconfigure broker 1 with log.retention.ms=1\nwait until in sync\n"
                         "undrain broker 0\ndecommission broker 0\nunregister broker 2\n"
                         "wait until in sync\nheal\nexpect lost = 0\n", "--rate", 300)
    assert result.code == OK, result
    details = {step["text"]: step["detail"] for step in report["steps"]}
    assert "may lead again" in details["undrain broker 0"]
    assert "error: " in details["decommission broker 0"]
    assert "unregistered broker 2" in details["unregister broker 2"]


def test_nothing_is_lost_with_moldaus_own_client(lab):
    result, report = lab("secure\ntransactions\nload 1s\nkill the leader\nload 1s\nheal\n"
                         "wait until in sync, at most 60s\nload 1s\nexpect lost = 0\n",
                         "--client", "native", "--rate", 300)
    assert result.code == OK, result
    assert report["verdict"] == "kept"
    assert "--client native" in report["command"]
    clients = {client["kind"]: client for client in report["clients"]}
    assert clients["producer"]["library"] == clients["consumer"]["library"] == "Moldau's C++ client"
    assert clients["watcher"]["library"] == "librdkafka"
    assert clients["producer"]["longest_wait_seconds"] > 0
    assert "client  producer (Moldau's C++ client) waited up to" in result.out


def test_nothing_is_lost_with_the_python_client(lab):
    result, report = lab("secure\nload 2s\nkill the leader\nload 1s\nheal\nwait until in sync\nwait until flowing\n"
                         "expect acknowledged > 0\n", "--client", "python", "--rate", 200,
                         PYTHONPATH=str(ROOT / "python"))
    assert result.code == OK, result
    assert "--client python" in report["command"]


def test_the_python_client_needs_its_package(lab):
    result, report = lab("brokers 1\nreplicas 1\nmin isr 1\nload 1s\n", "--client", "python",
                         PYTHONPATH="")
    assert result.code != OK and report is None
    assert "No module named" in result.err and "Install Moldau's Python client" in result.err


def test_moldaus_own_client_rejects_acks_1(lab):
    result, report = lab("acks 1\nload 1s\n", "--client", "native")
    assert result.code == USAGE and report is None
    assert "acks 1" in result.err


def test_acks_1_loses_records_in_a_power_loss(lab):
    result, report = lab("acks 1\nload 2s\nlose power of all\nheal\nload 1s\n")
    assert result.code == BROKEN, result
    assert "lost" in {entry["anomaly"] for entry in report["anomalies"]}
    assert [entry["setting"] for entry in report["risky_settings"]] == ["acks=1"]
    assert "lost, which acks=1 allows" in result.out and "Use acks=all" in result.out
    assert report["setup"]["topic_configs"]["write.caching"] == "false"


def test_a_broker_that_crashes_by_itself_is_found(lab, tmp_path):
    def crash():
        wait_until(lambda: list((tmp_path / "tmp").glob("*/clients.history")), "the load begins")
        brokers = wait_until(lambda: serving_in(tmp_path / "tmp"), "brokers run")
        time.sleep(1)
        os.kill(brokers[0], signal.SIGSEGV)
    saboteur = threading.Thread(target=crash)
    saboteur.start()
    result, report = lab("load 10s\nkill the controller\nheal\n")
    saboteur.join()
    assert result.code == BROKEN, result
    found, = report["anomalies"]
    assert "ended by itself, by signal 11" in found["detail"]


def test_a_scenario_that_is_repeated_begins_with_all_brokers(lab):
    result, report = lab("load 1s\nkill the leader\nload 1s\n", "--minutes", 0.1)
    assert result.code == OK, result
    kinds = [step["kind"] for step in report["steps"] if step["kind"] != "load"]
    assert kinds and kinds == ["fault", "heal"] * (len(kinds) // 2)


def test_an_expectation_is_missed(lab):
    result, report = lab("load 1s\nexpect acknowledged > 1000000\n")
    assert result.code == MISSED, result
    assert report["verdict"] == "missed"


def test_the_verdict_counts_though_the_report_can_not_be_written(lab, tmp_path):
    def replace_report_folder():
        wait_until(lambda: list((tmp_path / "tmp").glob("*/clients.history")), "the load begins")
        (tmp_path / "report").rmdir()
        (tmp_path / "report").touch()
    saboteur = threading.Thread(target=replace_report_folder)
    saboteur.start()
    result, report = lab("load 5s\nexpect acknowledged > 1000000\n")
    saboteur.join()
    assert result.code == MISSED and report is None
    assert "was missed" in result.out


def test_a_history_that_can_not_be_read_is_no_broken_promise(lab, tmp_path):
    def damage():
        history, = wait_until(lambda: [path for path in (tmp_path / "tmp").glob("*/clients.history")
                                       if path.stat().st_size], "events are written")
        with history.open("ab") as file:
            file.write(b"\0\1?")
    saboteur = threading.Thread(target=damage)
    saboteur.start()
    result, report = lab("load 5s\n", "--rate", 5000)
    saboteur.join()
    assert result.code == USAGE and report is None
    assert "what should be an event is none" in result.err


def test_a_full_disk_of_the_lab_is_no_broken_promise_of_a_broker(lab, tmp_path):
    kept = tmp_path / "kept"
    kept.mkdir()
    (kept / "replicas-0").symlink_to("/dev/full")  # the hashes of broker 0's logs are written there
    result, report = lab("load 1s\n", "--keep", kept)
    assert result.code == USAGE and report is None
    assert "the run says nothing: can't write the history: No space left on device" in result.err


def test_a_scenario_with_a_mistake_is_refused(lab):
    result, report = lab("load 1s\nkil the leader\n")
    assert result.code == USAGE and report is None
    assert "line 2" in result.err and "kill" in result.err


def test_a_load_ends_though_its_cluster_is_gone(cluster, tmp_path):
    cluster.start()
    cluster("topic", "create", "many", "--partitions", 30)
    with subprocess.Popen([BINARY, "lab", "load", "-b", cluster.address(), "--topics", "many", "--members", "0",
                           "--history", tmp_path / "seen", "--seconds", "600", "--patience-seconds", "1"],
                          env=environment(), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as load:
        load.stdout.readline()
        cluster.local("kill", 0)
        load.terminate()
        assert load.wait(timeout=TIMEOUT_SECONDS) == ERROR


def test_a_load_reads_a_partition_that_had_no_leader_when_it_ended(three, tmp_path):
    three.start()
    three("topic", "create", "single", "--partitions", 3, "-r", 1)
    with contextlib.closing(Workload(tmp_path, three.address(), ["single"], "--producers", 0, "--members", 0)) as load:
        wait_until(lambda: "phase" in load.counts(), "the load runs")
        three.local("kill", 2)
        wait_until(lambda: -1 in leaders_of(three, "single"), "a partition has no leader")
        load.process.terminate()
        wait_until(lambda: "waiting for the end offset" in load.log.read_text(encoding="utf-8"), "the load waits")
        three.local("start", 2, "--detach")
        assert load.process.wait(timeout=TIMEOUT_SECONDS) == OK, load.log.read_text(encoding="utf-8")


def test_a_signal_ends_the_run_cleanly_with_a_partial_report(tmp_path):
    """The signal also stops the transformers, which otherwise continue until they have read everything."""
    temporary = tmp_path / "tmp"
    temporary.mkdir()
    scenario = tmp_path / "test.lab"
    scenario.write_text("transactions\nload 10m\n", encoding="ascii")
    with subprocess.Popen([BINARY, "lab", "run", "--scenario", scenario, "--report", tmp_path / "report"],
                          env={**environment(), "TMPDIR": str(temporary)}) as running:
        min_bytes = 20_000  # more than the partition names alone
        wait_until(lambda: [path for path in temporary.glob("*/clients.history") if path.stat().st_size > min_bytes],
                   "values are sent")
        running.terminate()
        assert running.wait(timeout=60) == USAGE
    assert not processes_in(temporary)
    assert not list(temporary.iterdir())
    report = json.loads((tmp_path / "report/report.json").read_text(encoding="utf-8"))
    assert (report["verdict"], report["why"]) == ("invalid", "it was interrupted")
    assert sum(partition["sent"] for partition in report["partitions"]) > 0


def test_a_broker_that_is_down_starts_with_its_new_clock(lab):
    result, _ = lab("kill broker 1\nset ahead the clock of broker 1 by 240h\nstart broker 1\nheal\n", "--rate", 100)
    assert result.code == OK, result
