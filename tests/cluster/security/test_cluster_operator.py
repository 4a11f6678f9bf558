"""An operator with rights on the cluster, but on no topic, gets the same verdicts as a super user."""

import pytest

from tests.harness.command import ERROR, TIMEOUT, UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.cluster_state import kill_until_fenced

PASSWORD = "a password for tests"


def login(user):
    return {"MOLDAU_SASL_USERNAME": user, "MOLDAU_SASL_PASSWORD": PASSWORD}


@pytest.fixture
def secured(tmp_path):
    cluster = Cluster(tmp_path / "cluster", brokers=3, secure=True)
    try:
        cluster.start("--set=audit.enable=false")
        (tmp_path / "password").write_text(PASSWORD)
        for user in ("ops", "guest"):
            cluster("user", "create", user, "--password-file", tmp_path / "password")
        cluster("acl", "allow", "ops", "--operation", "all", "--cluster")
        yield cluster
    finally:
        cluster.close()


def test_decommission_moves_the_topics_that_the_operator_cannot_see(secured):
    secured("topic", "create", "ledger", "-p", 3, "-r", 1)
    assert secured("topic", "list", "-o", "json", env=login("ops")).json == []
    assert secured("broker", "decommission", 2, "--wait", "-o", "json", env=login("ops")).json["moved"] == 1
    partitions = secured("topic", "describe", "ledger", "-o", "json").json[0]["partitions"]
    assert all(2 not in partition["replicas"] for partition in partitions)


def test_verdicts_cover_the_topics_that_the_operator_cannot_see(secured):
    secured("topic", "create", "ledger")
    kill_until_fenced(secured, 2, to=0)
    ops = login("ops")
    wait_until(lambda: secured.run("cluster", "status", "-o", "json", env=ops).json["degraded_topics"] == ["ledger"],
               "the status names the topic")
    assert "ledger-0" in secured("broker", "can-restart", 1, env=ops, code=UNMET).out
    secured("wait", "isr", "--timeout", 1, env=ops, code=TIMEOUT)
    assert "CLUSTER_AUTHORIZATION_FAILED" in secured("broker", "can-restart", 1, env=login("guest"), code=ERROR).err
    assert secured("broker", "unregister", 2, "-o", "json", env=ops).json["replicas"] == 1


def test_an_unclean_election_can_be_planned_for_such_a_topic(secured):
    secured("topic", "create", "ledger", "-p", 3, "-r", 1)
    kill_until_fenced(secured, 2, to=0)
    row, = secured("partition", "elect", "ledger", "--unclean", "--dry-run", "-o", "json", env=login("ops")).json
    assert (row["candidates"], row["unavailable"]) == ([], [2])
