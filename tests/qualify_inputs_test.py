"""The key of each stage of ./dev qualify has every file that the stage can reach, and no other stage's own."""

import ast
import fnmatch
import functools
import pathlib
import re

import pytest

from tests.harness.paths import ROOT
from tools.qualify.inputs import is_input
from tools.qualify.revision import git
from tools.qualify.stages import STAGES

FILES = set(git(ROOT, "ls-files", "--cached", "--others", "--exclude-standard").splitlines())
PATH = re.compile(r"(?<![\w.-])(?:(?:tests|tools|bench|examples|docs|\.github)(?:[/.][\w-]+)+|README\.md)")


def files_named(name):
    """A name is that of a file, a folder or a Python module, or a prefix that a script completes, such as test_."""
    if name in FILES or "/" in name:
        return {file for file in FILES if file == name or file.startswith(name if name.endswith("_") else f"{name}/")}
    module = name.replace(".", "/")
    return {f"{module}.py", f"{module}/__init__.py"} & FILES


def names_in_python(path, text):
    """Yields its imports, the paths in strings other than sentences and globs, and its folder if it uses that."""
    folder = pathlib.PurePath(path).parent
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module:
            yield from (node.module, *(f"{node.module}.{alias.name}" for alias in node.names))
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and not re.search(r"[ *]", node.value):
            yield from PATH.findall(node.value)
        elif isinstance(node, ast.Name) and node.id == "__file__":
            yield str(folder)
    yield from (f"{parent}/__init__.py" for parent in (folder, *folder.parents))
    if "pytest" in text or path.rpartition("/")[2].startswith("test_"):
        yield from (f"{parent}/conftest.py" for parent in (folder, *folder.parents))


def names_in_shell(text):
    """Yields its paths and those of the verbs that it calls. Comments, usage and messages don't count."""
    code = re.sub(r"<<'TEXT'.*?^TEXT|^\s*#[^\n]*|\b(?:usage_error|step|printf) [^\n]*", "", text, flags=re.M | re.S)
    yield from PATH.findall(code)
    for verb in re.findall(r"\./dev (test|image)\b", code):
        yield from names_in_shell(body_of(verb))


def body_of(verb):
    return re.search(rf"^verb_{verb}\(\) .*?^}}", (ROOT / "dev").read_text(), re.M | re.S)[0]


@functools.cache
def files_used_by(path):
    """Returns the files that it may run, and those that it only reads: a folder that Python names holds data."""
    if path.endswith(".sh"):
        return files_in(names_in_shell((ROOT / path).read_text())), set()
    names = set(names_in_python(path, (ROOT / path).read_text())) if path.endswith(".py") else set()
    folders = {name for name in names if "/" in name and name not in FILES}
    return files_in(names - folders), files_in(folders)


def files_in(names):
    return {file for name in names if PATH.fullmatch(name) for file in files_named(name)}


def reachable_from(stage):
    _, verb, *arguments = stage.command.split()
    body = body_of(verb).replace("${name//-/_}", "".join(arguments[:1]).replace("-", "_"))
    visited, data, pending = set(), set(), files_in(names_in_shell(body))
    while pending:
        visited.add(path := pending.pop())
        run, read = files_used_by(path)
        pending |= run - visited
        data |= read
    return visited | data


def stages_with(path):
    return {stage.name for stage in STAGES if is_input(path, stage.inputs)}


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_a_stage_has_all_that_it_can_reach_in_its_key(stage):
    reachable = reachable_from(stage)
    assert reachable
    assert sorted(path for path in reachable if not is_input(path, stage.inputs)) == []


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_each_input_of_a_stage_exists(stage):
    assert [pattern for pattern in stage.inputs if not fnmatch.filter(FILES, pattern.lstrip("!"))] == []


@pytest.mark.parametrize("path", ["broker/handlers/produce.cc", "common/base/check.h", "proto/raft.proto", "dev",
                                  "cli/lab/scenario/ready/slow-disk.lab", "python/moldau/lab.py", "cmake/Moldau.cmake",
                                  "tests/fuzz/CMakeLists.txt", "tools/packages.txt", "tools/setup.sh", "pytest.ini",
                                  "tests/harness/nodes.py", "tools/qualify/attempt.py", "a/new/folder.cc"])
def test_the_product_and_its_build_are_in_every_key(path):
    assert stages_with(path) == {stage.name for stage in STAGES}


@pytest.mark.parametrize(("path", "stages"), [
    ("tests/kubernetes/cluster.py", {"kubernetes"}),
    ("tests/artifacts/test_tarball.py", {"release"}),
    ("tests/fuzz/corpus/frame/new", {"fuzz", "sanitizers", "fresh"}),
    ("tests/replication/sim/log.cc", {"simulations", "sanitizers", "fresh"}),
    ("storage/log_test.cc", {"sanitizers", "fresh"}),
    ("docs/evidence.json", set()),
    ("docs/pictures/soak.svg", set()),
    ("bench/results/benchmarks.json", set()),
])
def test_other_files_repeat_only_their_stages(path, stages):
    assert stages_with(path) == stages
