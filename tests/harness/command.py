"""Runs the moldau program as a user would."""

import json
import os
import pathlib
import subprocess
from collections.abc import Mapping, Sequence
from typing import Any

from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS

OK, ERROR, USAGE, UNAVAILABLE, TIMEOUT = 0, 1, 2, 3, 4
UNMET = UNAVAILABLE  # the exit code of a condition that does not hold


class CommandResult:
    def __init__(self, completed: subprocess.CompletedProcess[bytes]) -> None:
        self.code = completed.returncode
        self.out = completed.stdout.decode()
        self.err = completed.stderr.decode()

    @property
    def json(self) -> Any:
        return json.loads(self.out)

    @property
    def json_lines(self) -> list[Any]:
        return [json.loads(line) for line in self.out.splitlines()]

    def __repr__(self) -> str:
        return f"exit code {self.code}\n{self.out}\n{self.err}"


def environment() -> dict[str, str]:
    out = {k: v for k, v in os.environ.items() if not k.startswith(("MOLDAU_", "KAFKA_"))}
    out["NO_COLOR"] = "1"
    out["XDG_CONFIG_HOME"] = "/nonexistent"  # no test may reach the cluster of a developer's profile
    return out


def moldau(*arguments: object, stdin: str = "", cwd: pathlib.Path | None = None, env: Mapping[str, str] | None = None,
           seconds: float = TIMEOUT_SECONDS, under: Sequence[object] = (),
           program: str | pathlib.Path = BINARY) -> CommandResult:
    """`under` is a wrapper command, such as prlimit with its options."""
    return CommandResult(
        subprocess.run([*map(str, under), program, *map(str, arguments)], input=stdin.encode(), capture_output=True,
                       cwd=cwd, env={**environment(), **(env or {})}, timeout=seconds, check=False))


def version_of(program: str | pathlib.Path) -> str:
    return subprocess.run([program, "--version"], capture_output=True, check=True, text=True).stdout.split()[-1]
