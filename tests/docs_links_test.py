"""Checks that links between Markdown files point to existing files and headings, and that the source files that the
pages mention exist."""

import os
import pathlib
import re
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[1]
SKIPPED_FOLDERS = ("build", "node_modules")
FENCED = re.compile(r"^(```+|~~~+).*?^\1[^\n]*$", re.MULTILINE | re.DOTALL)
INLINE_CODE = re.compile(r"(`+)(?!`).+?(?<!`)\1(?!`)", re.DOTALL)
LINK = re.compile(r"\]\(\s*<?([^)\s>]+)>?[^)]*\)")
HEADING = re.compile(r"^#{1,6} +(.+?)(?: +#+)?$", re.MULTILINE)
# the pattern skips placeholders such as NAME
SOURCE = re.compile(r"`((\w+)/[a-z0-9_/.-]+\.(?:cc|h|py|proto|txt|yaml|md))`")
URL_SCHEME = re.compile(r"[a-z][a-z0-9+.-]*:", re.IGNORECASE)


def pages(root: pathlib.Path) -> Iterator[pathlib.Path]:
    for folder, folders, files in os.walk(root):
        folders[:] = sorted(name for name in folders if name not in SKIPPED_FOLDERS and name[0] != ".")
        yield from (pathlib.Path(folder, name) for name in sorted(files) if name.endswith(".md"))


def anchors(page: pathlib.Path) -> set[str]:
    """The anchors that GitHub and most other viewers generate for the headings."""
    found: set[str] = set()
    for heading in HEADING.findall(FENCED.sub("", page.read_text(encoding="utf-8"))):
        text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading)
        name = re.sub(r"[^\w\- ]", "", text.lower()).replace(" ", "-")
        repeated = sum(re.fullmatch(rf"{re.escape(name)}(-\d+)?", other) is not None for other in found)
        found.add(f"{name}-{repeated}" if repeated else name)
    return found


def links(page: pathlib.Path) -> list[str]:
    text = INLINE_CODE.sub("code", FENCED.sub("", page.read_text(encoding="utf-8")))
    return [target for target in LINK.findall(text) if not URL_SCHEME.match(target)]


def broken_links(root: pathlib.Path) -> Iterator[str]:
    for page in pages(root):
        for link in links(page):
            path, _, anchor = link.partition("#")
            target = page.parent / path if path else page
            if not target.exists():
                yield f"{page.relative_to(root)}: {link}: there is no such file"
            elif anchor and (target.suffix != ".md" or anchor not in anchors(target)):
                yield f"{page.relative_to(root)}: {link}: there is no such heading"


def test_no_link_is_broken():
    assert len(list(pages(ROOT))) > 20
    assert list(broken_links(ROOT)) == []


def test_the_source_files_that_pages_name_exist():
    named = {(page.relative_to(ROOT).as_posix(), path)
             for page in pages(ROOT) for path, folder in SOURCE.findall(page.read_text(encoding="utf-8"))
             if (ROOT / folder).is_dir()}
    assert len(named) > 50
    assert {(page, path) for page, path in named if not (ROOT / path).exists()} == set()


def test_the_index_has_every_page():
    index = ROOT / "docs/README.md"
    linked = {(index.parent / link.partition("#")[0]).resolve() for link in links(index)}
    missing = {page for page in pages(ROOT / "docs") if linked.isdisjoint([page, page.parent])}
    assert missing == {index}


def test_broken_links_are_found(tmp_path):
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs/one.md").write_text(
        "# One `option.name`: what it does\n## Twice\n## Twice\n```\n# no heading\n[no link](gone.md)\n```\n"
        "[a](../README.md) [b](#one-optionname-what-it-does) [c](#twice-1) `[d](gone.md)` [e](https://x.example/#y)\n"
        "[wrong](gone.md) [wrong](#twice-2) [wrong\ntoo](../README.md#no-heading)\n", encoding="utf-8")
    (tmp_path / "README.md").write_text("[the docs](docs/) [wrong](docs/one.md#no-heading)\n", encoding="utf-8")
    (tmp_path / "build").mkdir()
    (tmp_path / "build/theirs.md").write_text("[wrong](gone.md)\n", encoding="utf-8")
    assert list(broken_links(tmp_path)) == [
        "README.md: docs/one.md#no-heading: there is no such heading",
        "docs/one.md: gone.md: there is no such file",
        "docs/one.md: #twice-2: there is no such heading",
        "docs/one.md: ../README.md#no-heading: there is no such heading",
    ]
