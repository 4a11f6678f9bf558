"""The commit under test, and clean checkouts of it."""

import dataclasses
import hashlib
import json
import pathlib
import subprocess

from tools.qualify.inputs import is_input
from tools.qualify.stages import Stage


def git(folder: pathlib.Path, *arguments: str) -> str:
    return subprocess.run(["git", "-C", folder, *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout


@dataclasses.dataclass(frozen=True)
class Revision:
    root: pathlib.Path
    commit: str
    files: dict[str, str]  # by path: the mode and hash of each file
    _keys: dict[Stage, str] = dataclasses.field(default_factory=dict)

    @classmethod
    def head_of(cls, root: pathlib.Path) -> Revision:
        commit = git(root, "rev-parse", "HEAD").strip()
        entries = (entry.partition("\t") for entry in git(root, "ls-tree", "-rz", commit).split("\0") if entry)
        return cls(root, commit, {path: content for content, _, path in entries})

    def key_of(self, stage: Stage) -> str:
        """Returns a digest of the stage's inputs and of how it is judged. Unlike a diff, it needs no history."""
        if stage not in self._keys:
            inputs = [entry for entry in self.files.items() if is_input(entry[0], stage.inputs)]
            judged = [stage.command, stage.timeout_minutes, stage.summary, stage.network.name, stage.may_skip_tests]
            self._keys[stage] = hashlib.sha256(json.dumps([judged, inputs]).encode()).hexdigest()[:16]
        return self._keys[stage]

    def check_out(self, folder: pathlib.Path) -> None:
        """Undoes an earlier stage's changes, but keeps its build and downloads."""
        git(self.root, "init", "--quiet", str(folder))
        git(folder, "fetch", "--quiet", "--update-shallow", str(self.root), self.commit)
        git(folder, "checkout", "--quiet", "--force", "--detach", self.commit)
        git(folder, "clean", "--quiet", "--force", "-d")
