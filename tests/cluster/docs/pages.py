"""Extracts the commands and programs from the docs, and runs them as a reader would: in one shell, in order.

docs/testing.md explains how to write a block so that it runs.
"""

import ast
import os
import pathlib
import re
import shlex
import subprocess
import textwrap
from typing import NamedTuple

from tests.harness.command import environment
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import TIMEOUT_SECONDS
from tests.support.skips import require_namespaces

PARTS = re.compile(r"^ {0,3}<!-- (?P<directive>not run|set-up|wait until|until Ctrl-C):? ?(?P<argument>.*?) -->$"
                   r"|^```(?P<language>\w*)\n(?P<fenced>(?s:.*?))^```$"
                   r"|(?<=\n\n)(?P<indented> {4}.*\n(?:\n* {4}.*\n)*)", re.MULTILINE)
# Distinguishes a block of commands from a block of settings or output.
COMMAND = re.compile(r"^\s*(\$ |(\S*/)?moldau [a-z]|(echo|printf|cat|curl|mkdir|protoc|export|pip|source|g\+\+) "
                     r"|\./|build/release/)", re.MULTILINE)
# A command in inline code, or one that a quoted log line suggests.
INLINE_COMMAND = re.compile(r"(?:`|to allow it: )(moldau [^`\n]+)")
ENDLESS = "until Ctrl-C"
NEEDS_CLUSTER = re.compile(r"\[a running cluster\]\((\.\./)?local-cluster\.md\)")
PAGE_SECONDS = 600  # the lab's page has several runs


class Step(NamedTuple):
    place: str  # README.md:12
    text: str  # for bash
    runs: bool = True
    is_set_up: bool = False


def is_complete(command):
    if command.rstrip().endswith("\\"):
        return False
    return not subprocess.run(["bash", "-n"], input=command, text=True, capture_output=True, check=False).stderr


def shell_commands(block):
    """Yields (line number, command). If the block has prompts, other lines are output. A command may span lines."""
    lines = textwrap.dedent(block).splitlines()
    has_prompts = any(line.startswith("$ ") for line in lines)
    command = ""
    for number, line in enumerate(lines):
        if not command and (not line.strip() or line.startswith("#") or has_prompts != line.startswith("$ ")):
            continue
        command += line.removeprefix("$ ") + "\n"
        if is_complete(command):
            yield number - command.count("\n") + 1, command.rstrip()
            command = ""
    assert not command, f"this is no command for bash: {command}"


def steps_of(page):
    """The steps of a Markdown page, or of a Python program's docstring."""
    text = (ROOT / page).read_text(encoding="utf-8")
    if page.endswith(".py"):
        text = f"\n{ast.get_docstring(ast.parse(text), clean=False)}\n"
    return list(parse(text, page))


def parse(text, name):
    mark = None  # the directive for the next block
    for part in PARTS.finditer(text):
        line = text.count("\n", 0, part.start()) + 1
        if part["directive"] in ("not run", "set-up", ENDLESS):
            mark = part["directive"]
            continue
        runs = mark != "not run"
        if part["directive"]:
            yield Step(f"{name}:{line}", f"eventually {shlex.quote(part['argument'])}")
        elif part["language"] == "python":
            comment = f"  # {ENDLESS}" if mark == ENDLESS else ""
            yield Step(f"{name}:{line}", f"python3 - <<'PROGRAM'{comment}\n{part['fenced']}PROGRAM", runs)
        elif part["language"] == "sh" or COMMAND.search(part["indented"] or ""):
            for offset, command in shell_commands(part["indented"] or part["fenced"]):
                yield Step(f"{name}:{line + offset + bool(part['fenced'])}", command, runs, mark == "set-up")
        mark = None


def moldau_arguments(command):
    """The arguments of each `moldau` invocation in a command line."""
    words = shlex.shlex(command.replace("\\\n", " ").partition("\n")[0], posix=True, punctuation_chars=True)
    words.whitespace_split = True
    found, current, is_first = [], None, True
    for word in words:
        if word and not word.strip("();<>|&"):
            current, is_first = None, word[-1] not in "<>"  # a file name follows a redirection
        elif current is not None:
            current.append(word)
        elif is_first and not re.match(r"\w+=", word):
            is_first = False
            if word == "moldau" or word.endswith("/moldau"):
                found.append(current := [])
    return found


def mentioned_commands(page):
    """The arguments of every `moldau` command of a page, in its blocks and in its text, in page order."""
    lines = (ROOT / page).read_text(encoding="utf-8").splitlines()
    commands = [(int(step.place.rpartition(":")[2]), step.text) for step in steps_of(page)]
    commands += [(number, text) for number, line in enumerate(lines, 1) for text in INLINE_COMMAND.findall(line)]
    return [arguments for _, text in sorted(commands, key=lambda command: command[0])
            for arguments in moldau_arguments(text)]


PRELUDE = f"""
set -m -o pipefail  # with job control, programs in the background notice Ctrl-C
declare -A endless
fail() {{ echo "FAILED $1" >&3; exit 1; }}
printed() {{ grep -qF -- "$1" "$HOME/output"; }}
check_endless() {{
    for pid in "${{!endless[@]}}"; do kill -0 "$pid" || fail "${{endless[$pid]}}: it has ended by itself"; done
}}
eventually() {{
    local deadline=$((SECONDS + {TIMEOUT_SECONDS}))
    until eval "$1" >/dev/null 2>&1; do
        check_endless
        ((SECONDS < deadline)) || return 1
        sleep 0.2
    done
}}
# 141 is SIGPIPE: the reader of a pipe, such as head, has exited.
expect() {{ (($1 == $2 || ($1 == 141 && $2 == 0))) || fail "$3: exit code $1"; }}
"""


def script_of(steps):
    lines = [PRELUDE]
    for step in (step for step in steps if step.runs):
        place = shlex.quote(step.place)
        lines.append(f"echo {shlex.quote(f'+ {step.place}: {step.text.splitlines()[0]}')} >&3")
        if ENDLESS in step.text:
            lines.append(f"{{ {step.text}\n}} & endless[$!]={place}")
        else:
            code = re.search(r"#.*exit code (\d+)", step.text)
            lines.append(f"{{ {step.text}\n}}; expect $? {code[1] if code else 0} {place}")
    return "\n".join([*lines, "((${#endless[@]} == 0)) || sleep 2  # to catch a crash at startup", "check_endless", ""])


def prepare(folder):
    """Lays out the folder like a built checkout. Returns an environment with `moldau` on the path."""
    for name in ("deploy", "examples", "proto", "python"):
        (folder / name).symlink_to(ROOT / name)
    programs = folder / "build/release"
    programs.mkdir(parents=True)
    (programs / "moldau").symlink_to(pathlib.Path(BINARY).resolve())
    (programs / "grpc_example").symlink_to(ROOT / "build/release/grpc_example")
    (folder / ".curlrc").write_text("fail\nsilent\nshow-error\nnoproxy = *\n", encoding="ascii")
    return {**environment(), "HOME": str(folder), "XDG_CONFIG_HOME": str(folder / ".config"),
            "PATH": f"{programs}:{os.environ['PATH']}", "PYTHONPATH": str(ROOT / "python"),
            "PYTHONUNBUFFERED": "1", "PYTHONDONTWRITEBYTECODE": "1"}


def run(steps, folder):
    """Runs the steps in new namespaces: the default ports are free, no other host is reachable, no process survives."""
    require_namespaces()
    variables = prepare(folder)
    (folder / "steps.sh").write_text(script_of(steps), encoding="utf-8")
    isolated = ["unshare", "--map-root-user", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"]
    shell = f"ip link set lo up && timeout --verbose {PAGE_SECONDS} bash -c 'exec bash steps.sh 3>&1 >output 2>&1'"
    process = subprocess.run([*isolated, "sh", "-c", f"{shell}; exit $?"], cwd=folder, env=variables, text=True,
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    output = (folder / "output").read_text(encoding="utf-8", errors="replace")
    assert process.returncode == 0, f"{process.stdout}\nThe end of the output:\n{output[-3000:]}"


def given(*commands):
    """Set-up steps for the state that a page assumes on its reader's machine."""
    return [Step("the set-up", command) for command in commands]


def waiting_for(*conditions):
    return given(*(f"eventually {shlex.quote(condition)}" for condition in conditions))


def cluster(*options):
    return given(f"moldau local start --detach --timeout {TIMEOUT_SECONDS} "
                 f"--set group.initial.rebalance.delay.ms=0 {' '.join(options)}")


def as_typed(page):
    """The steps of a page. They follow the start of a cluster with the defaults only if the page needs one."""
    needs_cluster = NEEDS_CLUSTER.search((ROOT / page).read_text(encoding="utf-8"))
    start = given(f"moldau local start --detach --timeout {TIMEOUT_SECONDS}") if needs_cluster else []
    return [*start, *steps_of(page)]
