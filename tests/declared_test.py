"""A dependency that this machine has, but a new one would lack, is found before anything compiles."""

import re
import shutil
import subprocess

import pytest

from tests.harness.paths import ROOT
from tools import declared, dependencies

pytestmark = pytest.mark.skipif(not shutil.which("dpkg-query"), reason="needs Debian's package database")

PLANTED = {
    "tools/packages.txt": "build build-essential\nbuild ninja-build\nbuild libprotobuf-dev\n"
                          "test libsnappy-dev\n",
    "tools/requirements.txt": "pytest==9\nPyYAML==6\n",
    "tools/undeclared.txt": "exempt.sh kcat  # a reason\n",
    "CMakePresets.json": '{"version": 6, "configurePresets": [{"name": "release", "generator": "Ninja"}]}',
    "CMakeLists.txt": "cmake_minimum_required(VERSION 4.4)\nproject(planted CXX)\nfind_library(ISAL isal)\n"
                      "add_executable(main main.cc)\ntarget_link_libraries(main ${ISAL} uring z dl)\n"
                      "add_custom_target(generate COMMAND protoc --version)\n",
    "main.cc": '#include <vector>\n#include <zlib.h>\n#include <google/protobuf/compiler/parser.h>\n'
               '#include "snappy.h"\n',
    "test.py": "import os, pytest, yaml, only_on_pypi\nfrom kafka import KafkaConsumer\nsubprocess.run(['kcat'])\n",
    "kafka/header.h": "",
    "client/requirements.txt": "only-on-pypi==1\n",
    "client/suite.py": "import only_on_pypi\n",
    "script.sh": "ls | zsh\nhomemade\n",
    "exempt.sh": "kcat -L\n",
    "bin/homemade": "",
}


def test_each_kind_of_undeclared_dependency_is_found(tmp_path, monkeypatch):
    for name, text in PLANTED.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "bin/homemade").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin", prepend=":")
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    found = {re.sub(r" /\S+/", " ", line.partition(",")[0]) for line in declared.problems(declared.Project(tmp_path))}
    assert found == {
        "main.cc: header google/protobuf/compiler/parser.h needs libprotoc-dev",
        "main.cc: header snappy.h needs libsnappy-dev",
        "CMakeLists.txt: library libisal.so needs libisal-dev",
        "CMakeLists.txt: library -luring needs liburing-dev",
        "CMakeLists.txt: program protoc needs protobuf-compiler",
        "test.py: module kafka needs python3-kafka",
        "test.py: module only_on_pypi is in no requirements file or Debian package",
        "test.py: program kcat needs kcat",
        "script.sh: program zsh needs zsh",
        "script.sh: program homemade is homemade",
    }


@pytest.mark.parametrize("script", ["if ! A=1 jq .; then :; fi", 'echo "a $(jq "$b")"', "a=$(jq)", "  a | b) jq ;;"])
def test_programs_in_shell_scripts(script):
    assert ("program", "jq") in dependencies.in_shell(script)


@pytest.mark.parametrize("script", ["# a; jq", "echo 'a; jq'", "cat <<E\njq\nE", "echo \\\n jq", "jq() { :; }; jq"])
def test_other_words_in_shell_scripts(script):
    assert ("program", "jq") not in dependencies.in_shell(script)


@pytest.mark.parametrize("code", ["shutil.which('jq')", "command = ['jq', '-r']", "f(['sh', '-c', f'{a} | jq'])"])
def test_programs_in_python(code):
    assert ("program", "jq") in dependencies.in_python(code)


def configure_without(build, *packages):
    hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in packages]
    return subprocess.run(["cmake", "-S", ROOT, "-B", build, *hidden], capture_output=True, text=True, check=False)


def test_cmake_names_all_missing_packages(tmp_path):
    result = configure_without(tmp_path, "RocksDB", "CLI11", "GTest")
    assert result.returncode != 0
    assert "apt-get install librocksdb-dev libcli11-dev\n" in result.stderr


def test_plain_cmake_optimizes_and_needs_no_development_tools(tmp_path):
    result = configure_without(tmp_path, "GTest", "benchmark")
    assert result.returncode == 0, result.stderr
    rules = " ".join((tmp_path / "cli/app/CMakeFiles/moldau.dir" / name).read_text()
                     for name in ("flags.make", "build.make", "link.txt"))
    assert set(re.findall(r"-O2|-Werror|-fuse-ld|ccache", rules)) == {"-O2"}


def test_cmake_suggests_only_declared_packages():
    calls = r"""^ *moldau_(?:find\w*|require)\(["']*([^$ '"]+)"""
    suggested = set(re.findall(calls, (ROOT / "cmake/Packages.cmake").read_text(), re.MULTILINE))
    assert "libprotoc-dev" in suggested
    assert suggested <= {row[1] for row in declared.rows(ROOT / "tools/packages.txt") if row[0] == "build"}
