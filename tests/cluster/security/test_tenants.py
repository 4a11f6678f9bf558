"""The limits for tenants, from a user's command to the controller (docs/tenants.md)."""

import pytest

from tests.harness.command import ERROR, OK, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.calls import metadata
from tests.support.users import login_of
from tests.support.wire import Connection

POLICY_VIOLATION = 44


@pytest.fixture(scope="module")
def secured(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", secure=True)
    cluster.start("--set=auto.create.topics.enable=true")
    cluster("broker", "alter", "--all", "--set", "user.max.partitions=4", "--set", "topic.max.partitions=6",
            "--set", "user.max.partitions.overrides=User:bob:5",
            "--set", "topic.config.limits=retention.ms=..86400000,cleanup.policy=delete")
    yield cluster
    cluster.close()


class Tenant:
    """A user who may do anything with the topics that begin with its name."""

    def __init__(self, cluster, folder, user):
        (folder / user).mkdir()
        self.cluster, self.login = cluster, login_of(cluster, folder / user, user)
        cluster("acl", "allow", user, "--operation", "all", "--topic", f"{user}.",
                "--resource-pattern-type", "prefixed")

    def __call__(self, *arguments, code=OK):
        result = moldau(*arguments, "-b", self.cluster.address(), "--command-config", self.login.path)
        assert result.code == code, result
        return result


def test_each_user_has_its_own_partitions(secured, tmp_path):
    ann, bob = Tenant(secured, tmp_path, "ann"), Tenant(secured, tmp_path, "bob")
    bob("topic", "create", "bob.a", "-p", 5)
    ann("topic", "create", "ann.a", "-p", 3)
    refusal = ann("topic", "create", "ann.b", "-p", 2, code=ERROR).err
    assert "User:ann may create or alter would have 5 partitions, and may have at most 4" in refusal
    assert "user.max.partitions" in ann("topic", "alter", "ann.a", "-p", 5, "--yes", code=ERROR).err
    ann("topic", "alter", "ann.a", "-p", 4, "--yes")
    secured("topic", "create", "ann.by-a-super-user", "-p", 6)
    secured("topic", "delete", "ann.a", "ann.by-a-super-user", "--yes")
    ann("topic", "create", "ann.b", "-p", 4)


def test_automatic_creation_has_the_same_limit(secured, tmp_path):
    carl = Tenant(secured, tmp_path, "carl")
    carl("topic", "create", "carl.a", "-p", 4)
    with Connection(secured.port, login=carl.login) as connection:
        assert metadata(connection, "carl.b") == [POLICY_VIOLATION]
    wait_until(lambda: "[carl.b] topic not auto-created" in secured.log(), "the reason is logged")


def test_limits_that_could_not_work_are_rejected(secured):
    assert "set it for all brokers" in secured("broker", "alter", 0, "--set", "topic.max.partitions=2", code=ERROR).err
    contradiction = ("--set", "topic.min.replication.factor=3", "--set", "topic.max.replication.factor=2")
    assert "no topic could be created" in secured("broker", "alter", "--all", *contradiction, code=ERROR).err


def test_the_limits_of_a_topic_apply_to_super_users_too(secured):
    assert "topic.max.partitions" in secured("topic", "create", "wide", "-p", 7, code=ERROR).err
    secured("topic", "create", "kept", "--set", "retention.ms=1d")
    refusal = secured("topic", "alter", "kept", "--set", "retention.ms=-1", code=ERROR).err
    assert "topic.config.limits has retention.ms=..86400000" in refusal


def test_groups_work_although_their_topic_is_beyond_the_limits(secured):
    secured("topic", "create", "bills")
    secured("group", "seek", "billing", "bills", "--to", "beginning")


def test_a_misspelled_limit_is_rejected(secured, tmp_path):
    setting = "topic.config.limits=retension.ms=..5"
    (tmp_path / "server.properties").write_text(setting + "\n", encoding="utf-8")
    for result in (secured.run("broker", "alter", "--all", "--set", setting),
                   moldau("config", "check", "--config", tmp_path / "server.properties")):
        assert result.code != OK and "did you mean retention.ms?" in result.err, result
