"""Users, ACLs and quotas of a secured cluster, which no step of an upgrade may change."""

import pathlib
import re
from typing import Any

from tests.harness.command import OK, CommandResult, moldau
from tests.upgrade.lab import ALL, PATIENCE_SECONDS, Broken, Lab, wait_for

PASSWORD = "a secret"
DELETED = "founder"  # in initial.users, which stays as it is
READABLE, FORBIDDEN = "chaos-a", "chaos-b"
GRANTS = [
    ["acl", "allow", "load", "--operation", "all", "--topic", "*", "--group", "*", "--transactional-id", "*"],
    ["acl", "allow", "load", "--operation", "describe", "--cluster"],
    ["acl", "allow", "reader", "--operation", "describe", "--topic", "*"],
    ["acl", "deny", "reader", "--operation", "describe", "--topic", FORBIDDEN],
    ["quota", "set", "--user", "load", "producer_byte_rate=100000000"],
    ["quota", "set", "--default", "user", "consumer_byte_rate=100000000"],
]


class Access:
    """Must be constructed before the cluster's first start."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.expected: list[Any] = []
        lab.cluster.folder.mkdir(parents=True)
        users = lab.cluster.folder / "initial.users"
        users.touch(mode=0o600)
        users.write_text(f"admin={PASSWORD}\n{DELETED}={PASSWORD}\n", encoding="ascii")

    def grant(self) -> None:
        """Creates the users, ACLs and quotas. The load then runs as a user whose rights come from ACLs."""
        if not self._accepts(DELETED, ALL[0]):
            raise Broken(f"{DELETED} of initial.users can't log in")
        for user in ("load", "reader"):
            self.lab.cluster("user", "create", user, stdin=f"{PASSWORD}\n")
        self.lab.admin("user", "delete", DELETED)
        for command in GRANTS:
            self.lab.admin(*command)
        self.lab.workload_login = ["--command-config", self._settings("load")]
        wait_for(lambda: len({str(self._stored(broker)) for broker in ALL}) == 1, PATIENCE_SECONDS,
                 Broken("the brokers don't agree on users, ACLs and quotas"))
        self.expected = self._stored(ALL[0])
        self.check()

    def check(self) -> None:
        """Checks that every broker still has the same users, ACLs and quotas, and enforces them."""
        for broker in ALL:
            stored = self._stored(broker)
            if stored != self.expected:
                raise Broken(f"broker {broker} has {stored} instead of {self.expected}")
            if self._accepts(DELETED, broker):
                raise Broken(f"broker {broker} accepts the deleted user {DELETED}")
            listed = self._list_topics("reader", broker)
            if READABLE not in listed.out or FORBIDDEN in listed.out:
                raise Broken(f"broker {broker} does not enforce the ACLs of reader: {listed}")

    def _stored(self, broker: int) -> list[Any]:
        return [self.lab.cluster(kind, "list", "-o", "json", to=broker).json for kind in ("user", "acl", "quota")]

    def _accepts(self, user: str, broker: int) -> bool:
        result = self._list_topics(user, broker)
        if result.code != OK and "refuses the log-in" not in result.err:
            raise Broken(f"broker {broker} neither accepts nor refuses {user}: {result}")
        return bool(result.code == OK)

    def _list_topics(self, user: str, broker: int) -> CommandResult:
        return moldau("topic", "list", "-b", self.lab.cluster.address(broker), "--command-config", self._settings(user))

    def _settings(self, user: str) -> pathlib.Path:
        admin = (self.lab.cluster.folder / "client.properties").read_text(encoding="utf-8")
        path: pathlib.Path = self.lab.folder / f"{user}.properties"
        path.write_text(re.sub('username="[^"]*"', f'username="{user}"', admin), encoding="utf-8")
        return path
