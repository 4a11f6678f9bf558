"""Identifiers and comments use the field's words, and the check detects those that don't."""

import pathlib

import pytest

from tests import code_wording

OLDER_FILES = {
    "base/old.h": "// Whoever asks is told.\nint most_bytes(int patience);\nstruct Old { int told; };\n",
    "tests/old.py": "PATIENCE_SECONDS = 3\n",
    "proto/a.proto": "message Answer {}\n",
}


def test_the_tree_has_no_finding():
    assert code_wording.tree_findings([]) == []


def check(root: pathlib.Path, file: str, text: str) -> list[str]:
    """The location and the word of each finding, in a tree that has this file and OLDER_FILES."""
    files = {**OLDER_FILES, file: text}
    for name, content in files.items():
        (root / name).parent.mkdir(exist_ok=True)
        (root / name).write_text(content, encoding="utf-8")
    return [finding.rsplit(": ", 1)[0] for finding in code_wording.findings(root, files, set(OLDER_FILES))]


@pytest.mark.parametrize("file, text, word", [
    ("base/a.cc", "int a;\nint most_records;\n", "most_records"),
    ("base/a.h", "int a;\nclass HTTPQuestion;\n", "HTTPQuestion"),
    ("base/a.cc", "f(10'000);\nf(a);  // The log is read anew.\n", "anew"),
    ("base/a.cc", "int a;\n// The retry was in\n// vain.\n", "in vain"),
    ("base/a.cc", "int a;\n/* Somebody waits. */\n", "Somebody"),
    ("base/a.h", "int a;\n/// A limit. What a client may send.\n", "What"),
    ("base/a_test.cc", "int a;\nTEST_F(LogTest, ADamagedLogIsMended) {}\n", "ADamagedLogIsMended"),
    ("base/a.js", "let a;\nconst askedFor = 1;\n", "askedFor"),
    ("tests/a.py", "a = 1\nwho = 2\n", "who"),
    ("tests/a.py", "a = 1\nb = 2  # Whoever leads\n", "Whoever"),
    ("tests/a.py", 'def f():\n    """Returns the answer."""\n', "answer"),
    ("tests/a.py", "a = 1\ndef test_a_client_is_told(): pass\n", "test_a_client_is_told"),
])
def test_an_odd_word_is_found(tmp_path, file, text, word):
    assert check(tmp_path, file, text) == [f"{file}:2: '{word}'"]


def test_an_odd_file_name_is_found(tmp_path):
    assert check(tmp_path, "base/errand.h", "") == ["base/errand.h:1: 'errand.h'"]


@pytest.mark.parametrize("file, text", [
    ("base/a.cc", '#include "errand.h"\nf("read anew", R"x(" whoever)x", \'"\');\n'),
    ("base/a.cc", "int at_most, most_recent, least_loaded, look_up, task, amended, Lookup;\n"),
    ("base/a.cc", "// Most clients ask once. See `answer`, mend() and errand.h.\n"),
    ("base/a.cc", "// What if the disk is full?\n"),
    ("base/a_test.cc", "TEST(LogTest, MostReadsLookSequential) {}\n"),
    ("base/a.js", "const a = `whoever`;\n"),
    ("tests/a.py", 'a = "# anew", """\nwhoever\n"""\n'),
    ("tests/a.py", "a = f'{b} anew', rb'whoever'\n"),
    ("docs/a.md", "whoever\n"),
])
def test_literals_quoted_code_and_ordinary_english_are_allowed(tmp_path, file, text):
    assert check(tmp_path, file, text) == []


@pytest.mark.parametrize("file, text", [
    ("base/a.cc", "int a = most_bytes(old.told) + pointer->told;\n"),
    ("base/a.cc", "proto::Answer response;\n"),
    ("tests/a.py", "timeout = PATIENCE_SECONDS\n"),
])
def test_names_from_older_files_and_protos_are_allowed(tmp_path, file, text):
    assert check(tmp_path, file, text) == []


@pytest.mark.parametrize("file, text, word", [
    ("base/a.cc", "int patience;\n", "patience"),
    ("tests/a.py", "most_bytes = 1\n", "most_bytes"),
])
def test_an_older_name_excuses_neither_a_local_nor_another_language(tmp_path, file, text, word):
    assert check(tmp_path, file, text) == [f"{file}:1: '{word}'"]


def test_a_released_name_is_allowed(tmp_path, monkeypatch):
    monkeypatch.setattr(code_wording, "RELEASED", {"most_records"})
    assert check(tmp_path, "base/a.cc", "int most_records, most_batches;\n") == ["base/a.cc:1: 'most_batches'"]
