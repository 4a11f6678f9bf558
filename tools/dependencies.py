"""Finds the headers, programs and Python modules that a source file uses, without running it."""

import ast
import re
from collections.abc import Iterator
from typing import NamedTuple

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*[<"]([^>"]+)', re.MULTILINE)
# Here-documents, comments, arithmetic, escapes, strings and the patterns of `case`.
SHELL_TEXT = re.compile(r"""<<-?'?(\w+)(?s:.*?)\n\s*\1$ | (?<!\S)\#.* | \(\(.*?\)\) | \\(?s:.) | '[^']*'
                            | "(?:\$\([^()]*\)|\\(?s:.)|[^"\\])*" | ^[ ]*[\w |*"-]+\) | \[\[[ ].*?[ ]\]\]""",
                        re.MULTILINE | re.VERBOSE)
SHELL_COMMAND = re.compile(r"""(?:^|[;&|]|(?<!=)\(|\{[ ])[ ]*
                               (?:(?:if|elif|then|else|do|while|until|exec|env|xargs|!|\w+=[^\s(]*)[ ]+)*
                               ([\w/][\w/.+-]*)(?=[\s;)]|$)""", re.MULTILINE | re.VERBOSE)
SHELL_FUNCTION = re.compile(r"^\s*(\w+)\(\)", re.MULTILINE)
# Python functions whose first argument is a program or a command line.
RUNNER = re.compile(r"subprocess\.\w+|shutil\.which|os\.(exec\w+|system)|Popen|check_\w+|run|output(_of)?|install_step")


class Use(NamedTuple):
    kind: str  # header, library, program, module or file
    name: str


def in_cpp(text: str) -> Iterator[Use]:
    return (Use("header", name) for name in INCLUDE.findall(text))


def in_shell(text: str) -> Iterator[Use]:
    def code_of(match: re.Match[str]) -> str:
        if match[0].endswith(")"):
            return ";"
        return '""' + "".join(re.findall(r"\$\([\w/.+-]+ ", match[0]) if match[0].startswith('"') else [])

    commands = set(SHELL_COMMAND.findall(SHELL_TEXT.sub(code_of, text)))
    return (Use("program", name) for name in commands - {"time", *SHELL_FUNCTION.findall(text)})


def literal(node: ast.AST) -> str:
    """The text of a string or an f-string; empty for other expressions."""
    if isinstance(node, ast.JoinedStr):
        return "".join(literal(part) or "$_" for part in node.values)
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


def in_python(text: str) -> Iterator[Use]:
    for node in ast.walk(ast.parse(text)):
        match node:
            case ast.Import(names=names):
                yield from (Use("module", alias.name) for alias in names)
            case ast.ImportFrom(module=str(module), level=0):
                yield Use("module", module)
            case ast.Call(args=[ast.List(elts=[first, *_]) | first, *_]) if literal(first):
                if RUNNER.fullmatch(ast.unparse(node.func)):
                    yield from in_shell(literal(first).partition("\n")[0])
            case ast.List(elts=[first, second, *rest]) if literal(second).startswith("-"):
                yield from in_shell(literal(first))
                if literal(first) in ("sh", "bash") and rest:
                    yield from in_shell(literal(rest[0]))
