"""Scaling up and down with the commands of docs/runbooks/kubernetes.md, and the policy that rejects unsafe steps."""

import collections
import json
import pathlib
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import pytest

from tests.harness.waiting import poll
from tests.kubernetes.clients import clients, get, watcher
from tests.kubernetes.deployed import (
    DEPLOY,
    PATIENCE_SECONDS,
    PODS,
    deploy,
    kubectl,
    moldau,
    output,
    overlay,
    pod,
    removed_in_the_end,
    roll_out,
)

POLICY = DEPLOY / "kustomize/scaling-policy"
TIMEOUT = f"--timeout={PATIENCE_SECONDS}s"
SHORT_TIMEOUTS = {"name": "moldau", "behavior": "merge", "literals": [
    "KAFKA_BALANCER_SETTLE_MS=10000", "KAFKA_BALANCER_BROKER_FAILURE_TIMEOUT_MS=15000"]}
MACHINES = ["machine-0", "machine-1", "machine-2"]


@pytest.fixture(autouse=True)
def nothing_is_left() -> Iterator[None]:
    with removed_in_the_end():
        yield
    kubectl("delete", "validatingadmissionpolicies,validatingadmissionpolicybindings", "--all")
    kubectl("uncordon", *MACHINES)


def wait_for(condition: Callable[[], bool], what: str) -> None:
    began = time.monotonic()
    assert poll(condition, PATIENCE_SECONDS, 1), f"{what}: timed out\n{moldau('balance', 'status', code=None)}"
    print(f"{what} after {time.monotonic() - began:.0f} s", flush=True)


def scale(replicas: int, *options: str, code: int | None = 0) -> str:
    return kubectl("scale", "statefulset/moldau", f"--replicas={replicas}", *options, code=code)


def wait_for_the_policy() -> None:
    """The API server loads policies asynchronously."""
    wait_for(lambda: "denied" in scale(0, "--dry-run=server", code=None), "the policy is enforced")


def partitions() -> list[dict[str, Any]]:
    return get("moldau-0", "/v1/partitions")["partitions"]


def registered() -> set[int]:
    return {broker["broker"] for broker in get("moldau-0", "/v1/cluster")["brokers"]}


def replicated_on(brokers: Iterable[int]) -> bool:
    """Whether every partition has three replicas on these brokers, all in sync, and is not being moved."""
    live = set(brokers)
    return all(len(p["replicas"]) == 3 and set(p["replicas"]) == set(p["isr"]) <= live for p in partitions())


def even_on(brokers: range) -> bool:
    current = partitions()
    replicas = collections.Counter(broker for p in current for broker in p["replicas"])
    leaders = collections.Counter(p["leader"] for p in current)
    counts = [[counter[broker] for broker in brokers] for counter in (replicas, leaders)]
    return all(max(count) - min(count) <= 1 for count in counts) and replicated_on(brokers)


def voters() -> set[int]:
    members = json.loads(moldau("controller", "status", "-o", "json"))["members"]
    return {member["node"] for member in members if member["role"] in ("leader", "voter")}


def uids(*names: str) -> list[str]:
    return kubectl("get", *names, "--no-headers", "--output=custom-columns=UID:.metadata.uid").split()


def lose_pod_and_volume(name: str) -> None:
    """The machines are cordoned, so the pod that replaces it stays pending."""
    kubectl("cordon", *MACHINES)
    kubectl("delete", "pvc", f"data-{name}", "--wait=false")
    kubectl("delete", "pod", name, "--force")


def test_scaling_up_losing_a_broker_and_scaling_down_rejects_no_write(tmp_path: pathlib.Path) -> None:
    kubectl("apply", "-k", POLICY)
    deploy(overlay(tmp_path, resources=["base"], components=["components/rack-machine"],
                   configMapGenerator=[SHORT_TIMEOUTS]))
    wait_for_the_policy()
    added = [f"pod/moldau-{ordinal}" for ordinal in range(3, 6)]
    with clients(tmp_path), watcher() as seen:
        scale(6)
        roll_out()
        wait_for(lambda: even_on(range(6)), "six brokers are even")
        assert voters() == {0, 1, 2}
        claim = uids("pvc/data-moldau-3")
        machines = kubectl("get", "pods", "--output=jsonpath={.items[*].spec.nodeName}").split()
        assert all(len({machines[broker] for broker in p["replicas"]}) == 3 for p in partitions())

        lose_pod_and_volume("moldau-4")
        wait_for(lambda: replicated_on([0, 1, 2, 3, 5]), "the lost replicas are replaced")
        assert pod("moldau-4")["status"]["phase"] == "Pending"

        assert "moldau cluster resize 3 --wait" in scale(3, code=1)
        moldau("cluster", "resize", 3, "--wait")
        kubectl("wait", "--for=condition=Ready=false", "pod/moldau-3", "pod/moldau-5", TIMEOUT)
        scale(3)
        kubectl("wait", "--for=delete", *added, TIMEOUT)
        assert replicated_on(range(3))
        assert "FailedPreStopHook" not in kubectl("get", "events", "--field-selector=involvedObject.name!=moldau-4")
        wait_for(lambda: registered() == {0, 1, 2}, "the removed brokers are unregistered")

        kubectl("uncordon", *MACHINES)
        scale(4)
        roll_out()
        wait_for(lambda: any(3 in p["isr"] for p in partitions()), "the broker with the old claim has replicas")
        assert uids("pvc/data-moldau-3") == claim
    seen.check()


def test_the_policy_protects_voters_and_ignores_other_statefulsets(tmp_path: pathlib.Path) -> None:
    kubectl("apply", "-k", POLICY)
    deploy(overlay(tmp_path, resources=["base"]))
    wait_for_the_policy()
    warnings = kubectl("get", "validatingadmissionpolicy", "moldau-scaling", "--output=jsonpath={.status.typeChecking}")
    assert warnings == "{}"
    for replicas in (0, 2):
        assert "Keep at least 3 replicas" in scale(replicas, code=1)

    scale(4)
    roll_out()
    assert "moldau-3 is in service" in kubectl("apply", "-k", tmp_path, code=1)
    kubectl("annotate", "pod", "moldau-3", "moldau/allow-scale-down=true")
    scale(3, "--dry-run=server")

    moldau("broker", "drain", 2)
    kubectl("wait", "--for=condition=Ready=false", "pod/moldau-2", TIMEOUT)
    assert "the voter moldau-2 is not ready" in scale(3, code=1)
    assert "Keep at least 3 replicas" in scale(2, code=1)

    labels = {"app": "other"}
    other = tmp_path / "other.json"
    other.write_text(json.dumps({
        "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "other"},
        "spec": {"replicas": 3, "selector": {"matchLabels": labels}, "template": {
            "metadata": {"labels": labels}, "spec": {"containers": [{"name": "other", "image": "moldau"}]}}}}))
    kubectl("apply", "-f", other)
    kubectl("scale", "statefulset/other", "--replicas=0")


def test_the_chart_scales_both_ways_without_restarting_pods() -> None:
    def upgrade(replicas: int, code: int = 0) -> str:
        return output("helm", "upgrade", "--install", "moldau", DEPLOY / "helm/moldau", "-n", "moldau",
                      "--create-namespace", "--set", f"scalingPolicy=true,replicas={replicas}", code=code)

    upgrade(3)
    roll_out()
    wait_for_the_policy()
    before = uids("pods", *PODS)
    assert "WARNING" not in upgrade(5)
    roll_out()
    assert "moldau cluster resize 3 --wait" in upgrade(3, code=1)
    moldau("cluster", "resize", 3, "--wait")
    kubectl("wait", "--for=condition=Ready=false", "pod/moldau-3", "pod/moldau-4", TIMEOUT)
    assert "lowers replicas from 5 to 3" in upgrade(3)
    kubectl("wait", "--for=delete", "pod/moldau-3", "pod/moldau-4", TIMEOUT)
    assert uids("pods", *PODS) == before
