"""The verdict of ./dev conformance, and its list of failures against docs/compatibility.md."""

import collections
import re

import pytest

from tests.conformance import run, verdict
from tests.harness.paths import ROOT

ENTRY = """
[[failure]]
internals = "logs"
reason = "It reads a broker's log object."
message = "only a JVM"
tests = ["LogTest.testRoll[2]"]
"""
KNOWN = verdict.parse(f'total = 3\n{ENTRY}')
CLASSES = {name: f"kafka.{name}" for name in ("LogTest", "LogTest$Nested", "JoinTest")}
AS_LISTED = {"LogTest.testRoll[1]": "", "LogTest.testRoll[2]": "Error: only a JVM has logs", "JoinTest.testJoin": ""}
PAGE = (ROOT / "docs/compatibility.md").read_text(encoding="utf-8")


def test_a_run_passes_if_exactly_the_listed_tests_fail() -> None:
    assert run.problems(AS_LISTED, [], CLASSES, KNOWN) == []


@pytest.mark.parametrize(("change", "problem"), [
    ({"JoinTest.testJoin": "expected 1"}, "JoinTest.testJoin failed: expected 1"),
    ({"LogTest.testRoll[2]": ""}, "LogTest.testRoll[2] passed: remove it"),
    ({"LogTest.testRoll[2]": "timed out"}, "is listed as failing with /only a JVM/, but failed with: timed out"),
    ({"JoinTest.testNew": ""}, "4 tests ran, but failures.toml expects 3"),
])
def test_any_other_result_fails_the_run(change: dict[str, str], problem: str) -> None:
    [found] = run.problems(AS_LISTED | change, [], CLASSES, KNOWN)
    assert problem in found


@pytest.mark.parametrize("names", [[], ["LogTest"], ["Log"], ["LogTest.testRoll"]])
def test_a_listed_test_that_no_longer_exists_fails_the_run(names: list[str]) -> None:
    results = {"LogTest.testRoll[1]": "", "LogTest.testRenamed": "", "JoinTest.testJoin": ""}
    [found] = run.problems(results, names, CLASSES, KNOWN)
    assert "LogTest.testRoll[2] is listed, but did not run" in found


def test_a_selection_is_judged_by_its_own_tests() -> None:
    assert run.problems({"JoinTest.testJoin": ""}, ["Join"], CLASSES, KNOWN) == []
    assert run.problems({"LogTest.testOther": ""}, ["LogTest.testOther"], CLASSES, KNOWN) == []
    assert run.problems({}, ["JoinTest.testTypo"], CLASSES, KNOWN) == ["JoinTest.testTypo selects no test"]


def test_names_select_classes_and_methods() -> None:
    assert run.select(["Log"], CLASSES) == ["kafka.LogTest", "kafka.LogTest$Nested"]
    assert run.select(["LogTest"], CLASSES) == ["kafka.LogTest"]
    assert run.select(["LogTest.testRoll[2]"], CLASSES) == ["kafka.LogTest#testRoll"]
    with pytest.raises(ValueError, match="no class that runs matches Typo"):
        run.select(["Typo"], CLASSES)


@pytest.mark.parametrize(("entries", "error"), [
    (ENTRY + ENTRY, "listed twice"),
    (ENTRY + 'missing = "Kerberos"', "exactly one of"),
    (ENTRY.replace("internals", "flaky"), "exactly one of"),
])
def test_each_failure_has_exactly_one_cause(entries: str, error: str) -> None:
    with pytest.raises(ValueError, match=error):
        verdict.parse(f"total = 1\n{entries}")


def test_the_listed_differences_and_missing_features_are_documented() -> None:
    known = verdict.load()
    missing = PAGE.split("## Not there yet")[1].split("\n## ")[0]
    for cause in known.failures.values():
        assert cause.kind != "difference" or f"\n| `{cause.subject}` |" in PAGE.split("## Differences on purpose")[1]
        assert cause.kind != "missing" or f"**{cause.subject}**" in missing


def test_the_page_has_the_counts_of_the_list() -> None:
    known = verdict.load()
    section = PAGE.split("## Kafka's own tests")[1].split("\n## ")[0]
    kinds = collections.Counter(cause.kind for cause in known.failures.values())
    assert [int(count) for count in re.findall(r"^\| [^|]+ \| (\d+) \|", section, re.MULTILINE)] == [
        known.total - len(known.failures), *(kinds[kind] for kind in verdict.KINDS), known.total]
