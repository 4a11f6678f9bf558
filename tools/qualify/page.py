"""Writes docs/evidence.md."""

import pathlib
from collections.abc import Iterator, Sequence

from tools.qualify.results import Results, Status
from tools.qualify.stages import Stage

INTRODUCTION = """# Evidence

[`./dev qualify`](testing.md#qualify-a-commit) generates this page. A result is *stale* once a file or a tool that
its stage uses has changed. See also [what is not covered](testing.md#not-covered).
"""


def picture_path(root: pathlib.Path, stage: Stage) -> pathlib.Path:
    return root / f"docs/pictures/{stage.name}.svg"


def headline(stages: Sequence[Stage], results: Results) -> str:
    statuses = [results.status(stage) for stage in stages]
    counts = ", ".join(f"{statuses.count(status)} {status}" for status in Status if status in statuses)
    return f"{'Qualified' if set(statuses) == {Status.PASSED} else 'Not qualified'}: {counts}."


def row(stage: Stage, results: Results) -> str:
    status = str(results.status(stage))
    result = results.by_stage.get(stage.name)
    if not result:
        return f"| {stage.name} | `{stage.command}` | {status} | | | |"
    if result.earlier_failures:
        status += f" (earlier failures: {result.earlier_failures})"
    duration = "" if result.seconds is None else f"{result.seconds / 60:.1f} min, {result.cores} cores"
    summary = result.summary.replace("|", r"\|")
    return f"| {stage.name} | `{result.command}` | {status} | {result.commit[:8]} | {duration} | {summary} |"


def section(stages: Sequence[Stage], results: Results) -> Iterator[str]:
    yield f"\n## {stages[0].section}\n"
    yield "| Stage | Command | Result | Commit | Duration | Summary |\n|---|---|---|---|---|---|"
    yield from (row(stage, results) for stage in stages)
    for stage in stages:
        if stage.picture and (path := picture_path(results.revision.root, stage)).exists():
            yield f"\n![Measurements during that run](pictures/{path.name})"


def write(stages: Sequence[Stage], results: Results) -> None:
    lines = [INTRODUCTION, f"**{headline(stages, results)}**"]
    for title in dict.fromkeys(stage.section for stage in stages):
        lines += section([stage for stage in stages if stage.section == title], results)
    results.path.with_suffix(".md").write_text("\n".join(lines) + "\n", encoding="utf-8")
