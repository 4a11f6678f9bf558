"""The program of an older version, built from its commit."""

import os
import pathlib
import subprocess

from tests.harness.paths import ROOT

DEBIAN_PATH = "/usr/sbin:/usr/bin"


class Unavailable(Exception):
    """There is no such program, and it can't be built."""


def git(*arguments: str) -> str:
    done = subprocess.run(["git", "-C", str(ROOT), *arguments], capture_output=True, text=True,
                          check=False)
    if done.returncode != 0:
        raise Unavailable(f"git {' '.join(arguments)}: {done.stderr.strip()}")
    return done.stdout.strip()


def built_from(version: str) -> pathlib.Path:
    """The program of a commit or tag. Its worktree stays, so that the next build has nothing to do."""
    try:
        commit = git("rev-parse", "--verify", "--short=12", f"{version}^{{commit}}")
    except Unavailable:
        raise Unavailable(f"{version} is not in this checkout; a shallow one gets it by "
                          "git fetch --unshallow") from None
    tree = ROOT / "build" / "releases" / commit
    if not (tree / "dev").exists():
        git("worktree", "prune")
        git("worktree", "add", "--force", "--detach", str(tree), commit)
    # Up to 0.4.0, releases were written for Debian's compiler. Later ones find or install their own.
    environment = {**os.environ, "PATH": os.environ["PATH"] if (tree / "tools/toolchain.sh").exists() else DEBIAN_PATH}
    if subprocess.run([tree / "dev", "build", "release", "moldau"], env=environment, check=False).returncode != 0:
        raise Unavailable(f"{version} does not build in {tree}")
    return tree / "build/release/moldau"
