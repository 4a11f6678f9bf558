"""The controller's part of a link: secrets and guards."""

import pathlib
import re

from tests.harness.command import OK, USAGE
from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.harness.waiting import wait_until
from tests.support.link import create_link, running_moldau, wait_for_end


def refusal(cluster: Cluster, *arguments: object) -> str:
    result = cluster.run(*arguments)
    assert result.code != OK, result
    return result.err


def test_a_secured_source_is_checked_copied_and_verified_and_no_secret_is_shown(tmp_path: pathlib.Path) -> None:
    with (running_moldau(tmp_path / "source", secure=True) as source,
          running_moldau(tmp_path / "destination", secure=True) as destination):
        properties = source.folder / "client.properties"
        (password,) = set(re.findall(r'password="?([^"\s;]+)', properties.read_text(encoding="utf-8")))
        wrong = source.folder / "wrong.properties"
        wrong.write_text(properties.read_text(encoding="utf-8").replace(password, "not-it"), encoding="utf-8")
        create = ("link", "create", "old", "--source", source.address(), "--source-config")
        refusal(destination, *create, properties, "--set", f"sasl.pasword={password}")
        assert "can't use the source" in refusal(destination, *create, wrong)
        source("topic", "create", "orders", "-p", 1)
        source.produce("orders", ["a"])
        check = ("link", "check", "--source", source.address(), "-o", "json")
        checked = destination(*check, "--source-config", properties)
        assert checked.json["records"] == 1
        assert [finding["text"] for finding in checked.json["findings"]] == [
            "a link can't read the passwords of 1 SCRAM user"]
        rejected = refusal(destination, *check, "--source-config", wrong)
        assert "source" in rejected and "admin" in rejected
        destination(*create, properties)
        wait_for_end(destination, "orders", 1)
        verified = destination("link", "verify", "old", "--source-config", properties)
        assert "no differences in 1 record" in verified.out
        assert "--source-config" in destination("link", "verify", "old", code=USAGE).err
        assert "again, or delete it" in refusal(destination, "link", "alter", "old", "--source", destination.address())

        def audited() -> str:
            found = destination.run("audit", "-o", "json", "--resource", "link:old").out
            return found if "succeeded" in found and "sasl.pasword" in found else ""
        trail = wait_until(audited, "the first rejection and the creation are audited")
        assert source.address() in trail
        assert "link old created" in destination.log()
        for text in (trail, destination.log(), destination("link", "status", "old", "-o", "json").out, repr(checked),
                     repr(verified)):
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
    create_link(destination, "again", source.address(), "again")
    wait_for_end(destination, "again", 2)
    assert "read-only copy of link again" in refusal(destination, "topic", "alter", "again", "-p", 2)
    assert "moldau link pause again" in refusal(destination, "topic", "delete", "again")
    destination("link", "pause", "again")
    destination("topic", "delete", "again")
    destination("link", "resume", "again")
    wait_for_end(destination, "again", 2)
    assert destination.consume("again") == ["a", "b"]
