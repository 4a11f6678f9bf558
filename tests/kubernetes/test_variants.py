"""Other ways to deploy the same, as docs/runbooks/kubernetes.md has them."""

import json

import pytest

from tests.harness.paths import BINARY
from tests.kubernetes.clients import lab
from tests.kubernetes.deployed import DEPLOY, PODS, deploy, kubectl, moldau, output, overlay, pod, remove, roll_out


@pytest.fixture(autouse=True)
def nothing_is_left():
    yield
    remove()


def test_clients_outside_come_by_way_of_the_machines(tmp_path):
    deploy(overlay(tmp_path, resources=["base"], components=["components/external-nodeport"]))
    bootstrap = f"{pod('moldau-0')['status']['hostIP']}:31090"
    told = json.loads(output(BINARY, "broker", "list", "-o", "json", "-b", bootstrap))
    assert [one["address"] for one in told] == [
        f"{pod(name)['status']['hostIP']}:{31090 + ordinal}" for ordinal, name in enumerate(PODS)]
    output(BINARY, "lab", "steady", "orders", "--seconds", 3, "-b", bootstrap)
    scenario = tmp_path / "outside.lab"
    scenario.write_text("load 2s\nkill the leader\nload 5s\nheal\nwait until in sync\nload 1s\n", encoding="ascii")
    assert "Nothing was lost" in lab(scenario, tmp_path, against=",".join(one["address"] for one in told))


def test_the_chart_installs():
    output("helm", "install", "moldau", DEPLOY / "helm/moldau", "-n", "moldau", "--create-namespace",
           "--set", r"config.log\.retention\.hours=24")
    roll_out()
    assert "3/3 brokers" in moldau("cluster", "status")
    # Its pods may do as little as those of the manifests.
    restricted = "pod-security.kubernetes.io/enforce=restricted"
    assert "violate" not in kubectl("label", "namespace", "moldau", restricted)


def test_a_machine_with_a_broker_and_a_controller_is_drained(tmp_path):
    """Of three, so that neither has another to go to. Without a Prometheus operator, and for small machines."""
    foreign = [{"target": {"group": "monitoring.coreos.com"},
                "patch": "$patch: delete\nkind: Any\nmetadata: {name: any}"}]
    small = [{"target": {"kind": "StatefulSet"}, "patch": json.dumps([{
        "op": "replace", "path": "/spec/template/spec/containers/0/resources/requests/cpu", "value": "500m"}])}]
    deploy(overlay(tmp_path, resources=["overlays/dedicated-controllers"], patches=foreign + small,
                   images=[{"name": "registry.example.com/moldau", "newName": "moldau", "newTag": "latest"}]))
    roll_out("moldau-controller")
    machine = pod("moldau-0")["spec"]["nodeName"]
    kubectl("drain", machine, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=100s")
    kubectl("uncordon", machine)
    roll_out()
    roll_out("moldau-controller")
    assert "zone-of-" in moldau("broker", "list")
