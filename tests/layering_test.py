"""The tree keeps to its layers, and the check would see it if it did not."""

import pathlib
import re

import pytest

from tests import layering

HERE = pathlib.Path(__file__).resolve().parent


def test_the_tree_keeps_to_its_layers():
    assert list(layering.violations(HERE.parent)) == []


def test_the_layers_are_the_folders_of_the_build():
    assert all((HERE.parent / folder / "CMakeLists.txt").exists() for folder in layering.FOLDERS)
    built = {path.relative_to(HERE.parent).as_posix()
             for pattern in ("*/CMakeLists.txt", "*/*/CMakeLists.txt") for path in HERE.parent.glob(pattern)}
    assert {layering.folder_of(path) for path in built if not path.startswith("build/")} == set(layering.FOLDERS)


@pytest.mark.parametrize("pattern", layering.PURE)
def test_every_pattern_of_pure_files_has_some(pattern):
    names = (path.relative_to(HERE.parent).with_suffix("") for _, path in layering.sources(HERE.parent))
    assert any(re.fullmatch(pattern, name.as_posix()) for name in names)


def check(tmp_path, files):
    for name, text in files.items():
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return list(layering.violations(tmp_path))


def test_includes_that_are_in_order(tmp_path):
    assert check(tmp_path, {
        "common/base/varint.h": "#pragma once\n",
        "storage/log.h": '#include "common/base/varint.h"\n#include "common/kafka/records/batch.h"\n'
                         '#include "storage/store/store.h"\n#include <vector>\n',
        "broker/node.cc": '#include "services/groups/classic/group.h"\n#include "controller/decisions/topics.h"\n',
        "bench/crc.cc": '#include "broker/node.h"\n',
    }) == []


@pytest.mark.parametrize("file, line", [
    ("common/base/a.h", '#include "common/io/disk.h"'),
    ("common/io/a.cc", '#include "storage/log.h"'),
    ("common/io/a.cc", '#include "common/kafka/wire.h"'),
    ("common/kafka/records/a.h", '#include "common/metadata/image.h"'),
    ("storage/store/a.cc", '#include "broker/node.h"'),
    ("controller/service/a.cc", '#include "replication/replica/replica.h"'),
    ("services/groups/groups.cc", '  #  include "broker/node.h"'),
    ("broker/services.h", '#include "cli/terminal/command.h"'),
    ("broker/services.h", '#include "bench/load/load.h"'),
    ("broker/services.h", '#include "tests/cluster.h"'),
])
def test_an_include_that_goes_up_is_found(tmp_path, file, line):
    found = check(tmp_path, {file: f"#pragma once\n{line}\n"})
    assert len(found) == 1 and found[0].startswith(f"{file}:2: "), found


def test_rooms_of_a_folder_have_their_order(tmp_path):
    assert check(tmp_path, {
        "broker/network/a.cc": '#include "broker/network/a.h"\n#include "broker/requests/b.h"\n'
                               '#include "broker/settings.h"\n',
        "broker/shard/a_test.cc": '#include "broker/rpc/a.h"\n',
        "broker/CMakeLists.txt": "shard/a_test.cc",
    }) == []
    assert len(check(tmp_path, {"broker/requests/c.cc": '#include "broker/network/a.h"\n'})) == 1
    assert len(check(tmp_path, {"broker/settings.h": '#include "broker/services.h"\n'})) == 2


@pytest.mark.parametrize("file", ["broker/attic/a.cc", "broker/a.cc", "cli/a.cc"])
def test_a_file_outside_of_every_room_is_found(tmp_path, file):
    assert len(check(tmp_path, {file: ""})) == 1


@pytest.mark.parametrize("text", ["#include <grpcpp/server.h>\n", '#include "proto/a.grpc.pb.h"\n'])
def test_grpc_keeps_to_its_place(tmp_path, text):
    assert len(check(tmp_path, {"broker/node.cc": text})) == 1
    assert len(check(tmp_path, {"broker/node.cc": "", "controller/quorum/peers.h": text})) == 1


@pytest.mark.parametrize("text", ["#include <re2/re2.h>\n", '#include "re2/re2.h"\n', "#include <regex>\n"])
def test_patterns_have_one_compiler(tmp_path, text):
    assert check(tmp_path, {"common/base/regex.cc": text}) == []
    assert len(check(tmp_path, {"common/base/a.cc": text})) == 1


def test_where_grpc_may_be_used(tmp_path):
    text = '#include <grpcpp/server.h>\n#include "proto/raft.pb.h"\n'
    assert check(tmp_path, {"controller/quorum/server.cc": text, "tests/node/a.cc": text}) == []


@pytest.mark.parametrize("text", [
    "#include <thread>\n",
    "#include <mutex>\n",
    "#include <random>\n",
    '#include "absl/time/clock.h"\n',
    "auto t = std::chrono::steady_clock::now();\n",
    "auto t = absl::Now();\n",
    "std::random_device seed;\n",
    "absl::BitGen random;\n",
    "std::unordered_map<int, int> m;\nvoid f() { for (auto& [k, v] : m) g(k); }\n",
    "absl::flat_hash_set<std::pair<int, std::vector<int>>> seen_;\n"
    "void f() {\n    for (const auto& s : seen_) {\n    }\n}\n",
    "using Table = absl::flat_hash_map<int, int>;\nTable table;\n"
    "void f() { for (auto& row : table) { g(row); } }\n",
    "struct S { const absl::flat_hash_map<int, int>& rows() const; };\n"
    "void f(S& s) { for (auto& row : s.rows()) { g(row); } }\n",
])
@pytest.mark.parametrize("file", ["controller/decisions/topics.cc", "replication/replica/replica.h",
                                  "services/groups/classic/group.cc", "common/metadata/image.cc",
                                  "storage/retention.cc"])
def test_an_impure_core_is_found(tmp_path, file, text):
    assert len(check(tmp_path, {file: text})) == 1


def test_a_member_of_an_included_header_is_known(tmp_path):
    found = check(tmp_path, {
        "services/groups/classic/group.h": "class Group { absl::flat_hash_map<int, int> members_; };\n",
        "services/groups/classic/join.cc": '#include "services/groups/classic/group.h"\n'
                          "void Group::f() { for (auto& m : members_) { g(m); } }\n",
    })
    assert [line.split(": ")[0] for line in found] == ["services/groups/classic/join.cc:2"]


def test_shells_and_tests_may_do_what_cores_may_not(tmp_path):
    text = "#include <thread>\nauto t = std::chrono::steady_clock::now();\n"
    assert check(tmp_path, {"broker/node.cc": text, "services/groups/coordinator.cc": text,
                            "services/groups/classic/group_test.cc": text, "storage/segment.cc": text,
                            "services/groups/CMakeLists.txt": "SOURCES group_test.cc"}) == []


def test_a_test_that_is_not_built_is_found(tmp_path):
    assert check(tmp_path, {"broker/CMakeLists.txt": "SOURCES disk_test.cc rpc/asks_test.cc",
                            "broker/disk_test.cc": "", "broker/rpc/asks_test.cc": ""}) == []
    assert len(check(tmp_path, {"broker/k_test.cc": ""})) == 1


def test_a_pure_core_may_be_pure(tmp_path):
    assert check(tmp_path, {"common/metadata/image.cc": """
        // A comment may say now() and random_device.
        std::map<int, int> rows;
        absl::flat_hash_map<int, int> by_name;
        void f(base::Time now) {
            for (auto& row : rows) { g(row); }
            if (auto it = by_name.find(1); it != by_name.end()) { g(*it); }
        }
    """}) == []
