#!/usr/bin/env python3
"""Checks that identifiers and comments use the field's words.

    code_wording.py [PATH...]     prints one line a word, file:line: what; exit code 1 if there is one

The files in tools/unlinted.txt are not read. Other files may use the names that those declare, and released names.
"""

import functools
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator

import wording

ROOT = pathlib.Path(__file__).resolve().parents[1]

# Neither in a name nor in a comment.
NOWHERE = wording.INSTEAD | {
    r"whom|some(?:body|one)|anybody|everybody": "name the subject",
    r"patien(?:ce|t)": "say timeout",
    r"questions?": "say request",
    r"answer(?:s|ed|ing)?|unanswered": "say response, respond, or result",
    r"told": "say reported, notified, or sent",
    r"look(?:s|ed|ing)? (?:at|after)": "say check, inspect, or maintain",
    r"errands?|deeds?|spoilt": "say what it is",
}
# Ordinary in a sentence, but a name has a more exact word.
NOT_IN_NAMES = {
    r"(?<!at )most(?! recent)": "say max",
    r"(?<!at )least(?! recent| loaded)": "say min",
    r"ask(?:s|ed|ing|er)?": "say request, query, or requested",
    r"tell(?:s|ing)?|say|says|said": "say report, notify, send, or message",
    r"look(?:s|ed|ing)?(?! up| like| ahead)": "say check, poll, or inspect",
    r"who|whose|nobody": "say principal, client, or owner",
    r"takers?|bells?|doors?|entrance|slips?|donors?": "say what it is",
}
HEADLESS = re.compile(r"(?:^|(?<=[.!] ))(?:What|Who)\b(?![^.]*\?)|^(?:Of|Otherwise|Likewise)\b")
# Released in the clients' interfaces, in JSON output or in options, or given by a library.
RELEASED: set[str] = {"set_least"}

LITERAL = r"""(?P<literal>R"(?P<tag>\w*)\(.*?\)(?P=tag)"|"(?:\\.|[^"\\\n])*"|(?<!\d)'(?:\\.|[^'\\\n])*')"""
NAME = r"(?P<name>\b[A-Za-z_]\w*)"
CURLY = re.compile(r"(?P<comment>(?://[^\n]*\n[ \t]*)*//[^\n]*|/\*.*?\*/)|\#include[^\n]*"
                   rf"|\bTEST(?:_F|_P)?\(\s*\w+,\s*(?P<title>\w+)|`[^`]*`|{LITERAL}|{NAME}", re.DOTALL)
PYTHON = re.compile(r'(?P<comment>(?:\#[^\n]*\n[ \t]*)*\#[^\n]*|(?:(?<=[:\n]\n)|(?<=python3\n)|\A)[ \t]*""".*?""")'
                    rf"""|\"\"\".*?\"\"\"|'''.*?'''|\bdef (?P<title>test_\w+)|[frb]{{0,2}}{LITERAL}|{NAME}""",
                    re.DOTALL)
TOKENS = {".cc": CURLY, ".h": CURLY, ".js": CURLY, ".proto": CURLY, ".py": PYTHON}


def words_of(name: str) -> str:
    return " ".join(re.findall(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+", name)).lower()


def prose_of(comment: str) -> str:
    """The sentences of a comment on one line, without the code that they quote."""
    text = re.sub(r'^[ \t]*(?:/[/*]+|#|\*|""")', "", comment, flags=re.MULTILINE)
    return " ".join(re.sub(r"`[^`]*`|\S+(?:\.md|\(\)|\.h|\.cc)", "code", text).split())


def advice_on(text: str, rules: dict[str, str]) -> Iterator[tuple[str, str]]:
    for pattern, advice in rules.items():
        for match in re.finditer(rf"\b(?:{pattern})\b", text, re.IGNORECASE):
            yield match[0], advice


@functools.cache
def advice_on_name(name: str) -> list[str]:
    return [advice for _, advice in advice_on(words_of(name), NOWHERE | NOT_IN_NAMES)]


def names_in(paths: Iterable[pathlib.Path]) -> set[str]:
    return {token["name"] for path in paths for token in TOKENS[path.suffix].finditer(path.read_text(encoding="utf-8"))}


def may_be_inherited(token: re.Match[str]) -> bool:
    """A bare lower-case word is a local name, unless it is called or selected from something else."""
    before, after = token.string[token.start() - 2:token.start()], token.string[token.end():token.end() + 1]
    return not re.fullmatch(r"[a-z]+", token[0]) or before.endswith((".", "->", "::")) or after == "("


def token_findings(token: re.Match[str], inherited: set[str]) -> Iterator[tuple[str, str]]:
    if token["comment"]:
        prose = prose_of(token["comment"])
        yield from advice_on(prose, NOWHERE)
        yield from ((match[0], "begin with the subject") for match in HEADLESS.finditer(prose))
    elif token["title"]:
        yield from ((token["title"], advice) for _, advice in advice_on(words_of(token["title"]), NOWHERE))
    elif (name := token["name"]) and name not in RELEASED and not (name in inherited and may_be_inherited(token)):
        yield from ((name, advice) for advice in advice_on_name(name))


def findings(root: pathlib.Path, files: Iterable[str], unlinted: set[str]) -> Iterator[str]:
    inherited = {suffix: names_in(root / file for file in unlinted if file.endswith(suffix))
                 for suffix in (".h", ".py")}
    inherited[".h"] |= names_in(root.glob("proto/*.proto"))
    inherited[".cc"] = inherited[".h"]
    for file in files:
        path = root / file
        if file in unlinted or path.suffix not in TOKENS or path.suffix == ".proto":
            continue
        yield from (f"{file}:1: '{path.name}': {advice}" for advice in advice_on_name(path.stem))
        text = path.read_text(encoding="utf-8")
        for token in TOKENS[path.suffix].finditer(text):
            for word, advice in token_findings(token, inherited.get(path.suffix, set())):
                yield f"{file}:{text.count(chr(10), 0, token.start()) + 1}: '{word}': {advice}"


def tree_findings(paths: Iterable[str]) -> list[str]:
    """The findings in this repository's files under `paths`, or in all of them if there are no paths."""
    listed = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", *paths],
                            cwd=ROOT, check=True, capture_output=True, text=True).stdout.splitlines()
    unlinted = set((ROOT / "tools/unlinted.txt").read_text(encoding="utf-8").split())
    return list(findings(ROOT, listed, unlinted))


def main() -> int:
    found = tree_findings(sys.argv[1:])
    print("\n".join(found) if found else "names and comments keep to the field's words")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
