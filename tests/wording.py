#!/usr/bin/env python3
"""Checks that messages and docs use the field's words.

    wording.py [ROOT]     prints one line a word, file:line: what; exit code 1 if there is one

It reads the string literals of the product's sources, the alerts, and the Markdown pages without their code.
"""

import os
import pathlib
import re
import sys
from collections.abc import Iterator

# code_wording.py rejects these in identifiers and comments too.
INSTEAD = {
    r"anew": "say again, new, reset, or restarted",
    r"whoever": "name the subject",
    r"mere": "say only",
    r"mend(?:s|ed|ing)?": "say repair",
    r"in\s+vain": "say what failed",
    r"of\s+no\s+use": "say what failed",
    r"parts\s+from": "say diverges from",
}
WORDS = re.compile("|".join(rf"\b({word})\b" for word in INSTEAD), re.IGNORECASE)
# Folders with third-party code, or with messages that no user of a cluster reads.
SKIPPED_FOLDERS = ("bench", "build", "examples", "fuzz", "node_modules", "sim", "tests")
# Files that had such words before this check existed. Do not add any.
EXEMPT_FILES = ("controller/quorum/sealed.cc",)

# Comments and character literals are matched too, so that a quote inside one does not start a string.
CPP = re.compile(
    r"""//[^\n]*|/\*.*?\*/|^[ \t]*\#[ \t]*include[^\n]*|(?<!\w)'(?:\\.[^']*|[^'\\])'"""
    r"""|(?P<text>"(?:\\.|[^"\\\n])*"(?:\s*"(?:\\.|[^"\\\n])*")*)""",
    re.MULTILINE | re.DOTALL)
MARKDOWN_CODE = re.compile(
    r"^(```+|~~~+).*?^\1[^\n]*$|(`+)(?!`).+?(?<!`)\2(?!`)|\]\([^)]*\)", re.MULTILINE | re.DOTALL)


def blank(text: str) -> str:
    return re.sub(r"[^\n]", " ", text)


def cpp_messages(text: str) -> str:
    """Blanks out everything but string literals, keeping positions. A sentence may span several literals."""
    out, end = [], 0
    for match in CPP.finditer(text):
        out += [blank(text[end:match.start()]), (match["text"] or blank(match[0])).replace('"', " ")]
        end = match.end()
    return "".join(out)


def markdown_prose(text: str) -> str:
    return MARKDOWN_CODE.sub(lambda match: blank(match[0]), text)


def unchanged(text: str) -> str:
    return text


EXTRACTORS = {".cc": cpp_messages, ".h": cpp_messages, ".md": markdown_prose, ".yaml": unchanged}


def files(root: pathlib.Path) -> Iterator[pathlib.Path]:
    for folder, folders, names in os.walk(root):
        folders[:] = sorted(name for name in folders if name not in SKIPPED_FOLDERS and name[0] != ".")
        for path in (pathlib.Path(folder, name) for name in sorted(names)):
            if path.suffix in EXTRACTORS and not path.stem.endswith("_test") and not path.is_symlink():
                yield path


def findings(root: pathlib.Path) -> Iterator[str]:
    for path in files(root):
        text = EXTRACTORS[path.suffix](path.read_text(encoding="utf-8"))
        for match in WORDS.finditer(text):
            line = text.count("\n", 0, match.start()) + 1
            instead = list(INSTEAD.values())[(match.lastindex or 1) - 1]
            word = " ".join(match[0].split())
            yield f"{path.relative_to(root).as_posix()}:{line}: '{word}': {instead}"


def new_findings(root: pathlib.Path) -> Iterator[str]:
    return (found for found in findings(root) if not found.startswith(tuple(f"{file}:" for file in EXEMPT_FILES)))


def main() -> int:
    root = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else __file__).resolve()
    found = list(new_findings(root if root.is_dir() else root.parents[1]))
    print("\n".join(found) if found else "messages and docs keep to the field's words")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
