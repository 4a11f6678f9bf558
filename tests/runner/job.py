"""One test file or program, run in its own namespaces and temporary folder."""

import contextlib
import dataclasses
import enum
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence

from tests.harness import namespaces
from tests.harness.children import kill_after, spawn
from tests.harness.paths import ROOT
from tests.runner import results

# Linux gives a session with this nice value almost four times the usual share of the processors.
WHOLE_CLUSTER_NICE = -6


class Kind(enum.Enum):
    PROGRAM = enum.auto()  # GoogleTest, or a simulation that counts as one test
    PYTEST = enum.auto()
    CLIENTS = enum.auto()


@dataclasses.dataclass(frozen=True)
class Job:
    group: str
    name: str
    kind: Kind
    command: Sequence[str]
    cwd: pathlib.Path = ROOT
    timeout_seconds: float = 1800
    runs_lab: bool = False


@dataclasses.dataclass(frozen=True)
class Outcome:
    count: results.Count
    output: str
    seconds: float
    cpu_seconds: float


def run(job: Job, reports: pathlib.Path, environment: Mapping[str, str]) -> Outcome:
    """Leaves its output and report in `reports`, and its temporary files only if it fails."""
    log, report = (reports / f"{job.name.replace('/', '.')}.{suffix}" for suffix in ("log", "xml"))
    report.unlink(missing_ok=True)
    scratch = pathlib.Path(tempfile.mkdtemp(prefix="moldau-"))
    variables = {**environment, "TMPDIR": str(scratch), "TEST_TMPDIR": f"{scratch}/", "GTEST_OUTPUT": f"xml:{report}"}
    options = [f"--junitxml={report}", f"--basetemp={scratch}/pytest"] if job.kind == Kind.PYTEST else []
    started = time.monotonic()
    # Linux divides the processors among sessions, and each broker has its own. In one session, the clients of all jobs
    # would starve. Without a namespace, a job must stay where Ctrl-C reaches it, so that it stops its brokers.
    own_session = not namespaces.why_unavailable()
    with log.open("wb") as file:
        process = spawn([*namespaces.isolated(), *job.command, *options], cwd=job.cwd, env=variables,
                        stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=own_session)
    if own_session and job.runs_lab:
        _give_share_of_cluster(process.pid)
    with kill_after(process, job.timeout_seconds):
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    seconds = time.monotonic() - started
    output = log.read_text(encoding="utf-8", errors="replace")

    count = _count(job, report, output, process.returncode)
    if seconds >= job.timeout_seconds:
        output += f"{job.name} was killed after its timeout of {job.timeout_seconds:g} s\n"
    if count.failed:
        output = f"{_crashed_thread(output)}{output}The temporary files of {job.name} are in {scratch}\n"
    else:
        shutil.rmtree(scratch, ignore_errors=True)
    return Outcome(count, output, seconds, usage.ru_utime + usage.ru_stime)


def _give_share_of_cluster(pid: int) -> None:
    """The lab keeps three brokers and their clients in one session, where other tests have four. With a single share,
    its steady load would leave a program no time to start. Only root may raise a share."""
    with contextlib.suppress(OSError):
        pathlib.Path(f"/proc/{pid}/autogroup").write_text(str(WHOLE_CLUSTER_NICE), encoding="utf-8")


def _crashed_thread(output: str) -> str:
    """Returns the stacks of the thread in which Python crashed. Python prints them among those of all others."""
    return "".join(re.findall(r"^Current thread.*\n(?:  .*\n)+", output, re.MULTILINE))


def _count(job: Job, report: pathlib.Path, output: str, exit_code: int) -> results.Count:
    if job.kind == Kind.CLIENTS:
        count = results.from_client_suites(output)
    elif report.exists():
        count = results.from_junit(report)
    else:
        count = results.Count(passed=int(job.kind == Kind.PROGRAM and exit_code == 0))
    # A leak, or a crash after the last test, is in no report.
    if exit_code != 0 and not count.failed:
        count.failed.append(f"exit code {exit_code}")
    elif count == results.Count():
        count.failed.append("no test ran")
    return results.Count(count.passed, [f"{job.name}: {test}" for test in count.failed],
                         [f"{job.name}: {test}" for test in count.skipped])
