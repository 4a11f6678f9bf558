"""Messages and docs use the field's words, and the check detects those that don't."""

import pathlib

import pytest

from tests import wording

HERE = pathlib.Path(__file__).resolve().parent


def test_messages_and_docs_keep_to_the_words_of_the_field():
    assert list(wording.new_findings(HERE.parent)) == []


def check(root: pathlib.Path, file: str, text: str) -> list[str]:
    path = root / file
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    return [found.split(": ")[0] for found in wording.findings(root)]


@pytest.mark.parametrize("file, text", [
    ("broker/a.cc", 'f();\nspdlog::warn("the broker registers anew");\n'),
    ("broker/a.h", "const char quote = '\"';\nconst char* const a = \"it's \\\"mended\\\"\";\n"),
    ("broker/a.cc", '// "\nf("a retry was in "\n  "vain");\n'),
    ("cli/a.cc", 'f(10\'000);\nf("Whoever leads");\n'),
    ("docs/a.md", "`x`\na mere broker\n"),
    ("deploy/a.yaml", "a: b\nsummary: it parts from its leader\n"),
])
def test_a_word_that_only_this_project_uses_is_found(tmp_path, file, text):
    assert check(tmp_path, file, text) == [f"{file}:2"]


@pytest.mark.parametrize("file, text", [
    ("broker/a.cc", '// Read anew.\n/* anew */\n#include "anew.h"\nint mere = \'m\'; f("renewed", "amended");\n'),
    ("broker/a_test.cc", 'EXPECT_TRUE(a) << "read anew";\n'),
    ("tests/a.md", "whoever\n"),
    ("docs/a.md", "[Why](look-anew.md), `begins anew`\n\n```\nread anew\n```\n"),
])
def test_comments_code_and_tests_are_not_checked(tmp_path, file, text):
    assert check(tmp_path, file, text) == []
