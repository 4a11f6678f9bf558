#!/usr/bin/env python3
"""Runs clang-tidy on the C++ that is not in tools/unlinted.txt. Exits 1 if there are findings.

It checks the files that have changed since the commit in tools/tidy_clean.txt, which had no findings. All files are
checked if .clang-tidy has changed, or if that commit is not in this clone. The changed files of a library are checked
as one unit, so that their headers are parsed once.
"""

import argparse
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[1]
BUILD = ROOT / "build/tidy"
CLEAN_COMMIT = ROOT / "tools/tidy_clean.txt"
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
FINDING = re.compile(r"^(?=\S+:\d+:\d+: (?:warning|error): )", re.MULTILINE)


class Unit(NamedTuple):
    path: pathlib.Path
    flags: list[str]
    sources: list[pathlib.Path]


def output_of(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


def git_paths(*arguments: str) -> set[pathlib.Path]:
    return {ROOT / name for name in output_of("git", *arguments).splitlines()}


def linted_files() -> set[pathlib.Path]:
    unlinted = {ROOT / name for name in (ROOT / "tools/unlinted.txt").read_text().split()}
    return git_paths("ls-files", "--cached", "--others", "--exclude-standard", "*.cc", "*.h") - unlinted


def changed_files(linted: set[pathlib.Path]) -> set[pathlib.Path]:
    commit = CLEAN_COMMIT.read_text().strip()
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, check=False, capture_output=True).returncode:
        return linted
    changed = git_paths("diff", "--name-only", commit) | git_paths("ls-files", "--others", "--exclude-standard")
    return linted if ROOT / ".clang-tidy" in changed else linted & changed


def unit_of(entry: dict[str, str]) -> Unit:
    path, command = pathlib.Path(entry["file"]), shlex.split(entry["command"])
    sources = [ROOT / name for name in INCLUDE.findall(path.read_text())] if path.stem.endswith("_unit") else [path]
    return Unit(path, command[1:command.index("-o")], sources)


def configure() -> list[Unit]:
    """Generates the files that sources include, and returns the compilation units."""
    output_of("cmake", "--preset", "tidy", "--log-level=ERROR")
    output_of("cmake", "--build", BUILD, "--target", "moldau_generated")
    return [unit_of(entry) for entry in json.loads((BUILD / "compile_commands.json").read_text())]


@functools.cache
def files_in(path: pathlib.Path) -> frozenset[pathlib.Path]:
    """A file, and the files of this repository that it includes, directly or not."""
    included = [base / name for name in INCLUDE.findall(path.read_text()) for base in (ROOT, ROOT / "client/include")]
    return frozenset([path]).union(*(files_in(file) for file in included if file.is_file()))


def units_for(files: set[pathlib.Path], units: list[Unit]) -> list[Unit]:
    """The units, reduced to the sources that cover the files, largest first. One source is enough for a header."""
    sources = {source for unit in units for source in unit.sources if not source.is_relative_to(BUILD)}
    needed = sources & files
    headers = files.difference(*map(files_in, needed))
    for source in sorted(sources, key=lambda source: (len(files_in(source)), source)):
        if headers & files_in(source):
            headers -= files_in(source)
            needed.add(source)
    reduced = []
    for unit in units:
        if selected := [source for source in unit.sources if source in needed]:
            needed.difference_update(selected)
            reduced.append(unit._replace(sources=selected))
    return sorted(reduced, key=lambda unit: -len(frozenset().union(*map(files_in, unit.sources))))


def findings_in(unit: Unit, linted: set[pathlib.Path]) -> list[str]:
    with tempfile.NamedTemporaryFile("w", suffix=".cc", dir=BUILD) as file:
        # Debian's abseil forgets this header. The build precompiles it, but here abseil may come first.
        file.write("#include <cstdint>\n")
        file.writelines(f'#include "{source}"\n' for source in unit.sources)
        file.flush()
        done = subprocess.run(["clang-tidy-22", "--quiet", file.name, "--", *unit.flags],
                              cwd=BUILD, check=False, capture_output=True, text=True)
    # Findings are warnings, so a failure means that the unit does not compile.
    if done.returncode:
        return [f"{unit.path.name}: clang-tidy failed\n{done.stdout}{done.stderr}"]
    return [block for block in FINDING.split(done.stdout) if pathlib.Path(block.partition(":")[0]).resolve() in linted]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="check unchanged files too")
    parser.add_argument("--record", action="store_true", help="without findings, record HEAD as the clean commit")
    options = parser.parse_args()
    if options.record and output_of("git", "status", "--porcelain"):
        parser.error("--record needs a checkout without uncommitted changes")
    linted = linted_files()
    files = linted if options.all else changed_files(linted)
    units = list(units_for(files, configure())) if files else []
    print(f"    {len(files)} files in {len(units)} units", flush=True)

    started = time.monotonic()
    shown: set[str] = set()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        running = {pool.submit(findings_in, unit, linted): unit for unit in units}
        for count, future in enumerate(concurrent.futures.as_completed(running), 1):
            # A finding in a header is repeated by every unit that includes it.
            new = [finding for finding in future.result() if finding not in shown]
            shown.update(new)
            print(f"{''.join(new)}    {count} of {len(units)} after {time.monotonic() - started:.0f} s:",
                  running[future].path.name, flush=True)
    print(f"    {len(shown)} findings")
    if options.record and not shown:
        CLEAN_COMMIT.write_text(output_of("git", "rev-parse", "HEAD"))
    return 1 if shown else 0


if __name__ == "__main__":
    sys.exit(main())
