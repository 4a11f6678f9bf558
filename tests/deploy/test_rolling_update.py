"""The manifests' own probes and preStop take a cluster through an update without harm."""

import json

import pytest

from tests.deploy.kubelet import NETWORK, StatefulSet
from tests.deploy.manifests import DEPLOY, kustomize, objects
from tests.deploy.min_isr import Watcher
from tests.deploy.podman import podman_or_skip
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import wait_until

BOOTSTRAP = "moldau-0.moldau-nodes:9092,moldau-1.moldau-nodes:9092,moldau-2.moldau-nodes:9092"


@pytest.fixture
def pods(tmp_path):
    podman = podman_or_skip(tmp_path)
    try:
        podman.inside(ROOT / "dev", "image", "--program", BINARY)
        pods = StatefulSet(podman, objects(kustomize(DEPLOY / "kustomize/base")), wait_until)
        pods.start()
        yield pods
    finally:
        podman.close()


def test_an_update_is_not_noticed(pods):
    podman = pods.podman
    run = ["run", "--network", NETWORK, "--name", "client", "--detach", "moldau"]
    podman(*run, "lab", "steady", "orders", "-b", BOOTSTRAP, "--rate", 300)
    wait_until(lambda: "acknowledged" in podman("logs", "client"), "the client is served")
    before = pods.started()
    with Watcher(pods.pods, pods.ask) as watcher:
        pods.update()
    podman("stop", "--time", 60, "client")
    state, = json.loads(podman("inspect", "client"))
    assert state["State"]["ExitCode"] == 0, podman("logs", "client")
    watcher.check()
    assert not before & pods.started()
