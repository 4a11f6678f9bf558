"""Lists of what users and other versions rely on. A line is a subject and its items:

    Produce: 0..13
    topic cleanup.policy: compact, delete, default=delete

They may only grow: `lost` tells what an older list has and a newer one lacks.
"""

import pathlib
import re

List = dict[str, list[str]]

HERE = pathlib.Path(__file__).resolve().parent  # has a folder for each release
ANY = "any"  # every value is accepted
OPTIONAL = "optional"
RANGE = re.compile(r"(-?\d+)\.\.(-?\d+)")


def write(path: pathlib.Path, heading: str, found: List) -> None:
    lines = [f"{subject}: {', '.join(items)}".rstrip() for subject, items in found.items()]
    path.write_text("\n".join([f"# {heading}", *lines, ""]), encoding="utf-8")


def read(path: pathlib.Path) -> List:
    out: List = {}
    for line in path.read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            subject, _, items = f"{line} ".partition(": ")
            subject = subject.removesuffix("{false}")  # how the help of old releases wrote a negating flag
            out[subject] = items.strip().split(", ") if items.strip() else []
    return out


def is_covered(item: str, by: list[str]) -> bool:
    is_value = "=" not in item and item != OPTIONAL
    if item in by or (is_value and ANY in by):
        return True
    wanted = RANGE.fullmatch(item)
    ranges = [found for found in map(RANGE.fullmatch, by) if found]
    return wanted is not None and any(
        int(found[1]) <= int(wanted[1]) and int(wanted[2]) <= int(found[2]) for found in ranges)


def lost(released: List, today: List) -> list[str]:
    """A line for each subject that is gone or has lost items."""
    out = []
    for subject, items in released.items():
        if subject not in today:
            out.append(f"{subject}: gone")
            continue
        missing = [item for item in items if not is_covered(item, today[subject])]
        if missing:
            out.append(f"{subject}: lacks {', '.join(missing)}; has {', '.join(today[subject]) or 'nothing'}")
    return out
