"""moldau apply and moldau export."""

import contextlib
import json
import pathlib
import socket
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from tests.harness.command import ERROR, UNMET, USAGE, CommandResult, moldau
from tests.harness.local import KEEP_DELETED_TOPICS, Cluster
from tests.support.schema_registry import avro_record, registry_of

SHOP = """
topics:
  - {name: no, partitions: 2, replicationFactor: 1, config: {retention.ms: 7d, cleanup.policy: [compact, delete]}}
  - {name: 1e3, replicationFactor: 1}
users:
  - {name: ann, passwordFile: ../passwords/ann, mechanisms: [scram-sha-256, scram-sha-512]}
---
acls:
  - {principal: ann, topic: no, group: '*', subject: order, operations: [Read, DescribeConfigs]}
  - {principal: 'Group:büro', topic: n, patternType: prefixed, operations: all, permission: deny, host: 10.0.0.0/8}
quotas:
  - {user: ann, clientId: <default>, producer_byte_rate: 1MB, request_percentage: 12.5}
schemas:
  - {subject: ':.:', compatibility: full}
  - {subject: order, schema: '["Part"]', references: [{name: Part, subject: part}]}
  - {subject: part, file: part.avsc, compatibility: none, metadata: '{"properties": {"owner": "shop"}}'}
  - {subject: ':.eu:event', schema: 'syntax = "proto3"; message Event { int32 id = 1; }'}
  - {subject: json, schema: '{"type": "number", "maximum": 1.50}', normalize: true}
"""


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("secured") / "cluster", secure=True)) as cluster:
        cluster.start(f"--set={KEEP_DELETED_TOPICS}")
        yield cluster


def apply(cluster: Cluster, text: str, *options: object, **how: Any) -> CommandResult:
    return cluster("apply", "-f", "-", *options, stdin=text, **how)


def login(user: str, password: str) -> dict[str, str]:
    return {"MOLDAU_SASL_USERNAME": user, "MOLDAU_SASL_PASSWORD": password}


def topics_of(cluster: Cluster) -> dict[str, Any]:
    return {topic["name"]: topic for topic in cluster("export", "topics", "-o", "json").json["topics"]}


def test_an_export_reproduces_what_was_applied(tmp_path: pathlib.Path) -> None:
    files, passwords = tmp_path / "files", tmp_path / "passwords"
    for path, text in {files / "shop.yml": SHOP, files / "part.avsc": avro_record("Part"),
                       files / ".github/ci.yaml": "on: push", passwords / "ann": "ann's secret\n"}.items():
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-16", newline="\r\n")
    with contextlib.closing(Cluster(tmp_path / "first", secure=True)) as first:
        first.start()
        blank = first("export").out
        preview = first("apply", "-f", files, "--check", code=UNMET)
        assert "+ topic no\n    + partitions: 2\n" in preview.out
        assert first("export").out == blank
        result = first("apply", "-f", files, "-o", "json")
        assert {change["applied"] for change in result.json["changes"]} == {True}
        assert first("apply", "-f", files).out == "no changes\n"
        exported = first("export").out
        assert "secret" not in f"{preview}{result}{exported}"
        assert yaml.safe_load(exported) == first("export", "-o", "json").json
        assert apply(first, exported, "--prune", "topics,configs,users,acls,quotas,schemas").out == "no changes\n"
    with contextlib.closing(Cluster(tmp_path / "second", secure=True)) as second:
        second.start()
        assert "user ann needs a password" in apply(second, exported, code=USAGE).err
        apply(second, exported, "--password-dir", passwords)
        assert second("export").out == exported
        assert second("apply", "-f", files).out == "no changes\n"


def test_an_export_names_the_options_that_it_omits(cluster: Cluster) -> None:
    cluster.start("--set=log.retention.hours=-1")
    assert not cluster("export").err
    cluster("topic", "create", "ledger")
    cluster("broker", "alter", "--all", "--set", "max.connections=500")
    cluster("group", "config", "jobs", "--set", "share.auto.offset.reset=earliest")
    inherited, own, groups = cluster("export").err.splitlines()
    assert "(retention.ms=-1)" in inherited and "(max.connections)" in own and "(jobs)" in groups
    assert cluster("export", "topics").err.splitlines() == [inherited]


def test_an_export_does_not_turn_one_clients_quota_into_the_default(cluster: Cluster) -> None:
    cluster.start()
    cluster("quota", "set", "--client-id", "<default>", "producer_byte_rate=1")
    cluster("quota", "set", "--default", "user", "producer_byte_rate=2")
    exported = cluster("export", "quotas", "-o", "json")
    assert exported.json["quotas"] == [{"user": "<default>", "producer_byte_rate": 2}]
    assert "a user or client id that is called <default>" in exported.err


def test_all_rejections_are_reported_before_any_change(secured: Cluster) -> None:
    apply(secured, """{topics: [{name: kept}], schemas: [{subject: kept, schema: '"int"'}]}""")
    before = secured("export").out
    result = apply(secured, """topics:
      - {name: fine}
      - {name: large, replicationFactor: 5}
      - {name: kept, partitions: 9, config: {min.compaction.lag.ms: 2, max.compaction.lag.ms: 1}}
quotas: [{user: fine, producer_byte_rate: 1}, {user: a, connection_creation_rate: 1}]
schemas: [{subject: fine, schema: '"int"'}, {subject: kept, schema: '"string"'}]""", code=USAGE)
    assert all(f"standard input:{line}: " in result.err for line in (3, 4, 5, 6)), result
    assert secured("export").out == before


def test_pruning_needs_confirmation_and_stays_within_its_prefix(secured: Cluster) -> None:
    def resources(*names: str) -> str:
        return "\n---\n".join(json.dumps({
            "topics": [{"name": name}], "users": [{"name": name, "passwordEnv": "PASSWORD"}],
            "acls": [{"principal": name, "topic": name, "subject": name, "operations": "read"}],
            "quotas": [{"user": name, "producer_byte_rate": 1000}],
            "schemas": [{"subject": name, "schema": '"int"'}]}) for name in names)

    env, prune = {"PASSWORD": "p"}, ["--prune", "topics,users,acls,quotas,schemas", "--prefix", "shop."]
    apply(secured, resources("shop.a", "other"), env=env)
    before = secured("export").out
    apply(secured, resources("shop.b"), env=env)
    assert "add --yes" in apply(secured, resources("shop.a"), *prune, env=env, code=USAGE).err
    assert "applied 6 changes" in apply(secured, resources("shop.a"), *prune, "--yes", env=env).out
    assert secured("export").out == before
    assert "topic undelete" in apply(secured, "topics: [{name: shop.b}]", "--dry-run").err
    assert not apply(secured, "topics: [{name: shop.c}]", "--dry-run").err
    secured("topic", "undelete", "shop.b")


def test_reverting_a_prune_brings_the_messages_back(secured: Cluster) -> None:
    text = "topics: [{name: git.kept}, {name: git.orders, partitions: %d, config: {retention.ms: %d}}]"
    prune = ("--prune", "topics", "--prefix", "git.", "--yes")
    apply(secured, text % (1, -1), *prune)
    secured.produce("git.orders", ["a", "b"])
    apply(secured, "topics: [{name: git.kept}]", *prune)
    reverted = text % (2, 10**9)
    assert "moldau topic undelete git.orders" in apply(secured, reverted, code=USAGE).err
    changes = apply(secured, reverted, *prune, "-o", "json").json["changes"]
    assert [(change["action"], change["applied"]) for change in changes] == [("create", True), ("update", True)]
    assert secured.consume("git.orders") == ["a", "b"]
    apply(secured, reverted, "--check")


def test_a_revert_stops_before_settings_that_no_preview_has_shown(secured: Cluster) -> None:
    text = "topics: [{name: old.kept}, {name: old.orders, partitions: 1, config: {retention.ms: %d}}]"
    prune = ("--prune", "topics", "--prefix", "old.", "--yes")
    apply(secured, text % -1, *prune)
    secured.produce("old.orders", ["a", "b"])
    apply(secured, "topics: [{name: old.kept}]", *prune)
    assert "their declared settings are not applied" in apply(secured, text % 1, *prune, code=ERROR).err
    assert secured.consume("old.orders") == ["a", "b"]
    assert "2 messages" in apply(secured, text % 1, "--dry-run").err


def test_a_json_file_in_a_folder_stops_a_prune(secured: Cluster, tmp_path: pathlib.Path) -> None:
    secured("topic", "create", "folder.json")
    (tmp_path / "a.yaml").write_text("topics: [{name: folder.yaml}]")
    (tmp_path / "b.json").write_text('{"topics": [{"name": "folder.json"}]}')
    (tmp_path / "schema.json").write_text('{"type": "object", "properties": {"topics": {}}}')
    note, = secured("apply", "-f", tmp_path, "-o", "json").json["notes"]
    assert "b.json is skipped" in note
    prune = ("--prune", "topics", "--prefix", "folder.", "--yes")
    assert "b.json: a folder's JSON files are not read" in secured("apply", "-f", tmp_path, *prune, code=USAGE).err
    secured("topic", "create", "folder.old")
    result = secured("apply", "-f", tmp_path, "-f", tmp_path / "b.json", *prune, "-o", "json")
    assert [change["name"] for change in result.json["changes"]] == ["folder.old"]


def test_a_retention_that_removes_messages_needs_confirmation(secured: Cluster) -> None:
    secured("topic", "create", "log", "-c", "leader.replication.throttled.replicas=*", "-c", "segment.ms=1d")
    secured.produce("log", ["a", "b"])
    text = "topics: [{name: log, config: {retention.ms: %s}}]"
    change, = apply(secured, text % "1h", "--prune", "configs", "-o", "json").json["changes"]
    assert change["fields"].keys() == {"retention.ms", "segment.ms"}
    assert "removes up to 2 messages" in apply(secured, text % 0, code=USAGE).err
    assert topics_of(secured)["log"]["config"] == {"retention.ms": "3600000"}


def test_a_user_rotates_passwords_but_cannot_lock_themselves_out(secured: Cluster) -> None:
    user = "users: [{name: ci, passwordEnv: PASSWORD}]\n"
    acl = "acls: [{principal: ci, cluster: true, operations: %s}]"
    apply(secured, user + acl % "all", env={"PASSWORD": "old"})
    assert "~ user ci" in apply(secured, user, env={"PASSWORD": "new\n"}).out
    secured("topic", "list", env=login("ci", "old"), code=ERROR)
    env = {**login("ci", "new"), "PASSWORD": "newer"}
    result = apply(secured, user + acl % "describe", "--prune", "acls", "--yes", env=env, code=USAGE)
    assert "would lock you out" in result.err and "this command logs in with" in result.err


def test_a_missing_password_file_is_reported(secured: Cluster, tmp_path: pathlib.Path) -> None:
    result = apply(secured, "users: [{name: admin}]", "--password-dir", tmp_path)
    assert f"not compared, because {tmp_path}/admin does not exist" in result.err


def test_a_change_that_a_link_may_undo_is_reported(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    cluster.start()
    cluster("topic", "create", "a")
    with contextlib.closing(Cluster(tmp_path / "standby")) as standby:
        standby.start()
        standby("link", "create", "old", "--source", cluster.address(), "--wait")
        assert "link old may undo" in apply(standby, "topics: [{name: a, config: {retention.ms: -1}}]").err
        prune = ("quotas: [{user: a, request_percentage: 1}]", "--prune", "quotas", "--yes")
        assert "that link old copies" in apply(standby, *prune, code=USAGE).err
        standby("link", "promote", "old")
        apply(standby, *prune)


def test_a_team_needs_rights_only_on_its_topics(secured: Cluster) -> None:
    apply(secured, """
users: [{name: team, passwordEnv: PASSWORD}]
acls: [{principal: team, topic: team., patternType: prefixed, operations: all}]""", env={"PASSWORD": "p"})
    env = login("team", "p")
    apply(secured, "topics: [{name: team.a}, {name: theirs}]", env=env, code=USAGE)
    assert "applied 2 changes" in apply(secured, "topics: [{name: team.a}, {name: team.b}]", env=env).out
    assert "team.b" in secured("export", "topics", env=env).out
    assert not secured("export", env=env, code=ERROR).out


def test_a_run_that_stops_reports_its_progress_and_can_be_repeated(secured: Cluster) -> None:
    apply(secured, """
users: [{name: half, passwordEnv: PASSWORD}]
acls:
  - {principal: half, cluster: true, subject: '*', operations: [read, describe_configs]}
  - {principal: half, subject: half.a, operations: write}""", env={"PASSWORD": "p"})
    text = """schemas: [{subject: half.a, schema: '"int"'}, {subject: half.b, schema: '"int"'}]"""
    result = apply(secured, text, "-o", "json", env=login("half", "p"), code=ERROR)
    assert [change["applied"] for change in result.json["changes"]] == [True, False]
    assert "stopped at schema half.b, after 1 of 2 changes" in result.err
    assert "applied 1 change\n" in apply(secured, text).out


def test_a_reference_follows_a_number_that_the_registry_has_skipped(secured: Cluster) -> None:
    registry_of(secured).register("piece", avro_record("Old"))
    secured("schema", "delete", "piece", "--permanent", "--yes")
    text = json.dumps({"schemas": [
        {"subject": "piece", "schema": avro_record("Piece")},
        {"subject": "whole", "schema": '["Piece"]', "references": [{"name": "Piece", "subject": "piece"}]}]})
    apply(secured, text)
    apply(secured, text, "--check")


def test_an_open_cluster_gains_partitions_and_replicas(three: Cluster) -> None:
    three.start()
    apply(three, three("export").out, "--check")
    text = "topics: [{name: a, partitions: %d, replicationFactor: %d}]"
    apply(three, text % (1, 1))
    apply(three, text % (3, 2), to=1)
    apply(three, text % (3, 2), "--check", to=2)
    assert topics_of(three) == {"a": {"name": "a", "partitions": 3, "replicationFactor": 2}}
    assert "No authorizer" in apply(three, "acls: [{principal: a, topic: a, operations: all}]", code=ERROR).err
    user, env = "users: [{name: a, passwordEnv: PASSWORD}]", {"PASSWORD": "p"}
    apply(three, user, env=env, to=2)
    assert "can't be verified" in apply(three, user, "--check", env=env, code=UNMET, to=2).err


def test_the_advertised_address_need_not_be_reachable(cluster: Cluster) -> None:
    """As for a Job in a cluster that is set up for kubectl port-forward."""
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        cluster.start("--set", f"single.endpoint=127.0.0.1:{refusing.getsockname()[1]}")
        apply(cluster, "topics: [{name: a}]", "--timeout", 10)


def test_missing_input_is_an_error(tmp_path: pathlib.Path) -> None:
    for path, message in (("-", "is empty"), (tmp_path, "no .yaml"), (tmp_path / "a.yaml", "can't read")):
        result = moldau("apply", "-f", path)
        assert result.code == USAGE and message in result.err, result
