"""What a release has, every later version has too."""

import pytest

from tests.released.add import lists
from tests.released.lists import HERE, lost, read

WHAT_TO_DO = """
Users and nodes of that release rely on it, so keep it working and add what is new beside it: a field with a
new number, an option with the old name as its synonym, a command with the old flag. What cannot be kept is
removed from the list by hand, in a commit that says why, and docs/compatibility.md tells users what to do."""


@pytest.fixture(scope="module")
def today(tmp_path_factory):
    return lists(tmp_path_factory.mktemp("today"))


@pytest.mark.parametrize("path", sorted(HERE.glob("*/*.txt")), ids=lambda path: f"{path.parent.name}-{path.stem}")
def test_nothing_is_taken_away(today, path):
    gone = lost(read(path), today[path.stem][1])
    assert not gone, "\n  ".join([f"{path} has what this version lacks:", *gone]) + WHAT_TO_DO


@pytest.mark.parametrize("then, now, told", [
    (["1..5"], ["0..9"], None),
    (["1..5"], ["2..9"], "lacks 1..5"),
    (["1..5"], ["1..3", "3..5"], "lacks 1..5"),
    (["zstd", "lz4"], ["lz4", "snappy", "zstd"], None),
    (["zstd", "lz4"], ["lz4"], "lacks zstd"),
    (["zstd"], ["any"], None),
    (["any"], ["zstd"], "lacks any"),
    (["any", "optional"], ["any"], "lacks optional"),
    (["any", "default=5"], ["any", "default=6"], "lacks default=5"),
])
def test_what_counts_as_taken_away(then, now, told):
    found = lost({"option": then}, {"option": now, "another": []})
    assert bool(found) == bool(told) and (told or "") in "".join(found)
    assert lost({"option": then}, {}) == ["option: gone"]
