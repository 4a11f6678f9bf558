"""An operator with rights on the cluster, but on no topic, gets the same verdicts as a super user."""

import pytest
from confluent_kafka import Producer

from tests.harness.command import ERROR, TIMEOUT, UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.cluster_state import kill_until_fenced

PASSWORD = "a password for tests"


def login(user):
    return {"MOLDAU_SASL_USERNAME": user, "MOLDAU_SASL_PASSWORD": PASSWORD}


@pytest.fixture
def secured(tmp_path):
    cluster = Cluster(tmp_path / "cluster", brokers=3, secure=True)
    try:
        cluster.start("--set=audit.enable=false", "--set=transaction.state.log.num.partitions=1")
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


def test_reports_count_or_name_the_topics_that_the_operator_cannot_see(secured):
    secured("topic", "create", "ledger", "orders", "-p", 1)
    secured.produce("ledger", ["a"])
    secured("acl", "allow", "ops", "--operation", "describe", "--topic", "orders")
    ops = login("ops")
    wait_until(lambda: secured("topic", "list", "-o", "json", env=ops).json, "the ACL applies")
    assert secured("broker", "describe", 0, "-o", "json", env=ops).json["replicas"] == 2
    for right, command in (("DESCRIBE_CONFIGS", ["broker", "alter", "--all", "-c", "log.retention.ms=0", "--dry-run"]),
                           ("ALTER_CONFIGS", ["partition", "status", "--clear-throttle"])):
        assert f"you lack {right}: ledger, orders" in secured(*command, env=ops).err
    search = secured("transaction", "list", "--hanging", env=ops, code=ERROR)
    assert "you lack DESCRIBE: ledger" in search.err and "READ on this TOPIC is required" in search.err
    assert "DESCRIBE on this TOPIC is required" in secured("topic", "describe", "ledger", env=ops, code=ERROR).err
    trim = secured("topic", "trim", "orders", "--to", "end", "--yes", env=ops, code=ERROR)
    assert "DELETE on this TOPIC is required" in trim.err


def test_a_transaction_whose_id_the_operator_cannot_see_is_not_taken_for_hanging(secured):
    secured("acl", "allow", "ops", "--operation", "read", "--topic", "*")
    secured("acl", "allow", "guest", "--producer", "--topic", "orders", "--transactional-id", "billing")
    secured("topic", "create", "orders", "-p", 1)  # last, so that its leader knows the ACLs
    producer = Producer({"bootstrap.servers": secured.address(), "transactional.id": "billing",
                         "security.protocol": "SASL_SSL", "ssl.ca.location": str(secured.folder / "ca.pem"),
                         "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": "guest", "sasl.password": PASSWORD})
    producer.init_transactions(TIMEOUT_SECONDS)
    producer.begin_transaction()
    producer.produce("orders", b"kept")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    row, = secured("transaction", "list", "-o", "json").json
    refused = secured("transaction", "abort", "--partition", "orders:0", "--producer", row["producer"],
                      env=login("ops"), code=ERROR)
    assert "DESCRIBE on every TRANSACTIONAL_ID is required" in refused.err
    producer.commit_transaction(TIMEOUT_SECONDS)
    wait_until(lambda: secured.consume("orders") == ["kept"], "the record is committed")
