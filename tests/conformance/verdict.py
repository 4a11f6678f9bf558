"""Compares the results of Kafka's tests with the list of known failures."""

import dataclasses
import pathlib
import re
import tomllib
from collections.abc import Callable, Iterator, Mapping

LIST = pathlib.Path(__file__).with_name("failures.toml")
KINDS = ("difference", "missing", "internals")


@dataclasses.dataclass(frozen=True)
class Cause:
    kind: str
    subject: str
    reason: str
    message: str  # a regular expression, so that a listed test can't fail for another cause unnoticed


@dataclasses.dataclass(frozen=True)
class Known:
    total: int  # of the tests that run
    failures: Mapping[str, Cause]


def parse(text: str) -> Known:
    """Raises ValueError for a list that is ambiguous."""
    document = tomllib.loads(text)
    failures: dict[str, Cause] = {}
    for entry in document.get("failure", []):
        kinds = [kind for kind in KINDS if kind in entry]
        if len(kinds) != 1:
            raise ValueError(f"the entry of {entry['tests'][0]} needs exactly one of {', '.join(KINDS)}")
        for test in entry["tests"]:
            if test in failures:
                raise ValueError(f"{test} is listed twice")
            failures[test] = Cause(kinds[0], entry[kinds[0]], entry["reason"], entry["message"])
    return Known(document["total"], failures)


def load() -> Known:
    return parse(LIST.read_text(encoding="utf-8"))


def surprises(results: Mapping[str, str], known: Known, is_selected: Callable[[str], bool]) -> Iterator[str]:
    """Results that contradict the list. `results` has each test's failure, which is empty if it passed."""
    for test, failure in sorted(results.items()):
        cause = known.failures.get(test)
        if failure and not cause:
            yield f"{test} failed: {failure}"
        elif cause and not failure:
            yield f"{test} passed: remove it from {LIST.name}"
        elif cause and not re.search(cause.message, failure):
            yield f"{test} is listed as failing with /{cause.message}/, but failed with: {failure}"
    for test in sorted(known.failures.keys() - results.keys()):
        if is_selected(test):
            yield f"{test} is listed, but did not run: remove it from {LIST.name} if Kafka has no such test"


def changes_of_the_suite(total: int, known: Known) -> Iterator[str]:
    """For a run of everything: tests must not disappear unnoticed."""
    if total != known.total:
        yield f"{total} tests ran, but {LIST.name} expects {known.total}"
