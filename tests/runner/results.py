"""Counts tests from the reports that their programs leave."""

import dataclasses
import pathlib
import re
import xml.etree.ElementTree


@dataclasses.dataclass
class Count:
    passed: int = 0
    failed: list[str] = dataclasses.field(default_factory=list)
    skipped: list[str] = dataclasses.field(default_factory=list)  # each with its reason
    cached: int = 0  # passed in an earlier run, and not run again

    def add(self, other: Count) -> None:
        self.passed += other.passed
        self.failed += other.failed
        self.skipped += other.skipped
        self.cached += other.cached

    def __str__(self) -> str:
        counts = f"{self.passed} passed, {len(self.failed)} failed, {len(self.skipped)} skipped"
        return f"{counts}, {self.cached} cached" if self.cached else counts


def from_junit(report: pathlib.Path) -> Count:
    """Reads the XML of pytest or GoogleTest."""
    count = Count()
    for case in xml.etree.ElementTree.parse(report).getroot().iter("testcase"):
        name = f"{case.get('classname')}.{case.get('name')}"
        if case.find("failure") is not None or case.find("error") is not None:
            count.failed.append(name)
        elif (skip := case.find("skipped")) is not None:
            count.skipped.append(f"{name}: {' '.join(skip.get('message', '').split())}")
        elif case.get("status") == "notrun":
            count.skipped.append(f"{name}: disabled in the source")
        else:
            count.passed += 1
    return count


def from_client_suites(output: str) -> Count:
    """Reads the closing lines of tests/clients/run.py."""
    passed = re.findall(r"^(\d+) passed, \d+ failed, \d+ skipped$", output, re.MULTILINE)
    return Count(sum(map(int, passed)), re.findall(r"^failed: (.*)", output, re.MULTILINE),
                 re.findall(r"^skipped: (.*)", output, re.MULTILINE))
