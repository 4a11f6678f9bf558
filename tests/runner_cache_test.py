"""./dev test --cached skips a program only while nothing has changed that its result depends on."""

import dataclasses
import os
import re
import shutil
import subprocess

import pytest

from tests.harness import versions
from tests.harness.paths import ROOT
from tests.runner.cache import Cache
from tests.runner.job import Job, Kind
from tests.runner.results import Count

RAN, CACHED = Count(passed=1), Count(cached=1)
# It uses the real base::source_tree(), reads a file, a folder and a missing file, and runs its argument.
PROGRAM = """#include <cstdlib>
#include "common/base/source_tree.h"
int library();
int main(int, char** argv) {
    const bool found = exists(base::source_tree("data/file")) && exists(base::source_tree("data/scripts"));
    base::source_tree("data/missing");
    return !found || library() < 0 || std::system(argv[1]) != 0;
}
"""
FILES = ("data/file", "data/scripts/first", "data/unread", "docs/page.md", "tests/runner/job.py",
         "tests/harness/namespaces.py", "tools/test.py", "tools/tsan.supp")


def compile_cpp(source, *arguments):
    subprocess.run(["g++", "-std=c++23", f"-I{ROOT}", "-xc++", "-", "-xnone", *arguments], input=source, text=True,
                   check=True)


def compile_library(root, value):
    compile_cpp(f"int library() {{ return {value}; }}", "-shared", "-fPIC", "-o", root / "build/libshared.so")


def append(path, text="changed"):
    with path.open("a") as file:
        file.write(text)


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    root = tmp_path_factory.mktemp("template")
    for name in ("build/.keep", *FILES):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(name)
    compile_library(root, 1)
    compile_cpp(PROGRAM, ROOT / "common/base/source_tree.cc", '-DMOLDAU_SOURCE_TREE=".."', f"-L{root}/build",
                "-lshared", "-Wl,-rpath,$ORIGIN", "-o", root / "build/program")
    return root


@pytest.fixture
def root(template, tmp_path, monkeypatch):
    monkeypatch.setattr(versions, "packages", lambda: {"libssl3": "3.0.1"})
    return shutil.copytree(template, tmp_path / "checkout")


def run(root, script="true", variables=(), **fields):
    job = dataclasses.replace(Job("unit", "program", Kind.PROGRAM, [str(root / "build/program"), script], root),
                              **fields)
    environment = {**os.environ, "TSAN_OPTIONS": f"suppressions={root}/tools/tsan.supp", **dict(variables)}
    outcome = Cache(root.parent / "cache", root).run(job, root / "build", environment)
    for kept in re.findall(r"^The temporary files of program are in (.*)", outcome.output, re.MULTILINE):
        shutil.rmtree(kept)
    return outcome.count


def test_another_checkout_skips_a_program_after_unrelated_changes(root):
    assert run(root, "echo >>runs") == RAN
    other = root.rename(root.with_name("other"))
    append(other / "data/unread")
    append(other / "docs/page.md")
    assert run(other, "echo >>runs", {"SSH_TTY": "1"}) == CACHED
    assert (other / "runs").read_text() == "\n"
    assert str(CACHED) == "0 passed, 0 failed, 0 skipped, 1 cached"


@pytest.mark.parametrize("name", ["build/program", "data/file", "data/missing", "data/scripts/first",
                                  "data/scripts/second", "tests/runner/job.py", "tests/runner/new.py",
                                  "tests/harness/namespaces.py", "tools/test.py", "tools/tsan.supp"])
def test_a_changed_or_new_file_runs_it_again(root, name):
    assert (run(root), run(root)) == (RAN, CACHED)
    append(root / name)
    assert (run(root), run(root)) == (RAN, CACHED)


@pytest.mark.parametrize("change", [
    lambda root: (root / "data/scripts/first").unlink(),
    lambda root: (root / "data/scripts/first").rename(root / "data/scripts/other"),
    lambda root: compile_library(root, 2),
    lambda root: setattr(versions, "packages", lambda: {"libssl3": "3.0.2"}),
    lambda root: (root.parent / "cache/program").write_text('{"key": '),
], ids=["removed", "renamed", "library", "package", "torn-entry"])
def test_other_changes_run_it_again(root, change):
    assert run(root) == RAN
    change(root)
    assert run(root) == RAN


@pytest.mark.parametrize("difference", [{"script": ":"}, {"timeout_seconds": 999},
                                        {"variables": {"GTEST_FILTER": "One"}}, {"variables": {"ASAN_OPTIONS": "a"}}])
def test_a_run_with_other_settings_does_not_count(root, difference):
    assert (run(root, **difference), run(root)) == (RAN, RAN)


def test_a_variable_outside_the_key_does_not_reach_the_program(root):
    assert run(root, 'test -z "$OTHER" -a "$TZ" = UTC', {"OTHER": "1", "TZ": "UTC"}) == RAN


SKIPS = """echo '<a><testcase name="b"/><testcase name="c"><skipped/></testcase></a>' >${GTEST_OUTPUT#xml:}"""


@pytest.mark.parametrize("script", ["false", SKIPS, "sleep 0.1; echo >>data/file"],
                         ids=["failed", "skipped", "edited-meanwhile"])
def test_only_a_whole_pass_is_stored(root, script):
    first = run(root, script)
    assert run(root, script) == first and not first.cached


def test_tests_of_whole_processes_always_run(root):
    script = "echo 1 passed, 0 failed, 0 skipped"
    assert (run(root, script, kind=Kind.CLIENTS), run(root, script, kind=Kind.CLIENTS)) == (RAN, RAN)


def test_programs_learn_of_the_tree_only_from_source_tree():
    """With another way into the tree, a test could read a file that its key lacks."""
    def files_with(pattern, *globs):
        return subprocess.run(["git", "grep", "-lE", pattern, "--", *globs], cwd=ROOT, capture_output=True, text=True,
                              check=False).stdout.split()
    assert files_with("MOLDAU_SOURCE_TREE", "*.cc", "*.h") == ["common/base/source_tree.cc"]
    assert not files_with(r'[A-Z]="?\$\{(CMAKE|PROJECT)_\w*(SOURCE|BINARY|LIST)_DIR', "*/CMakeLists.txt")
    assert not files_with(r'__FILE__|"\.\./\.\./', "*_test.cc", "*_sim.cc", "*/sim/*", "*fixture*.cc", "*fixture.h")
