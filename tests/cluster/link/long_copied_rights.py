"""The ACLs and quotas that a link copies are audited and verified."""

import pathlib

from tests.harness.command import UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.link import QUICK, create_link, properties_of, running_moldau, wait_for_end, wait_for_note


def changes_by_link(cluster: Cluster) -> list[tuple[str, str]]:
    records = cluster.run("audit", "-o", "json").json_lines
    return sorted((row["operation"], row["resource"]) for row in records if row["principal"] == "Link:old")


def test_copied_rights_are_audited_and_verified(tmp_path: pathlib.Path) -> None:
    with (running_moldau(tmp_path / "source", secure=True) as source,
          running_moldau(tmp_path / "destination", secure=True) as destination):
        login = ("--source-config", source.folder / "client.properties")
        source("acl", "allow", "ann", "--operation", "read", "--topic", "orders")
        source("quota", "set", "--user", "ann", "producer_byte_rate=2222")
        create_link(destination, "old", source.address(), "orders", *login)
        expected = [("AlterClientQuotas", "user=ann"), ("CreateAcls", "orders")]
        wait_until(lambda: changes_by_link(destination) == expected, "both are audited")
        destination("link", "verify", "old", *login)
        source("acl", "remove", "ann", "--topic", "orders")
        wait_until(lambda: changes_by_link(destination) == [*expected, ("DeleteAcls", "orders")], "so is the removal")

        source("topic", "create", "orders", "-p", 1)
        source("user", "create", "reader", stdin="secret\n")
        reader = properties_of(source, "reader", "secret", tmp_path / "reader.properties")
        report = destination("link", "check", "--source", source.address(), "--source-config", reader)
        assert "may not describe all groups" in report.out
        wait_for_end(destination, "orders", 0)

        destination("link", "pause", "old")
        source("acl", "deny", "bob", "--operation", "read", "--topic", "orders")
        source("quota", "set", "--user", "ann", "producer_byte_rate=3333")
        acl, quota = destination("link", "verify", "old", *login, "-o", "json", code=UNMET).json["differences"]
        assert "User:bob" in acl and "3333 at the source, and 2222 here" in quota

        destination("link", "failover", "old", "--yes")
        login = ("--source-config", destination.folder / "client.properties")
        source("link", "reverse", "back", "--source", destination.address(), *login, "--yes", *QUICK)
        wait_for_note(source, "back", "acls", "User:bob on orders")
        assert "only this cluster has it" in source("link", "verify", "back", *login, code=UNMET).err
