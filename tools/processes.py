"""The groups of ./dev test that start whole processes. They mostly wait, so several groups run in parallel."""

import concurrent.futures
import functools
import os
import pathlib
import queue
import re
import shutil
import subprocess
import xml.etree.ElementTree
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[1]
TESTS = ROOT / "tests"
REPORTS = ROOT / "build/release/reports"
GROUPS = ("clients", "deploy", "programs", "twin", "released", "cli")

# One worker more than processors keeps them all busy. Each needs its own port range, and there are five.
WORKERS = min((os.cpu_count() or 1) + 1, 5)
FIRST_PORT, PORTS = 21610, 80
# The slowest files of the cli group. They run first, so that no worker is left with one at the end.
LONGEST = ("lab/test_chaos", "controller/test_three_brokers", "storage/test_bad_disk", "replication/test_replication",
           "replication/test_lost_leaders", "storage/test_descriptors")


class Result(NamedTuple):
    """A test run's output, its number of passed tests, and the names of the others."""

    printed: str
    passed: int
    failed: list[str]
    skipped: list[str]


def run(command: Sequence[str | pathlib.Path], first_port: int) -> str:
    """Runs a Python program and returns its output."""
    environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1", "FIRST_TEST_PORT": str(first_port)}
    return subprocess.run(["/usr/bin/python3", *command], cwd=ROOT, env=environment, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def pytest(report: pathlib.Path, *arguments: str | pathlib.Path, first_port: int = FIRST_PORT) -> Result:
    report.parent.mkdir(parents=True, exist_ok=True)
    report.unlink(missing_ok=True)
    printed = run(["-m", "pytest", "-q", "-p", "no:cacheprovider", "-rfE", "--durations=5", "--durations-min=5",
                   f"--junitxml={report}", *arguments], first_port)
    if not report.exists():
        return Result(printed, 0, [f"{report.stem}: pytest itself failed"], [])
    passed = 0
    failed, skipped = [], []
    for case in xml.etree.ElementTree.parse(report).getroot().iter("testcase"):
        name = f"{case.get('classname')}.{case.get('name')}"
        reason = case.find("skipped")
        if case.find("failure") is not None or case.find("error") is not None:
            failed.append(name)
        elif reason is not None:
            skipped.append(f"{name}: {reason.get('message')}")
        else:
            passed += 1
    return Result(printed, passed, failed, skipped)


def clients(first_port: int) -> Result:
    """Runs the client suites against an unsecured broker, then against one with TLS, authentication and ACLs."""
    results = [clients_of(broker, first_port) for broker in ("moldau", "secured")]
    return Result("".join(result.printed for result in results), sum(result.passed for result in results),
                  [name for result in results for name in result.failed],
                  [name for result in results for name in result.skipped])


def clients_of(broker: str, first_port: int) -> Result:
    printed = run(["-m", "tests.clients.run", "--broker", broker], first_port)
    failed = [f"client {name} ({broker})" for name in re.findall(r"^failed: (.*)", printed, re.MULTILINE)]
    skipped = [f"client {name}" for name in re.findall(r"^skipped: (.*)", printed, re.MULTILINE)]
    closing = re.search(r"^(\d+) passed, \d+ failed, \d+ skipped\n\Z", printed, re.MULTILINE)
    if not closing:
        return Result(printed, 0, [*failed, "tests/clients/run.py: ended without a count"], skipped)
    # Drop the line of counts: only the overall total is printed.
    return Result(printed[:closing.start()], int(closing[1]), failed, skipped)


def cli_files() -> list[pathlib.Path]:
    longest = [TESTS / f"cluster/{name}.py" for name in LONGEST]
    return [*longest, *sorted({*TESTS.glob("cluster/**/test_*.py")} - {*longest})]


def runs(group: str) -> Iterator[Callable[..., Result]]:
    """The runs that make up a group: one, or several that share its tests."""
    if group == "clients":
        yield clients
    elif group == "cli":
        turns = REPORTS / "turns"
        shutil.rmtree(turns, ignore_errors=True)
        turns.mkdir(parents=True)
        for share in range(WORKERS):
            yield functools.partial(pytest, REPORTS / f"cli-{share}.xml", "--turns", turns, *cli_files())
    else:
        yield functools.partial(pytest, REPORTS / f"{group}.xml", *sorted((TESTS / group).glob("test_*.py")))


def side_by_side(groups: Sequence[str]) -> Iterator[tuple[str, Result]]:
    """Yields (group, result) as each run finishes."""
    free: queue.SimpleQueue[int] = queue.SimpleQueue()
    for worker in range(WORKERS):
        free.put(FIRST_PORT + worker * PORTS)

    def work(tests: Callable[..., Result]) -> Result:
        first_port = free.get()
        try:
            return tests(first_port=first_port)
        finally:
            free.put(first_port)

    pool = concurrent.futures.ThreadPoolExecutor(WORKERS)
    try:
        # Groups that can't be split start first; a worker that finishes one then helps with the rest.
        running = {pool.submit(work, tests): group for group in GROUPS if group in groups for tests in runs(group)}
        for future in concurrent.futures.as_completed(running):
            yield running[future], future.result()
    finally:
        pool.shutdown(cancel_futures=True)
