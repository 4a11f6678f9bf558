"""Alerts by promtool, and every query of the dashboards by a Prometheus that scrapes a real cluster."""

import json
import pathlib
import re
import signal
import subprocess
import sys

import pytest
import yaml

from tests.deploy.manifests import DEPLOY, HERE, output
from tests.deploy.prometheus import Prometheus
from tests.harness.command import environment
from tests.harness.local import Cluster
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import wait_until
from tests.support.link import create_link, running_moldau

MONITORING = DEPLOY / "monitoring"
ALERTS = yaml.safe_load((MONITORING / "alerts.yaml").read_text(encoding="utf-8"))
# What Grafana puts in place of its variables.
VARIABLES = {"$namespace": "", "$job": "moldau", "$topic": ".*", "$group": ".*", "$__rate_interval": "2m", "$__range": "1h"}


def test_the_generated_files_are_up_to_date(tmp_path):
    output(sys.executable, MONITORING / "generate.py", tmp_path)
    made = {path.relative_to(tmp_path) for path in tmp_path.rglob("*") if path.is_file()}
    assert pathlib.Path("prometheus-rule.yaml") in made and len(made) == 5
    for path in made:
        assert (MONITORING / path).read_bytes() == (tmp_path / path).read_bytes(), path
    assert {p.name for p in MONITORING.glob("dashboards/*")} == {p.name for p in made if "json" in p.name}


def test_alerts_fire_when_they_should_and_only_then():
    output("promtool", "check", "rules", MONITORING / "alerts.yaml")
    output("promtool", "test", "rules", HERE / "alerts.test.yaml")


def test_every_finding_names_an_alert_that_exists():
    table = "".join((ROOT / "common/kafka" / name).read_text(encoding="utf-8") for name in ("findings.h", "findings.cc"))
    named = set(re.findall(r'"(Moldau\w+)"', table))
    assert "MoldauClusterFinding" in named
    assert named <= {rule["alert"] for group in ALERTS["groups"] for rule in group["rules"]}


def test_every_alert_is_tested_and_has_its_runbook():
    tested = (HERE / "alerts.test.yaml").read_text(encoding="utf-8")
    runbook = (ROOT / "docs/runbooks/alerts.md").read_text(encoding="utf-8")
    for rule in ALERTS["groups"][0]["rules"]:
        name = rule["alert"]
        assert f'alertname="{name}"' in tested
        assert rule["annotations"]["runbook_url"] == f"docs/runbooks/alerts.md#{name.lower()}"
        assert f"\n## {name}\n" in runbook


def queries():
    """(dashboard and panel, query) of all dashboards, and those of the alerts without their limits."""
    for path in sorted(MONITORING.glob("dashboards/*.json")):
        board = json.loads(path.read_text(encoding="utf-8"))
        for panel in board["panels"]:
            for target in panel["targets"]:
                yield f"{board['title']}: {panel['title']}: {target['legendFormat']}", target["expr"]


def filled_in(query):
    for variable, value in VARIABLES.items():
        query = query.replace(variable, value)
    assert "$" not in query, query
    return query


@pytest.fixture(scope="module")
def watched(tmp_path_factory):
    """Three brokers that have been through what the dashboards tell of, and a Prometheus that saw it."""
    folder = tmp_path_factory.mktemp("watched")
    cluster = Cluster(folder / "cluster", brokers=3)
    cluster.start()
    targets = [f"localhost:{cluster.port + 552 + broker}" for broker in range(3)]
    prometheus = Prometheus(folder, {"static_configs": [{"targets": targets}]})
    try:
        wait_until(lambda: len([one for one in (prometheus.get("targets") or {}).get("activeTargets", [])
                                if one["health"] == "up"]) == 3, "all three are scraped")
        with running_moldau(folder / "source") as source:
            source("topic", "create", "copied", "-p", 1)
            create_link(cluster, "old", source.address(), "copied")
            yield live(cluster, prometheus)
    finally:
        prometheus.close()
        cluster.close()


def live(cluster, prometheus):
    cluster("topic", "create", "orders", "-p", 6, "-r", 3)
    cluster("topic", "create", "fragile", "-p", 3, "-r", 1)  # has no other leader than the one
    bootstrap = ",".join(cluster.address(broker) for broker in range(3))
    client = subprocess.Popen([BINARY, "lab", "steady", "orders", "-b", bootstrap],
                              stdout=subprocess.DEVNULL, env=environment())
    member = subprocess.Popen([BINARY, "consume", "orders", "-g", "billing", "-b", bootstrap],
                              stdout=subprocess.DEVNULL, env=environment())
    try:
        wait_until(lambda: prometheus.values('sum(kafka_consumergroup_current_offset) > 0'),
                   "the group has committed")
        # The active controller tells of failovers, and would take what it counted with it.
        victim = (cluster("controller", "status", "-o", "json").json["leader"] + 1) % 3
        # Twice, since a counter that begins with its first event has not risen yet.
        for _ in range(2):
            cluster.local("kill", victim)
            wait_until(lambda: prometheus.values("max(kafka_controller_kafkacontroller_fencedbrokercount) == 1"),
                       "it is out of service")
            cluster.local("start", victim)
            wait_until(lambda: prometheus.values(
                "sum(kafka_server_replicamanager_underreplicatedpartitions) == 0 and "
                "max(kafka_controller_kafkacontroller_fencedbrokercount) == 0"), "all is in sync again")
        cluster("consume", "orders", "--share", "workers", "--count", 1)
        cluster("schema", "list")
    finally:
        for process in (client, member):
            process.send_signal(signal.SIGTERM)
            process.wait()
    return prometheus


def test_every_query_of_the_dashboards_has_an_answer(watched):
    empty = dict(queries())

    def all_answered():
        for name in [name for name, query in empty.items() if watched.values(filled_in(query))]:
            del empty[name]
        return not empty

    assert len(empty) > 40
    try:
        wait_until(all_answered, "the last events are scraped", 15)
    except AssertionError:
        pytest.fail("no answer to:\n" + "\n".join(empty))


def test_every_metric_of_the_alerts_is_there(watched):
    text = " ".join(rule["expr"] for rule in ALERTS["groups"][0]["rules"])
    metrics = set(re.findall(r"\b(?:kafka|moldau)_\w+", text))
    assert len(metrics) > 10
    # Those of certificates need TLS: tests/cluster/security/test_certificates.py checks them.
    metrics = {metric for metric in metrics if not metric.startswith("moldau_certificate_")}
    for metric in metrics:
        wait_until(lambda metric=metric: watched.values(metric), f"{metric} is scraped")


def test_no_alert_fires_in_a_cluster_that_is_well(watched):
    assert not watched.values('ALERTS{alertstate="firing"}')
