"""Pods go, one after the other or without a word, and clients must not notice."""

import pytest

from tests.harness.waiting import wait_until
from tests.kubernetes.clients import clients, lab, watcher
from tests.kubernetes.deployed import (
    BASE,
    PODS,
    all_vote,
    deploy,
    kubectl,
    moldau,
    pod,
    removed_in_the_end,
    roll_out,
    wait_until_ready,
)
from tests.support.builtin_scenarios import READY, REFUSED


@pytest.fixture(scope="module", autouse=True)
def brokers():
    with removed_in_the_end():
        kubectl("apply", "-f", BASE / "namespace.yaml")
        deploy(BASE)
        yield


def ids():
    return {pod(name)["metadata"]["uid"] for name in PODS}


def wait_until_in_sync():
    moldau("wait", "isr", "--timeout", "100s")


def test_a_restart_of_all_keeps_each_partition_at_min_isr(tmp_path):
    before = ids()
    with clients(tmp_path), watcher() as seen:
        kubectl("rollout", "restart", "statefulset/moldau")
        roll_out()
    assert not before & ids()
    seen.check()


def test_machines_are_drained_one_at_a_time(tmp_path):
    first, second = (pod(name)["spec"]["nodeName"] for name in PODS[:2])
    with clients(tmp_path), watcher() as seen:
        kubectl("drain", first, "--ignore-daemonsets", "--delete-emptydir-data")
        said = kubectl("drain", second, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=3s", code=1)
        assert "would violate the pod's disruption budget" in said
        kubectl("uncordon", first, second)
        roll_out()
    seen.check()


def test_a_pod_deleted_by_force_comes_back_at_once(tmp_path):
    with clients(tmp_path):
        kubectl("delete", "pod", "moldau-0", "--force")
        wait_until_ready("moldau-0")
    status, = pod("moldau-0")["status"]["containerStatuses"]
    assert status["restartCount"] == 0, kubectl("logs", "moldau-0", "--previous")


@pytest.mark.parametrize("scenario", [path.stem for path in READY])
def test_the_lab_breaks_pods(scenario, tmp_path):
    """As the ready scenarios have it, or says before it begins why that can't be."""
    wait_until_in_sync()
    no_cut = "cut is not possible here, because"
    refusal = {**REFUSED, "network-cut": no_cut, "leader-cut-from-followers": no_cut,
               "overloaded": "pause is not possible here, because"}.get(scenario)
    assert (refusal or "Nothing was lost") in lab(scenario, tmp_path, code=2 if refusal else 0)


def claims():
    return set(kubectl("get", "persistentvolumeclaims", "--output=jsonpath={.items[*].metadata.uid}").split())


def test_the_lab_takes_a_disk_from_a_pod(tmp_path):
    wait_until_in_sync()
    scenario = tmp_path / "disk.lab"
    scenario.write_text("load 2s\nlose the disk of the leader\nload 5s\nheal\nwait until in sync\nload 1s\n",
                        encoding="ascii")
    before = claims()
    assert "Nothing was lost" in lab(scenario, tmp_path)
    assert len(before - claims()) == 1


def test_a_pod_comes_back_without_its_disk(tmp_path):
    with clients(tmp_path):
        kubectl("delete", "pvc", "data-moldau-1", "--wait=false")
        kubectl("delete", "pod", "moldau-1")
        wait_until_ready("moldau-1")
        wait_until_in_sync()
    wait_until(all_vote, "all vote again")


def test_a_fourth_broker_comes_and_goes(tmp_path):
    with clients(tmp_path):
        kubectl("scale", "statefulset/moldau", "--replicas=4")
        roll_out()
        moldau("partition", "move", f"{tmp_path.name}:0", "--to", "3,0,1", "--wait")
        moldau("broker", "decommission", 3, "--wait")
        kubectl("scale", "statefulset/moldau", "--replicas=3")
        kubectl("wait", "--for=delete", "pod/moldau-3", "--timeout=3m")
        moldau("broker", "unregister", 3)
        kubectl("delete", "pvc", "data-moldau-3")
    assert "3/3 brokers" in moldau("cluster", "status")
