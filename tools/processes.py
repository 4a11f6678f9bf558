"""The groups of ./dev test that start whole processes. These mostly wait, so several groups are run side by side."""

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

# One more than there are processors keeps them busy. Each has ports of its own, of which there are not more.
WORKERS = min((os.cpu_count() or 1) + 1, 5)
FIRST_PORT, PORTS = 21610, 80
# Files of cli. They come first, so that nobody is left alone with one of them at the end.
LONGEST = ("chaos", "three_brokers", "bad_disk", "replication", "lost_leaders", "descriptors")


class Result(NamedTuple):
    """What a run of tests printed, how many passed, and the names of the others."""

    printed: str
    passed: int
    failed: list[str]
    skipped: list[str]


def run(command: Sequence[str | pathlib.Path], first_port: int) -> str:
    """What that Python program prints."""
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
    """On an open broker, then on one with TLS, log-ins and ACLs."""
    results = [clients_of(broker, first_port) for broker in ("moldau", "secured")]
    return Result("".join(one.printed for one in results), sum(one.passed for one in results),
                  [name for one in results for name in one.failed], [name for one in results for name in one.skipped])


def clients_of(broker: str, first_port: int) -> Result:
    printed = run([TESTS / "clients/run.py", "--broker", broker], first_port)
    failed = [f"client {name} ({broker})" for name in re.findall(r"^failed: (.*)", printed, re.MULTILINE)]
    skipped = [f"client {name}" for name in re.findall(r"^skipped: (.*)", printed, re.MULTILINE)]
    closing = re.search(r"^(\d+) passed, \d+ failed, \d+ skipped\n\Z", printed, re.MULTILINE)
    if not closing:
        return Result(printed, 0, [*failed, "tests/clients/run.py: ended without a count"], skipped)
    # The one line of counts is for the end of everything.
    return Result(printed[:closing.start()], int(closing[1]), failed, skipped)


def cli_files() -> list[pathlib.Path]:
    longest = [TESTS / f"cluster/test_{name}.py" for name in LONGEST]
    return [*longest, *sorted({*TESTS.glob("cluster/test_*.py")} - {*longest})]


def runs(group: str) -> Iterator[Callable[..., Result]]:
    """What runs its tests: one program, or several that share them."""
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
    """(group, result) as soon as a run has ended."""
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
        # What can't be shared begins at once; who has done with it helps with the rest.
        running = {pool.submit(work, tests): group for group in GROUPS if group in groups for tests in runs(group)}
        for ended in concurrent.futures.as_completed(running):
            yield running[ended], ended.result()
    finally:
        pool.shutdown(cancel_futures=True)
