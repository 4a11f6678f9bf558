"""The commit under test, and clean checkouts of it."""

import dataclasses
import hashlib
import pathlib
import re
import subprocess

DOCS = re.compile(r"docs/.*|bench/results/.*|.*\.md")


def git(folder: pathlib.Path, *arguments: str) -> str:
    return subprocess.run(["git", "-C", folder, *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout


@dataclasses.dataclass(frozen=True)
class Revision:
    root: pathlib.Path
    commit: str
    code: str  # a digest of all files but the docs; unlike a diff, it needs no history

    @classmethod
    def head_of(cls, root: pathlib.Path) -> "Revision":
        commit = git(root, "rev-parse", "HEAD").strip()
        entries = git(root, "ls-tree", "-rz", commit).split("\0")
        code = "\0".join(entry for entry in entries if not DOCS.fullmatch(entry.partition("\t")[2]))
        return cls(root, commit, hashlib.sha256(code.encode()).hexdigest()[:16])

    def check_out(self, folder: pathlib.Path) -> None:
        """Undoes an earlier stage's changes, but keeps its build and downloads."""
        git(self.root, "init", "--quiet", str(folder))
        git(folder, "fetch", "--quiet", "--update-shallow", str(self.root), self.commit)
        git(folder, "checkout", "--quiet", "--force", "--detach", self.commit)
        git(folder, "clean", "--quiet", "--force", "-d")
