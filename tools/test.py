#!/usr/bin/env python3
"""./dev test: builds what the groups of tests run, runs them and counts.

    test.py [--sanitize address|thread] [--only GROUP]... [--without GROUP]...

Groups: layering (who includes whom), unit and sim (the programs that ctest knows, by label), cli
(tests/cluster, on real processes), clients (tests/clients), programs (tests/programs), twin
(tests/twin), deploy (tests/deploy), released (tests/released).
Under the address sanitizer only unit and sim; under the
thread sanitizer only the programs of unit that start threads.
The last line is "N passed, N failed, N skipped", after the names of what failed or was skipped.
Nothing is run a second time.
"""

import argparse
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
import xml.etree.ElementTree

import processes

ROOT = pathlib.Path(__file__).resolve().parents[1]
STARTED = time.monotonic()
SANITIZER_OPTIONS = {
    "asan": {
        "ASAN_OPTIONS": "detect_leaks=1:strict_string_checks=1:detect_stack_use_after_return=1",
        "UBSAN_OPTIONS": "print_stacktrace=1:halt_on_error=1",
        "LSAN_OPTIONS": f"suppressions={ROOT / 'tools/lsan.supp'}:print_suppressions=0",
    },
    # What Debian's libraries do is not instrumented. Without the last option it is reported all the same
    # and then suppressed, which takes a hundred times as long as the test itself.
    "tsan": {
        "TSAN_OPTIONS": f"suppressions={ROOT / 'tools/tsan.supp'}:halt_on_error=1"
                        ":second_deadlock_stack=1:ignore_noninstrumented_modules=1",
    },
}


class Count:
    def __init__(self):
        self.passed = 0
        self.failed = []
        self.skipped = []

    def add(self, passed, failed=(), skipped=()):
        self.passed += passed
        self.failed += failed
        self.skipped += skipped
        print(f"         {passed} passed, {len(failed)} failed, {len(skipped)} skipped", flush=True)


def step(text):
    print(f"==> [{time.monotonic() - STARTED:3.0f}s] {text}", flush=True)


def ctest(count, preset, label):
    """The programs with that label, two at a time; each GoogleTest program says its own counts."""
    build = ROOT / "build" / preset
    reports = build / "reports" / label
    shutil.rmtree(reports, ignore_errors=True)
    reports.mkdir(parents=True)
    junit = reports / "ctest.xml"
    environment = {**os.environ, **SANITIZER_OPTIONS.get(preset, {}),
                   "GTEST_OUTPUT": f"json:{reports}/"}
    subprocess.run(["ctest", "--test-dir", str(build), "-L", f"^{label}$", "--output-on-failure",
                    "-j", str(os.cpu_count()), "--output-junit", str(junit)],
                   env=environment, check=False)
    if not junit.exists():
        count.add(0, [f"{label}: ctest itself failed"])
        return
    passed, failed, skipped = 0, [], []
    for case in xml.etree.ElementTree.parse(junit).getroot().iter("testcase"):
        program = case.get("name")
        ended_well = case.get("status") == "run" and case.find("failure") is None
        report = reports / f"{program}.json"
        if report.exists():
            names = gtest_failures(json.loads(report.read_text()))
            told = json.loads(report.read_text())
            passed += told["tests"] - told["failures"] - told.get("disabled", 0)
            failed += [f"{program} {name}" for name in names]
            skipped += [f"{program}: disabled in the source"] * told.get("disabled", 0)
            # A leak or a crash at the end shows in no test's own result.
            if not ended_well and not names:
                failed.append(f"{program}: ended badly after its tests")
        elif ended_well:
            passed += 1
        else:
            failed.append(f"{program}: ended without a report ({case.get('status')})")
    count.add(passed, failed, skipped)


def gtest_failures(report):
    return [f"{suite['name']}.{test['name']}"
            for suite in report["testsuites"] for test in suite["testsuite"] if "failures" in test]


# Each with the target that has all it runs.
GROUPS = {
    "layering": None,
    "unit": "moldau_unit_programs",
    "sim": "moldau_sim_programs",
    "cli": "moldau_process_programs",
    "clients": "moldau_process_programs",
    "programs": "moldau_process_programs",
    "twin": "moldau_process_programs",
    "deploy": "moldau_process_programs",
    "released": "moldau_process_programs",
}
# By what --sanitize takes: the preset, and the groups that make sense with it.
PRESETS = {
    None: ("release", tuple(GROUPS)),
    "address": ("asan", ("unit", "sim")),
    "thread": ("tsan", ("unit",)),
}


def build(preset: str, groups: list[str]) -> bool:
    targets = sorted({GROUPS[group] for group in groups} - {None})
    return not targets or subprocess.run([ROOT / "dev", "build", preset, *targets], check=False).returncode == 0


def run(count, group, preset):
    if group == "layering":
        show(count, processes.pytest(processes.REPORTS / "layering.xml", *sorted((ROOT / "tests").glob("*_test.py"))))
    else:
        ctest(count, preset, group)


def show(count, result):
    print(result.printed, end="")
    count.add(result.passed, result.failed, result.skipped)


def main():
    parser = argparse.ArgumentParser(prog="./dev test", description="Builds and runs every test, or some groups.")
    parser.add_argument("--sanitize", choices=["address", "thread"])
    parser.add_argument("--only", choices=GROUPS, action="append", default=[])
    parser.add_argument("--without", choices=GROUPS, action="append", default=[])
    options = parser.parse_args()
    preset, possible = PRESETS[options.sanitize]
    for group in options.only:
        if group not in possible:
            parser.error(f"with --sanitize {options.sanitize} only {' and '.join(possible)} can be run")
    groups = [group for group in possible
              if group in (options.only or possible) and group not in options.without]
    if not build(preset, groups):
        return 1

    count = Count()
    for group in groups:
        if group not in processes.GROUPS:
            step(f"{group} tests ({preset})")
            run(count, group, preset)
    together = [group for group in groups if group in processes.GROUPS]
    if together:
        step(f"{', '.join(together)} tests ({preset}), {processes.WORKERS} runs at a time")
    for group, result in processes.side_by_side(together):
        step(f"{group} tests")
        show(count, result)
    step("done")
    for skipped in count.skipped:
        print(f"skipped: {skipped}")
    for failed in count.failed:
        print(f"failed: {failed}")
    print(f"{count.passed} passed, {len(count.failed)} failed, {len(count.skipped)} skipped")
    return 1 if count.failed or not count.passed else 0


if __name__ == "__main__":
    sys.exit(main())
