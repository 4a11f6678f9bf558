"""What a power loss leaves of a broker's files: `moldau lab power-loss`, by the notes of cli/lab/shims/disk_shim.cc."""

from tests.harness.command import OK, moldau

KEPT = ".kept"  # the folder in a data directory where disk_shim.cc keeps what was removed


def lose_power(notes_path, directory, chance):
    """Changes the files below the directory, whose process is killed; (bytes, entries) that are
    gone. What is left counts as safe from then on."""
    answer = moldau("lab", "power-loss", directory, "--notes", notes_path, "--seed", chance.getrandbits(32),
                    "-o", "json")
    assert answer.code == OK, answer
    return answer.json["bytes"], answer.json["entries"]


def faults(notes_path):
    """How often a sync was slow or failed, or a write found no space, on purpose."""
    if not notes_path.exists():
        return 0
    return sum(line.startswith("F ") for line in notes_path.read_text(encoding="utf-8").splitlines())
