"""The last result of each stage. The file is tracked, so that another machine can resume."""

import dataclasses
import enum
import functools
import json

from tools.qualify.inputs import tool_versions
from tools.qualify.revision import Revision
from tools.qualify.stages import Stage


class Status(enum.StrEnum):
    PASSED = "passed"
    FAILED = "failed"
    STALE = "stale"
    NOT_RUN = "not run"


@dataclasses.dataclass(frozen=True)
class Result:
    command: str
    commit: str
    passed: bool
    summary: str
    code: str = ""  # Revision.key_of()
    seconds: int | None = None
    cores: int | None = None
    earlier_failures: int = 0  # with the same inputs
    tools: str = ""  # NAME=VERSION of each tool that it ran with, separated by semicolons


class Results:
    def __init__(self, revision: Revision) -> None:
        self.revision = revision
        self.path = revision.root / "docs/evidence.json"
        stored = json.loads(self.path.read_text(encoding="utf-8")) if self.path.exists() else {}
        self.by_stage = {name: Result(**fields) for name, fields in stored.items()}
        self._tool_versions = functools.cache(tool_versions)

    def status(self, stage: Stage) -> Status:
        result = self.by_stage.get(stage.name)
        if not result:
            return Status.NOT_RUN
        if result.code != self.revision.key_of(stage) or self._has_other_tools(stage, result):
            return Status.STALE
        return Status.PASSED if result.passed else Status.FAILED

    def _has_other_tools(self, stage: Stage, result: Result) -> bool:
        """A tool that this machine lacks does not count, because another machine may have run the stage."""
        installed = self._tool_versions(stage.packages)
        used = (entry.partition("=") for entry in result.tools.split(";"))
        return any(installed.get(name, version) != version for name, _, version in used)

    def record(self, stage: Stage, result: Result) -> None:
        self._tool_versions.cache_clear()  # the stage may have installed packages
        tools = ";".join(f"{name}={version}" for name, version in self._tool_versions(stage.packages).items())
        result = dataclasses.replace(result, tools=tools)
        if self.status(stage) in (Status.PASSED, Status.FAILED):
            last = self.by_stage[stage.name]
            result = dataclasses.replace(result, earlier_failures=last.earlier_failures + (not last.passed))
        self.by_stage[stage.name] = result
        stored = {name: dataclasses.asdict(found) for name, found in sorted(self.by_stage.items())}
        temporary = self.path.with_suffix(".tmp")
        temporary.write_text(json.dumps(stored, indent=1) + "\n", encoding="utf-8")
        temporary.replace(self.path)
