"""./dev conformance: Apache Kafka's own cluster tests against Moldau. See docs/testing.md."""

import argparse
import os
import pathlib
import re
import signal
import sys
import time
from collections.abc import Mapping, Sequence

from tests.conformance import suite, verdict
from tests.harness import namespaces
from tests.harness.paths import BINARY, ROOT
from tests.harness.usage import CPUS
from tests.support.registries import Skip

STARTED = time.monotonic()
LOGS = ROOT / "build" / "conformance-logs"
MAX_LINE = 600


def step(text: str) -> None:
    print(f"==> [{time.monotonic() - STARTED:3.0f}s] {text}", flush=True)


def select(names: Sequence[str], classes: Mapping[str, str]) -> list[str]:
    """The selection for suite.run(). Raises ValueError for a name that matches no class."""
    selected = []
    for name in names or [""]:
        part, _, method = re.sub(r"\[\d+]$", "", name).partition(".")
        matches = [short for short in classes if (short == part if method or part in classes else part in short)]
        if not matches:
            raise ValueError(f"no class that runs matches {name}; --list shows them")
        selected += [f"{classes[short]}#{method}" if method else classes[short] for short in matches]
    return selected


def is_selected(test: str, selected: Sequence[str]) -> bool:
    short, _, method = test.partition("[")[0].partition(".")
    return any(argument.rpartition(".")[2] in (short, f"{short}#{method}") for argument in selected)


def problems(results: suite.Results, names: Sequence[str], classes: Mapping[str, str],
             known: verdict.Known) -> list[str]:
    """Everything that fails a run of these names. Without names, all tests were to run."""
    if not names:
        return [*verdict.surprises(results, known, lambda _: True),
                *verdict.changes_of_the_suite(len(results), known)]
    selected = select(names, classes)
    return [*verdict.surprises(results, known, lambda test: is_selected(test, selected)),
            *(f"{name} selects no test" for name in names
              if not any(is_selected(test, select([name], classes)) for test in results))]


def counts(results: suite.Results, known: verdict.Known) -> str:
    failed = [test for test, failure in results.items() if failure]
    listed = sum(test in known.failures for test in failed)
    return f"{len(results) - len(failed)} passed, {listed} listed failures, {len(failed) - listed} other failures"


def parser() -> argparse.ArgumentParser:
    options = argparse.ArgumentParser(prog="./dev conformance",
                                      description="Runs Apache Kafka's own cluster tests against Moldau.")
    options.add_argument("names", nargs="*", metavar="NAME", help="a class, a part of its name, or CLASS.METHOD")
    options.add_argument("--program", metavar="FILE", default=BINARY, help="a moldau that is built already")
    options.add_argument("--jobs", type=int, metavar="N", default=CPUS + 1, help="classes that run at a time")
    options.add_argument("--list", action="store_true", help="print the classes instead of running them")
    return options


def main() -> int:
    options = parser().parse_args()
    known = verdict.load()
    step("installing Kafka's tests and the adapter")
    try:
        suite.install()
    except Skip as reason:
        sys.exit(f"Kafka's tests are not installed: {reason}")
    classes = suite.classes()
    try:
        selected = select(options.names, classes)
    except ValueError as error:
        parser().error(str(error))
    if options.list:
        print("\n".join(argument.rpartition(".")[2] for argument in selected))
        return 0
    if not os.access(options.program, os.X_OK) or options.jobs < 1:
        parser().error(f"{options.program} must be a program, and --jobs at least 1")

    if reason := namespaces.why_unavailable():
        step(f"one class at a time: {reason}")
    else:
        signal.signal(signal.SIGINT, signal.SIG_DFL)  # the classes' namespaces end with this process
    jobs = 1 if reason else min(options.jobs, len(selected))
    results = suite.run(selected, str(pathlib.Path(options.program).resolve()), LOGS, jobs, step)

    found = problems(results, options.names, classes, known)
    for problem in found:
        print(problem[:MAX_LINE])
    print(f"The stack traces and logs of failed tests are in {LOGS}")
    print(f"{'FAILED' if found else 'ok'}: {counts(results, known)}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
