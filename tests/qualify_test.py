"""./dev qualify, with fake stages in a repository of its own."""

import dataclasses
import os
import pathlib
import shlex

import pytest

from tests.harness import versions
from tests.harness.paths import ROOT
from tests.support.skips import require_namespaces
from tools.qualify.results import Results, Status
from tools.qualify.revision import Revision, git
from tools.qualify.run import main, next_stage
from tools.qualify.stages import COUNTS, RELEASES, STAGES, Network, Stage


def fake(name: str, script: str, **fields) -> Stage:
    return dataclasses.replace(Stage(name, "Fakes", shlex.join(["sh", "-c", script]), 2, COUNTS), **fields)


GOOD, BAD = fake("good", "cat code"), fake("bad", "cat code; exit 3")


def commit(root: pathlib.Path, path: str, text: str) -> None:
    (root / path).write_text(text)
    git(root, "add", ".")
    git(root, "-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "--no-gpg-sign", "-qm", path)


def row(root: pathlib.Path, name: str) -> str:
    lines = (root / "docs/evidence.md").read_text().replace("| ", "|").replace(" |", "|").splitlines()
    return next(line for line in lines if line.startswith(f"|{name}|"))


def statuses(root: pathlib.Path, stages: list[Stage]) -> list[Status]:
    return list(map(Results(Revision.head_of(root)).status, stages))


def logs(root: pathlib.Path) -> set[str]:
    return {path.stem for path in root.glob("build/qualify/*.log")}


@pytest.fixture
def root(tmp_path):
    folder = tmp_path / "repository"
    (folder / "docs/pictures").mkdir(parents=True)
    (folder / ".gitignore").write_text("/build/\n")
    git(folder, "init", "--quiet")
    commit(folder, "code", "7 passed")
    return folder


def test_only_a_complete_run_qualifies(root):
    stages = [GOOD, fake("other", "cat code")]
    assert main(["--list"], root, stages) == 1 and not logs(root)
    assert main(["--only", "good"], root, stages) == 0
    assert f"|passed|{git(root, 'rev-parse', 'HEAD')[:8]}|" in row(root, "good") and "|7 passed|" in row(root, "good")
    assert "**Not qualified: 1 passed, 1 not run.**" in (root / "docs/evidence.md").read_text()
    assert main([], root, stages) == 0
    assert "**Qualified: 2 passed.**" in (root / "docs/evidence.md").read_text()


def test_a_shallow_clone_resumes_after_a_change_of_docs(root, tmp_path):
    assert main([], root, [BAD, GOOD]) == 1
    commit(root, "README.md", "new")
    clone = tmp_path / "clone"
    git(root, "clone", "--quiet", "--depth=1", root.as_uri(), str(clone))
    assert main([], clone, [BAD, GOOD]) == 1
    assert logs(clone) == {"bad"}
    assert "|failed (earlier failures: 1)|" in row(clone, "bad") and "|passed|" in row(clone, "good")
    assert main(["--again", "--only", "good"], clone, [BAD, GOOD]) == 0 and "good" in logs(clone)


def test_a_change_of_code_or_command_makes_a_result_stale(root):
    assert main([], root, [GOOD]) == 0
    assert main(["--list"], root, [fake("good", "cat ./code")]) == 1
    commit(root, "code", "8 passed")
    main(["--only", "bad"], root, [GOOD, BAD])
    assert "|stale|" in row(root, "good")
    assert main([], root, [GOOD]) == 0 and "|8 passed|" in row(root, "good")


def test_a_change_of_its_own_folder_repeats_only_that_stage(root):
    stages = [fake(name, "cat code", inputs=(f"tests/{name}/*",)) for name in "ab"]
    (root / "tests/a").mkdir(parents=True)
    assert main([], root, stages) == 0
    for change in ("new", "changed"):
        commit(root, "tests/a/script.sh", change)
        assert statuses(root, stages) == [Status.STALE, Status.PASSED]
        assert main([], root, stages) == 0
    (root / "tests/a/script.sh").chmod(0o755)
    commit(root, "README.md", "new")
    assert statuses(root, stages) == [Status.STALE, Status.PASSED]


@pytest.mark.parametrize(("packages", "java", "status"), [
    ({"libc6": "12.2", "kcat": "1.7"}, "17", Status.PASSED),
    ({"libc6": "12.2", "kcat": "1.7", "vim": "9", "chromium-driver": "2", "jq": "1"}, "17", Status.PASSED),
    ({"libc6": "12.2"}, "17", Status.PASSED),
    ({"libc6": "12.3", "kcat": "1.7"}, "17", Status.STALE),
    ({"libc6": "12.2", "kcat": "1.8"}, "17", Status.STALE),
    ({"libc6": "12.2", "kcat": "1.7"}, "21", Status.STALE),
], ids=["same", "unused", "not-installed", "library", "client", "java"])
def test_another_version_of_a_tool_makes_a_result_stale(root, monkeypatch, packages, java, status):
    monkeypatch.setattr(versions, "packages", lambda: {"libc6": "12.2", "kcat": "1.7", "vim": "8",
                                                       "chromium-driver": "1"})
    monkeypatch.setattr(versions, "tools", lambda: {"java": "17"})
    assert main([], root, [GOOD]) == 0
    monkeypatch.setattr(versions, "packages", lambda: packages)
    monkeypatch.setattr(versions, "tools", lambda: {"java": java})
    assert statuses(root, [GOOD]) == [status]


def test_a_stage_sees_only_the_commit(root, monkeypatch):
    (root / "code").write_text("1 passed")
    monkeypatch.setenv("MOLDAU", "another program")
    stages = [fake(name, 'test ! -e litter -a -z "$MOLDAU" && cat code && echo 2 passed >code && touch litter')
              for name in "ab"]
    assert main([], root, stages) == 0
    assert "|7 passed|" in row(root, "a") and "|7 passed|" in row(root, "b")


@pytest.mark.parametrize(("stage", "reason"), [
    (BAD, "exit code 3; 7 passed"),
    (fake("bad", "true"), "it printed no summary"),
    (fake("bad", "echo 1 passed, 10 skipped"), "tests were skipped"),
    (fake("bad", "exec sleep 600", timeout_minutes=0.002), "timed out"),
])
def test_failures_have_their_reason(root, stage, reason):
    assert main([], root, [stage]) == 1
    assert "|failed|" in row(root, "bad") and reason in row(root, "bad")


def test_the_picture_is_that_of_the_last_run(root):
    for script, is_shown in (("mkdir build; touch build/a.svg", True), ("false", False)):
        main([], root, [fake("draws", script, picture="build/a.svg")])
        assert ("(pictures/draws.svg)" in (root / "docs/evidence.md").read_text()) == is_shown


def test_two_stages_run_side_by_side_in_their_own_networks(root, tmp_path):
    require_namespaces()
    os.mkfifo(pipe := tmp_path / "pipe")
    network = "readlink /proc/self/ns/net"
    stages = [fake("a", f"({network}; cat code >&2) >{pipe}", network=Network.OWN),
              fake("b", f'test "$(cat {pipe})" != "$({network})" && cat code', network=Network.OWN)]
    assert main(["--jobs", "2"], root, stages) == 0


def test_only_one_stage_listens_on_the_machines_ports():
    listens = fake("listens", "true", network=Network.PORTS)
    assert next_stage([listens, GOOD], [listens]) == GOOD
    assert next_stage([listens], [listens]) is None
    assert next_stage([listens], [GOOD]) == listens


def test_the_real_stages_cover_every_release_and_use_existing_verbs():
    assert set(RELEASES.values()) == {path.parent.name for path in ROOT.glob("tests/released/*/metrics.txt")}
    for stage in STAGES:
        assert f"\nverb_{stage.command.split()[1]}() " in (ROOT / "dev").read_text()
