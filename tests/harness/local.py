"""Clusters that the product launches itself with `moldau local`, driven through the command line."""

import pathlib
from collections.abc import Sequence
from typing import Any

from tests.harness.command import OK, CommandResult, moldau
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS
from tests.support import wire
from tests.support.login import Login

# A test that counts on a deleted topic needs this option, because the machine's own disk may be nearly full.
KEEP_DELETED_TOPICS = "deleted.topic.min.free.percent=0"


class Cluster:
    """A local cluster in a directory of its own. Keyword arguments in `how` are those of command.moldau()."""

    def __init__(self, folder: pathlib.Path, brokers: int = 1, secure: bool = False, port: int | None = None,
                 program: str | pathlib.Path = BINARY) -> None:
        self.folder = pathlib.Path(folder)
        self.program = program
        self.brokers = brokers
        self.secure = secure
        self.login = ["--command-config", self.folder / "client.properties"] if secure else []
        self.port = port or free_port(brokers)

    def address(self, broker: int = 0) -> str:
        return f"localhost:{self.port + broker}"

    def connect(self, broker: int = 0) -> wire.Connection:
        """A client connection whose timeout is long enough for the cluster to fence a broker."""
        login = Login(self.folder / "client.properties") if self.secure else None
        connection = wire.Connection(self.port + broker, login=login)
        connection.socket.settimeout(60)
        return connection

    def __call__(self, *arguments: object, code: int = OK, to: int = 0, **how: Any) -> CommandResult:
        """Runs a client command against broker `to`, and checks its exit code."""
        result = self.run(*arguments, to=to, **how)
        assert result.code == code, result
        return result

    def run(self, *arguments: object, to: int = 0, **how: Any) -> CommandResult:
        """The same, without checking the exit code."""
        brokers = [] if "-b" in arguments else ["-b", self.address(to)]
        return self._moldau(*arguments, *brokers, *self.login, **how)

    def local(self, verb: str, *arguments: object, code: int = OK, **how: Any) -> CommandResult:
        result = self._moldau("local", verb, *arguments, "--dir", self.folder, **how)
        assert result.code == code, result
        return result

    def start(self, *arguments: object, **how: Any) -> CommandResult:
        return self.local("start", "--detach", "--brokers", self.brokers, "--port", self.port,
                          "--timeout", TIMEOUT_SECONDS, *(["--secure"] if self.secure else []), *arguments, **how)

    def broker(self, broker: int = 0) -> Any:
        """The status row of a broker."""
        return self.status()[broker]

    def status(self) -> Any:
        return self.local("status", "-o", "json").json

    def log(self, broker: int = 0) -> str:
        """Everything that a broker has logged since the cluster was created."""
        return "".join(p.read_text(encoding="utf-8") for p in self.folder.glob(f"broker-{broker}/*.log"))

    def voters(self, to: int = 0) -> list[int]:
        """The voting controllers as broker `to` reports them; empty while they have no leader."""
        result = self.run("controller", "status", "-o", "json", "--timeout", 5, to=to)
        members = result.json["members"] if result.code == OK else []
        return sorted(m["node"] for m in members if m["role"] in ("leader", "voter"))

    def produce(self, topic: str, values: Sequence[str], *arguments: object) -> None:
        result = self("produce", topic, "-o", "json", *arguments, stdin="\n".join(values) + "\n")
        assert result.json["produced"] == len(values), result

    def consume(self, topic: str, *arguments: object) -> list[str]:
        """All values from the beginning."""
        return self("consume", topic, "-e", *arguments).out.splitlines()

    def close(self) -> None:
        if self.folder.exists() and any(self.folder.glob("broker-*")):
            self._moldau("local", "stop", "--dir", self.folder)

    def _moldau(self, *arguments: object, **how: Any) -> CommandResult:
        return moldau(*arguments, **{"program": self.program, **how})
