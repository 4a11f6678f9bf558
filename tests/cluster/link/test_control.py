"""The controller's part of a link: secrets, guards, and a cut-over that outlives every process."""

import contextlib
import pathlib
import re
from collections.abc import Iterator

from tests.harness.command import OK
from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.harness.waiting import wait_until
from tests.support.link import link_status, running_moldau, wait_for_end


@contextlib.contextmanager
def running_secured(folder: pathlib.Path) -> Iterator[Cluster]:
    with contextlib.closing(Cluster(folder, secure=True)) as cluster:
        cluster.start()
        yield cluster


def refusal(cluster: Cluster, *arguments: object) -> str:
    result = cluster.run(*arguments)
    assert result.code != OK, result
    return result.err


def test_secrets_are_never_shown_or_sent_elsewhere(tmp_path: pathlib.Path) -> None:
    with running_secured(tmp_path / "source") as source, running_secured(tmp_path / "destination") as destination:
        properties = source.folder / "client.properties"
        (password,) = set(re.findall(r'password="?([^"\s;]+)', properties.read_text(encoding="utf-8")))
        wrong = source.folder / "wrong.properties"
        wrong.write_text(properties.read_text(encoding="utf-8").replace(password, "not-it"), encoding="utf-8")
        create = ("link", "create", "old", "--source", source.address(), "--source-config")
        refusal(destination, *create, properties, "--set", f"sasl.pasword={password}")
        assert "can't use the source" in refusal(destination, *create, wrong)
        source("topic", "create", "orders", "-p", 1)
        source.produce("orders", ["a"])
        destination(*create, properties, "--wait")
        assert "again, or delete it" in refusal(destination, "link", "alter", "old", "--source", destination.address())

        def audited() -> str:
            found = destination.run("audit", "-o", "json", "--resource", "link:old").out
            return found if "succeeded" in found and "sasl.pasword" in found else ""
        trail = wait_until(audited, "the first rejection and the creation are audited")
        assert source.address() in trail
        assert "link old created" in destination.log()
        for text in (trail, destination.log(), destination("link", "status", "old", "-o", "json").out):
            assert password not in text


def test_a_link_needs_another_cluster_and_known_options(source: Cluster, destination: Cluster) -> None:
    create = ("link", "create", "bad", "--source")
    assert "this cluster itself" in refusal(destination, *create, destination.address())
    assert "can't use the source" in refusal(destination, *create, f"localhost:{free_port()}")
    assert "no option sync.acl" in refusal(destination, *create, source.address(), "--set", "sync.acl=false")
    assert "sync.acls must be" in refusal(destination, *create, source.address(), "--set", "sync.acls=no")
    assert destination("link", "list", "-o", "json").json == []


def test_a_copy_is_deleted_only_while_paused_and_is_then_copied_again(source: Cluster, destination: Cluster) -> None:
    source("topic", "create", "again", "-p", 1)
    source.produce("again", ["a", "b"])
    destination("link", "create", "again", "--source", source.address(), "--topic", "again", "--wait")
    assert "read-only copy of link again" in refusal(destination, "topic", "alter", "again", "-p", 2)
    assert "moldau link pause again" in refusal(destination, "topic", "delete", "again")
    destination("link", "pause", "again")
    destination("topic", "delete", "again")
    destination("link", "resume", "again")
    wait_for_end(destination, "again", "again", 2)
    assert destination.consume("again") == ["a", "b"]


def test_a_failover_ends_after_every_process_was_killed(source: Cluster, tmp_path: pathlib.Path) -> None:
    source("topic", "create", "held", "-p", 3)
    for partition in range(3):
        source.produce("held", [f"old {partition}"], "-p", partition)
    with running_moldau(tmp_path / "cluster", brokers=3) as cluster:
        cluster("link", "create", "held", "--source", source.address(), "--topic", "held",
                "--set", "replication.factor=1", "--wait")
        # Its partition has no other replica, so the topic can't leave `stopping`.
        cluster.local("kill", 2)
        wait_until(cluster.voters, "the others have an active controller")
        refusal(cluster, "link", "failover", "held", "--yes", "--timeout", 1)

        def state() -> str:
            return str(link_status(cluster, "held")["topics"][0]["state"])
        assert state() == "stopping"
        for broker in (0, 1):
            cluster.local("kill", broker)
        cluster.start()
        wait_until(lambda: state() == "writable", "the cut-over has ended")
        for partition in range(3):
            cluster.produce("held", ["new"], "-p", partition)
            assert cluster.consume("held", "-p", partition) == [f"old {partition}", "new"]
