"""The ACLs and quotas that a link copies are audited and verified."""

import pathlib

from tests.harness.command import UNMET
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.link import create_link, running_moldau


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

        destination("link", "pause", "old")
        source("acl", "deny", "bob", "--operation", "read", "--topic", "orders")
        source("quota", "set", "--user", "ann", "producer_byte_rate=3333")
        acl, quota = destination("link", "verify", "old", *login, "-o", "json", code=UNMET).json["differences"]
        assert "User:bob" in acl and "3333 at the source, and 2222 here" in quota
