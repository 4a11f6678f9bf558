"""The audit trail: it records events from every interface, and clients can neither change nor flood it."""

import base64
import json
import pathlib
import select
import socket
import subprocess
from collections.abc import Iterator
from typing import Any

import grpc
import pytest

from tests.cluster.grpc import test_grpc
from tests.harness.command import ERROR, UNMET, USAGE, environment, moldau
from tests.harness.local import KEEP_DELETED_TOPICS, Cluster
from tests.harness.paths import BINARY
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls, web
from tests.support.batches import batch
from tests.support.users import login_of
from tests.support.wire import Body, Connection, request

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect
AUDIT = "__moldau_audit"
INVALID_TOPIC, TOPIC_AUTHORIZATION_FAILED = 17, 29
Record = dict[str, Any]


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", secure=True)
    cluster.start(f"--set={KEEP_DELETED_TOPICS}")
    cluster("topic", "create", "first")
    recorded(cluster, 1, "--resource", "first")
    yield cluster
    cluster.close()


def recorded(cluster: Cluster, count: int, *filters: object, to: int = 0) -> list[Record]:
    """The matching records, once there are at least `count`."""
    def matching() -> list[Record]:
        found = cluster.run("audit", "-o", "json", *filters, to=to).json_lines
        return found if len(found) >= count else []
    return wait_until(matching, f"{count} records match {filters}")


def fields(records: list[Record], *names: str) -> list[tuple[Any, ...]]:
    return [tuple(record[name] for name in names) for record in records]


def basic(user: str, password: str) -> dict[str, str]:
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


def test_the_history_of_a_topic(secured: Cluster) -> None:
    secured("topic", "create", "orders", "-c", "retention.ms=60000")
    secured("topic", "alter", "orders", "--delete", "retention.ms")
    secured("topic", "alter", "orders", "-p", 9)
    secured("acl", "allow", "ann", "--operation", "read", "--topic", "orders")
    secured("acl", "remove", "ann")
    secured("topic", "delete", "orders")
    history = recorded(secured, 6, "--resource", "topic:orders")
    acl = {"pattern": "LITERAL", "principal": "User:ann", "host": "*", "operation": "READ", "permission": "ALLOW"}
    assert history[0]["details"]["set.retention.ms"] == "60000"
    assert fields(history[1:], "operation", "details") == [
        ("IncrementalAlterConfigs", {"delete.retention.ms": ""}), ("CreatePartitions", {"partitions": "9"}),
        ("CreateAcls", acl), ("DeleteAcls", acl), ("DeleteTopics", {})]
    assert set(fields(history, "principal", "address", "outcome")) == {("User:admin", "127.0.0.1", "succeeded")}
    assert "topic:orders" in secured("audit", "--operation", "deletetopics", "--user", "admin", "--since", "1h").out
    assert secured("audit", "-o", "json", "--until", "2001-01-01").out == ""
    assert "topic:orders" in secured("audit", "--address", "127.0.0.0/8").out
    assert secured("audit", "-o", "json", "--address", "10.0.0.0/8").out == ""
    assert "is no IP address" in secured("audit", "--address", "localhost", code=USAGE).err
    assert "is not a time" in secured("audit", "--since", "yesterday", code=USAGE).err
    (deleted,) = (line for line in secured.log().splitlines() if "[orders] topic deleted" in line)
    assert deleted.endswith("requested by User:admin from 127.0.0.1")


def test_undeletion_and_erasure_are_recorded(secured: Cluster) -> None:
    secured("topic", "create", "drafts")
    secured("topic", "delete", "drafts")
    topic_id = secured("topic", "undelete", "drafts", "-o", "json").json["undeleted"]["id"]
    secured("topic", "delete", "drafts", "--erase")
    assert fields(recorded(secured, 4, "--resource", "topic:drafts")[2:], "operation", "details") == [
        ("AlterDeletedTopic", {"action": "undelete", "topic_id": topic_id, "name": "drafts"}),
        ("DeleteTopics", {"erase": "true"})]


def test_users_tokens_quotas_and_offsets_without_their_secrets(secured: Cluster) -> None:
    secured("user", "create", "carl", stdin="secret-of-carl\n")
    token = secured("token", "create", "-o", "json").json
    secured("token", "expire", token["token"])
    secured("quota", "set", "--user", "carl", "producer_byte_rate=1000")
    secured("group", "seek", "billing", "first", "--to", "beginning")
    secured("group", "delete", "billing")
    assert recorded(secured, 1, "--resource", "user:carl")[0]["operation"] == "AlterUserScramCredentials"
    assert fields(recorded(secured, 2, "--resource", token["token"]), "operation") == [
        ("CreateDelegationToken",), ("ExpireDelegationToken",)]
    assert recorded(secured, 1, "--resource", "quota:user=carl")[0]["details"] == {"set.producer_byte_rate": "1000"}
    seek, delete = recorded(secured, 2, "--resource", "group:billing", "--outcome", "succeeded")
    assert (seek["details"]["offset.first-0"], delete["operation"]) == ("0", "DeleteGroups")
    trail = secured("audit", "-o", "json").out
    assert "secret-of-carl" not in trail and token["secret"] not in trail


def test_denials_and_log_ins_at_the_kafka_port(secured: Cluster, tmp_path: pathlib.Path) -> None:
    login = login_of(secured, tmp_path, "bob")
    with Connection(secured.port, login=login) as bob:
        assert calls.produce(bob, "first", batch(b"x"))[0] == TOPIC_AUTHORIZATION_FAILED
        assert calls.create_topics(bob, "mine") == [TOPIC_AUTHORIZATION_FAILED]
    for login.user, login.password in (("bob", "guess"), ("typed-as-a-name", "guess")):
        with pytest.raises(AssertionError), Connection(secured.port) as stranger:
            login.enter(stranger)
    assert set(fields(recorded(secured, 4, "--user", "bob"), "operation", "outcome", "resource")) == {
        ("Login", "succeeded", "SASL_SSL"), ("Produce", "denied", "first"), ("CreateTopics", "denied", "mine"),
        ("Login", "failed", "SASL_SSL")}
    assert (None,) in fields(recorded(secured, 2, "--operation", "Login", "--outcome", "failed"), "principal")
    assert "typed-as-a-name" not in secured("audit").out

    as_bob = ["audit", "-b", secured.address(), "--command-config", tmp_path / "client.properties"]
    assert "TOPIC_AUTHORIZATION_FAILED" in moldau(*as_bob).err
    secured("acl", "allow", "bob", "--operation", "read", "--topic", AUDIT)
    assert "topic:mine" in moldau(*as_bob).out


def test_refusals_over_http_are_logged_counted_and_recorded(secured: Cluster) -> None:
    def counts() -> tuple[float, float]:
        metrics = web.Metrics(secured)
        return metrics("moldau_logins_total", result="failed"), metrics("moldau_authorizations_total", result="denied")

    secured("user", "create", "dora", stdin="secret-of-dora\n")
    failed, denied = counts()
    for path in ("/v1/cluster", "/console/api/overview"):
        assert web.get(secured, path, **basic("dora", "secret-of-dora"))[0] == 403
    assert web.get(secured, "/v1/cluster")[0] == 401
    assert web.get(secured, "/v1/cluster", **basic("dora", "guess"))[0] == 401
    assert counts() == (failed + 1, denied + 2)
    assert "[listener HTTP] log-in by Basic from 127.0.0.1 failed" in secured.log()
    assert "authorization failed, User:dora from 127.0.0.1: HTTP request for /v1/cluster" in secured.log()
    assert set(fields(recorded(secured, 4, "--user", "dora"), "outcome", "resource")) == {
        ("succeeded", "HTTP"), ("denied", "/v1/cluster"), ("denied", "/console/api/overview"), ("failed", "HTTP")}


def test_a_tcp_probe_is_no_failed_log_in(secured: Cluster) -> None:
    before = web.Metrics(secured)("moldau_logins_total", result="failed")
    for sent in (b"", b"", b"GET / HTTP/1.1\r\n\r\n"):
        with socket.create_connection(("127.0.0.1", secured.port), TIMEOUT_SECONDS) as probe:
            probe.sendall(sent)
            probe.shutdown(socket.SHUT_WR)
            while probe.recv(1024):
                pass
    assert web.Metrics(secured)("moldau_logins_total", result="failed") == before + 1


def test_a_client_id_forges_neither_log_lines_nor_records(secured: Cluster) -> None:
    with secured.connect() as connection:
        body = Body("Metadata", 1).array(["automatic"], Body.string)
        connection.send(request(body, client_id="app\nforged\x1b[2J")).receive()
    (record,) = recorded(secured, 1, "--resource", "automatic")
    assert (record["client_id"], record["details"]) == ("app\nforged\x1b[2J", {"automatic": "true"})
    wait_until(lambda: r"for client app\nforged\033[2J at" in secured.log(), "the log has the escaped name")


def test_grpc_clients_are_recorded_and_cannot_write_the_trail(secured: Cluster, moldau_pb: Any) -> None:
    from proto import broker_pb2_grpc
    assert moldau("certificate", "make", "eve", "--dir", secured.folder).code == 0
    secured("acl", "allow", "CN=eve", "--operation", "all", "--topic", AUDIT, "--cluster")
    keys, trusted = ((secured.folder / name).read_bytes() for name in ("eve.pem", "ca.pem"))
    with grpc.secure_channel(f"localhost:{controller_port(secured.port)}",
                             grpc.ssl_channel_credentials(trusted, keys, keys)) as channel:
        eve = broker_pb2_grpc.BrokerStub(channel)

        def produce(topic: str, **options: bool) -> int:
            return eve.Produce(test_grpc.record(moldau_pb, topic, b"x", **options), timeout=TIMEOUT_SECONDS).error_code

        assert (produce(AUDIT), produce(AUDIT, forwarded=True)) == (INVALID_TOPIC, INVALID_TOPIC)
        assert produce("first") == TOPIC_AUTHORIZATION_FAILED
        assert eve.CreateTopic(moldau_pb.CreateTopicRequest(name="hers"), timeout=TIMEOUT_SECONDS).error_code == 0
    records = recorded(secured, 3, "--user", "CN=eve")
    assert set(fields(records, "listener", "operation", "outcome", "resource")) == {
        ("gRPC", "Produce", "denied", AUDIT), ("gRPC", "Produce", "denied", "first"),
        ("gRPC", "CreateTopics", "succeeded", "hers")}


def test_not_even_a_super_user_can_change_the_trail(secured: Cluster) -> None:
    with secured.connect() as admin:
        assert calls.produce(admin, AUDIT, batch(b"forged"))[0] == INVALID_TOPIC
        admin.call(Body("DeleteRecords", 0).array([AUDIT], lambda b, n: b.string(n).i32(1, 0).i64(-1)).i32(30_000))
        admin.call(Body("AlterConfigs", 0).array([AUDIT], lambda b, n: b.i8(2).string(n).i32(0)).i8(0))
    secured("topic", "delete", AUDIT, code=ERROR)
    secured("topic", "alter", AUDIT, "-p", 5, code=ERROR)
    assert "audit.retention.ms" in secured("topic", "alter", AUDIT, "-c", "retention.ms=1", code=ERROR).err
    assert "audit trail" in secured("cluster", "features", "downgrade", "-f", "metadata.version=7", code=ERROR).err
    assert fields(recorded(secured, 5, "--resource", AUDIT, "--outcome", "failed"), "operation") == [
        ("DeleteRecords",), ("AlterConfigs",), ("DeleteTopics",), ("CreatePartitions",), ("IncrementalAlterConfigs",)]
    assert fields(recorded(secured, 1, "--resource", AUDIT, "--user", "admin", "--outcome", "denied"),
                  "operation") == [("Produce",)]
    assert recorded(secured, 1, "--resource", "first")[0]["operation"] == "CreateTopics"
    assert "internal" in secured("acl", "explain", "admin", "write", "--topic", AUDIT, code=UNMET).err


def test_a_misspelled_operation_is_not_an_empty_trail(secured: Cluster) -> None:
    assert "CreateTopics" in secured("audit", "--operation", "CreateTopic", code=USAGE).err
    assert "first" in secured("audit", "--operation", "createtopics").out


def test_follow_prints_new_events(secured: Cluster) -> None:
    command = [BINARY, "audit", "-f", "-o", "json", "--operation", "CreateTopics", "-b", secured.address(),
               *secured.login]
    with subprocess.Popen(command, stdout=subprocess.PIPE, bufsize=0, env=environment()) as follower:
        def wait_for(topic: str) -> None:
            while True:
                assert follower.stdout and select.select([follower.stdout], [], [], TIMEOUT_SECONDS)[0]
                if json.loads(follower.stdout.readline())["resource"] == topic:
                    return
        try:
            wait_for("first")
            secured("topic", "create", "later")
            wait_for("later")
        finally:
            follower.terminate()


def test_each_change_of_a_large_request_is_recorded(secured: Cluster, tmp_path: pathlib.Path) -> None:
    names = [f"{number}-{'x' * 200}" for number in range(100)]
    with Connection(secured.port, login=login_of(secured, tmp_path, "bulk")) as bulk:
        assert set(calls.create_topics(bulk, *names)) == {TOPIC_AUTHORIZATION_FAILED}
    events = recorded(secured, len(names), "--user", "bulk", "--operation", "createtopics")
    assert sorted(event["resource"] for event in events) == sorted(names)


def test_a_flood_is_counted_and_hides_nothing_else(secured: Cluster, tmp_path: pathlib.Path) -> None:
    names = [f"topic-{i}" for i in range(3000)]
    with Connection(secured.port, login=login_of(secured, tmp_path, "mallory")) as mallory:
        assert set(calls.metadata(mallory, *names, create=False)) == {TOPIC_AUTHORIZATION_FAILED}
    with Connection(secured.port, login=login_of(secured, tmp_path, "fred")) as fred:
        for _ in range(10):
            assert calls.metadata(fred, "first") == [TOPIC_AUTHORIZATION_FAILED]
    secured("topic", "create", "during")
    dropped = web.Metrics(secured)("moldau_audit_events_total", category="refusals", result="dropped")
    assert dropped > 2000

    secured.local("stop")  # writes the counts of the current minute
    secured.start("--set=audit.retention.ms=86400000")
    assert recorded(secured, 1, "--resource", "during")
    assert sum(r["count"] for r in recorded(secured, 2, "--user", "fred", "--outcome", "denied")) == 10
    assert sum(r["count"] for r in recorded(secured, 1, "--outcome", "dropped")) == dropped
    kept = secured("audit", "-o", "json", "--user", "mallory", "--outcome", "denied")
    assert len(kept.json_lines) + dropped == len(names)
    assert f"lacks {dropped:.0f} dropped events" in kept.err
    wait_until(lambda: "86400000" in secured("topic", "describe", AUDIT).out, "the option reaches the topic")


def test_an_open_cluster_has_no_trail(running: Cluster) -> None:
    running("topic", "create", "orders")
    assert "audit.enable=true" in running("audit", code=ERROR).err


def test_an_erasure_that_nobody_requested_is_recorded_once(three: Cluster) -> None:
    three.start("--set=audit.enable=true")
    for topic in ("first", "second"):
        three("topic", "create", topic)
        three("topic", "delete", topic)
        three("broker", "alter", "--all", "--set", "deleted.topic.retention.ms=1", "--yes")
        recorded(three, 1, "--operation", "erase", "--resource", f"topic:{topic}")
        three("broker", "alter", "--all", "--delete", "deleted.topic.retention.ms", "--yes")
    assert fields(recorded(three, 2, "--operation", "erase"), "resource", "principal") == [
        ("first", None), ("second", None)]


def test_records_are_queued_while_the_trail_has_no_leader(three: Cluster, connect: Any, moldau_pb: Any) -> None:
    three.start("--set=audit.enable=true", "--set=offsets.topic.replication.factor=1",
                "--set=offsets.topic.num.partitions=3")
    three("topic", "create", "orders", "-p", 1, "-r", 3)
    recorded(three, 1)
    with three.connect() as connection:
        leader = calls.leaders(connection, AUDIT)[0]
    other = (leader + 1) % 3

    # These calls are relayed between brokers, as with a single endpoint. Each must be recorded once.
    for broker in range(3):
        stub = connect(three, broker)
        forged = test_grpc.record(moldau_pb, AUDIT, b"forged", partition=0)
        assert stub.Produce(forged, timeout=TIMEOUT_SECONDS).error_code == INVALID_TOPIC
        commit = moldau_pb.OffsetCommitRequest(group_id="billing", offsets=[moldau_pb.GroupOffset(topic="orders")])
        stub.OffsetCommit(commit, timeout=TIMEOUT_SECONDS)
    commits = recorded(three, 1, "--resource", "group:billing", "--outcome", "succeeded")
    assert len(set(fields(commits, "broker", "listener"))) == 1

    three.local("kill", leader)
    with three.connect(other) as connection:
        wait_until(lambda: calls.leaders(connection, AUDIT)[0] == -1, "the changes have no leader")
    three("topic", "alter", "orders", "-c", "retention.ms=1000", to=other)
    assert web.Metrics(three, other)("moldau_audit_queued_bytes", category="changes") > 0
    three.local("start", leader)
    assert fields(recorded(three, 2, "--resource", "orders", "--outcome", "succeeded"), "operation") == [
        ("CreateTopics",), ("IncrementalAlterConfigs",)]


def test_it_begins_with_the_upgrade_and_counts_once_behind_one_address(three: Cluster) -> None:
    three.start("--set=audit.enable=true", f"--set=single.endpoint={three.address()}",
                "--set=offsets.topic.num.partitions=3")
    three("cluster", "features", "downgrade", "-f", "metadata.version=7")
    three("topic", "create", "early")
    three("audit", code=ERROR)
    three("cluster", "features", "upgrade")
    groups = ["a", "b", "c"]  # one per coordinator
    for group in groups:
        three("group", "seek", group, "early", "--to", "end")
    three("group", "delete", *groups)
    assert sorted(fields(recorded(three, 3, "--operation", "DeleteGroups"), "resource", "outcome")) == [
        (group, "succeeded") for group in groups]
    assert recorded(three, 1, "--resource", "feature:metadata.version")[0]["details"] == {"level": "14"}
    assert three("audit", "-o", "json", "--operation", "CreateTopics").out == ""
