"""Remembers which unit and simulation programs have passed, so that CI can skip them (decision 66).

A result holds while these stay the same: the bytes of the program and of its shared libraries, its arguments and
environment, the runner's own files, the machine's packages, and the files of the source tree that the program read.
The program lists those itself, in base::source_tree(). Tests of whole processes depend on timing, and always run.
"""

import dataclasses
import functools
import hashlib
import json
import os
import pathlib
import re
import subprocess
import tempfile
import time
from collections.abc import Mapping

from tests.harness import namespaces, versions
from tests.harness.paths import ROOT
from tests.harness.usage import CPUS
from tests.runner import job as jobs
from tests.runner.job import Job, Kind, Outcome
from tests.runner.results import Count

# These files start and judge the programs.
RUNNER = ("tests/runner/*.py", "tests/harness/*.py", "tools/test.py", "tools/*.supp")
# A program whose result is stored sees only these variables, so that no other one can have decided it.
VARIABLES = re.compile(r"PATH|HOME|LANG|TZ|LC_\w+|LD_\w+|GTEST_\w+|MOLDAU\w*|\w+SAN_OPTIONS")


def default_folder() -> pathlib.Path:
    """Like the compiler's cache, it serves every checkout."""
    return pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "moldau/passed"


def files_at(path: pathlib.Path) -> list[pathlib.Path]:
    """Returns the path and everything below it, if it exists."""
    return [path, *sorted(path.rglob("*"))] if path.exists() else []


def file_digest(path: pathlib.Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def digest_of(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def data_digest(path: pathlib.Path) -> str:
    """Covers the names and bytes of a file or a whole folder. A missing path has a digest too."""
    return digest_of([(str(file.relative_to(path)), file.is_file() and file_digest(file)) for file in files_at(path)])


def machine() -> dict[str, object]:
    return {"packages": versions.packages(), "kernel": [os.uname().release, os.uname().machine], "user": os.geteuid(),
            "cpus": CPUS, "namespaces": not namespaces.why_unavailable()}


@dataclasses.dataclass(frozen=True)
class Entry:
    key: str
    data: dict[str, str]  # the digest of each path that the program asked for
    passed: int


class Cache:
    """Keeps one file for each program, with the last run in which all of its tests passed."""

    def __init__(self, folder: pathlib.Path, root: pathlib.Path = ROOT) -> None:
        self.folder, self.root = folder, root
        folder.mkdir(parents=True, exist_ok=True)
        runner = {str(path.relative_to(root)): file_digest(path) for pattern in RUNNER for path in root.glob(pattern)}
        self._shared_key = digest_of([runner, machine()])
        self._library_digest = functools.cache(file_digest)

    def run(self, job: Job, reports: pathlib.Path, environment: Mapping[str, str]) -> Outcome:
        """Like job.run(), unless the program has passed before."""
        if job.kind != Kind.PROGRAM:
            return jobs.run(job, reports, environment)
        variables = {name: value for name, value in environment.items() if VARIABLES.fullmatch(name)}
        started_ns, key = time.time_ns(), self._key(job, variables)
        if passed := self._passed_before(job, key):
            return Outcome(Count(cached=passed), "", 0, 0)
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as data_list:
            outcome = jobs.run(job, reports, {**variables, "TEST_DATA_LIST": data_list.name})
            data = {name: data_digest(self.root / name) for name in set(data_list.read().splitlines())}
        # An edit during the run may have come too late for it.
        inputs = [pathlib.Path(job.command[0]), *(file for name in data for file in files_at(self.root / name))]
        is_current = all(file.stat().st_ctime_ns <= started_ns for file in inputs)
        if is_current and not outcome.count.failed and not outcome.count.skipped:
            self._store(job, Entry(key, data, outcome.count.passed))
        return outcome

    def _key(self, job: Job, variables: Mapping[str, str]) -> str:
        program, *arguments = job.command
        linked = subprocess.run(["ldd", program], env=variables, capture_output=True, text=True, check=False).stdout
        libraries = [self._library_digest(pathlib.Path(path)) for path in re.findall(r"(/.*) \(0x", linked)]
        settings = json.dumps([arguments, str(job.cwd), job.timeout_seconds, variables], sort_keys=True)
        return digest_of([self._shared_key, file_digest(pathlib.Path(program)), libraries,
                          settings.replace(str(self.root), "")])

    def _passed_before(self, job: Job, key: str) -> int:
        """Returns how many tests passed with this key and today's data, or 0."""
        try:
            entry = Entry(**json.loads((self.folder / job.name).read_text(encoding="utf-8")))
        except (FileNotFoundError, ValueError, TypeError):  # none, or torn by a crash
            return 0
        holds = entry.key == key and all(data_digest(self.root / name) == old for name, old in entry.data.items())
        return entry.passed if holds else 0

    def _store(self, job: Job, entry: Entry) -> None:
        (self.folder / job.name).write_text(json.dumps(dataclasses.asdict(entry)), encoding="utf-8")
