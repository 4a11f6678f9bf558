"""Clients that go on while pods go, and whoever else looks."""

import contextlib
import json
import urllib.request

from tests.deploy.min_isr import Watcher
from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until
from tests.kubernetes.deployed import PODS, moldau, output
from tests.support.workload import Workload


def bootstrap(port=9092):
    return ",".join(f"{name}.moldau-nodes:{port}" for name in PODS)


def get(pod, path, tls=None, timeout=30, **headers):
    """JSON from a pod's HTTP port. `tls`: an SSLContext, where that port speaks TLS."""
    scheme = "https" if tls else "http"
    request = urllib.request.Request(f"{scheme}://{pod}.moldau-nodes:9644{path}", headers=headers)
    with urllib.request.urlopen(request, timeout=timeout, context=tls) as response:
        return json.load(response)


def watcher(tls=None, **headers):
    return Watcher(PODS, lambda pod, path: get(pod, path, tls, timeout=2, **headers))


@contextlib.contextmanager
def clients(folder, *options, port=9092):
    """Idempotent producers with acks=all, and consumers. In the end each value must have been acknowledged, and
    moldau lab check finds nothing wrong with what they saw."""
    moldau("topic", "create", folder.name, "--partitions", 12)
    load = Workload(folder, bootstrap(port), [folder.name], "--rate", 500, *options)
    try:
        wait_until(lambda: load.counts()["acknowledged"], "the clients are served")
        yield
        assert load.end(), load.log.read_text(encoding="utf-8")
    finally:
        load.close()
    counts = load.counts()
    assert counts["acknowledged"] == counts["sent"] and not counts["refused"], counts
    print(output(BINARY, "lab", "check", load.history))


def lab(scenario, folder, against=None, code=0):
    """What the failover lab says of a run on these pods. What its commands said is printed, too."""
    commands = folder / "kept/commands.log"
    try:
        told = output(BINARY, "lab", "run", "--on", "kubernetes", "--against", against or bootstrap(),
                      "--scenario", scenario, "--keep", commands.parent, "--report", folder / "report", code=code)
        print(told)
        return told
    finally:
        if commands.exists():
            print(commands.read_text(encoding="utf-8"))
