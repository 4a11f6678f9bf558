"""Replays the calls of Strimzi's operators, with the variables that the chart gives their pods."""

import os

import pytest

from tests.deploy.manifests import from_registry, objects, output, render
from tests.harness.local import KEEP_DELETED_TOPICS, Cluster
from tests.programs import java
from tests.support.login import Login

VALUES = {"tls.secret": "moldau-tls",
          "strimzi": {"topicOperator": True, "userOperator": True, "ignoredUsers": ["old-.*"]}}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    from_registry(java.install)
    cluster = Cluster(tmp_path_factory.mktemp("strimzi") / "cluster", secure=True)
    try:
        cluster.start(f"--set={KEEP_DELETED_TOPICS}")
        yield cluster
    finally:
        cluster.close()


def replay(cluster, operator):
    login = Login(cluster.folder / "client.properties")
    deployment = objects(render(VALUES))["Deployment", f"moldau-{operator}-operator"]
    container, = deployment["spec"]["template"]["spec"]["containers"]
    variables = {one["name"]: login.password if "secretKeyRef" in one.get("valueFrom", {}) else one.get("value", "")
                 for one in container["env"]}
    return output(*java.command("moldau.StrimziCalls", f"{operator}s", login.authority),
                  env={**os.environ, **variables, "STRIMZI_KAFKA_BOOTSTRAP_SERVERS": cluster.address()})


def test_the_topic_operator_s_deletion_can_be_undone(cluster):
    replay(cluster, "topic")
    cluster("topic", "undelete", "orders")
    assert "compact" in cluster("topic", "describe", "orders").out


def test_the_user_operator_keeps_only_admin_and_ignored_users(cluster):
    for user in ("old-reports", "administrator"):
        cluster("user", "create", user, "--generate", "--mechanism", "SCRAM-SHA-512")
    assert replay(cluster, "user") == "kept [admin, old-reports]\n"
