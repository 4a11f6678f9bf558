"""./dev sim NAME --reseed rewrites only seeds, and knows every list of mutants."""

import re

import pytest

from tests.harness.paths import ROOT
from tools.qualify.revision import git
from tools.reseed import PROGRAMS, reseed, with_seed

MUTANTS = """# A heading.

name lost_write
file log.cc
# A remark.
was sync();
now ;
seed 7

# A comment on the next one.
name lost_write_twice
file log.cc
was seed 7
now ;
name last
seed 7
"""
LISTS = git(ROOT, "ls-files", "*mutants.txt").split()


def test_found_seeds_are_stored_although_another_mutant_has_none(tmp_path, capsys):
    (path := tmp_path / "mutants.txt").write_text(MUTANTS)
    output = "mutant lost_write: seed 12\nmutant lost_write_twice: seed 3\nmutant last: seed 7\nother: none of 5"
    assert not reseed(["sh", "-c", f"echo '{output}'; exit 1"], path)
    assert path.read_text() == MUTANTS.replace("seed 7\n\n", "seed 12\n\n").replace(";\nname", ";\nseed 3\nname")
    printed = capsys.readouterr().out
    assert "other: none of 5" in printed and "1 seeds kept, 2 changed" in printed


@pytest.mark.parametrize("name", LISTS)
def test_a_new_seed_changes_one_line_of_a_real_list(name):
    text = (ROOT / name).read_text()
    entries = [entry for entry in re.split(r"^name ", text, flags=re.MULTILINE)[1:] if "\nscript " not in entry]
    assert entries
    for entry in entries:
        lines = with_seed(text, entry.partition("\n")[0], "987654321").splitlines()
        changed = [(old, new) for old, new in zip(text.splitlines(), lines, strict=True) if old != new]
        assert changed == [(re.search(r"^seed \d+$", entry, re.MULTILINE)[0], "seed 987654321")]


def test_every_list_of_mutants_has_its_program():
    folders = {program: folder for programs in PROGRAMS.values() for program, folder in programs.items()}
    assert {f"{folder}/mutants/mutants.txt" for folder in folders.values()} == set(LISTS)
    for program, folder in folders.items():
        assert f"moldau_test({program}\n" in (ROOT / folder / "CMakeLists.txt").read_text()
