"""Runs `moldau lab test`."""

import json
import pathlib
from collections.abc import Sequence
from typing import Any

from tests.harness.command import CommandResult, moldau
from tests.harness.paths import ROOT

EXAMPLES = ROOT / "examples/failover"
BROKEN = 1
RUN_SECONDS = 600
WITH_SCHEMA = ("--schema", EXAMPLES / "order.avsc", "--expect", "at-least-once")
REGISTRY_FAULT = "aim fail 503 before SchemaRegistry times=all"


def usual_faults(beginning: str) -> str:
    """A scenario with only the paragraph of the built-in ones whose comment has this beginning."""
    paragraphs = [paragraph for name in ("program", "registry")
                  for paragraph in (ROOT / f"cli/lab/scenario/{name}.lab").read_text(encoding="utf-8").split("\n\n")]
    chosen, = (paragraph for paragraph in paragraphs if paragraph.startswith("# " + beginning))
    # The first wait ends with the first input. The second gives every partition an output, because the lab excuses
    # the records that are missing before a partition's first one.
    return f"wait until processed\nwait until processed\n{chosen}\n"


def lab_test(folder: pathlib.Path, program: Sequence[object], *options: object,
             scenario: str | None = None) -> tuple[CommandResult, Any]:
    """Tests a program that turns orders into invoices. The report is None if the lab has written none."""
    if scenario is not None:
        (folder / "scenario.lab").write_text(scenario, encoding="utf-8")
        options = (*options, "--scenario", folder / "scenario.lab")
    result = moldau("lab", "test", "--input", "orders", "--output", "invoices", "--report", folder / "report", *options,
                    "--", *program, env={"TMPDIR": str(folder)}, seconds=RUN_SECONDS)
    report = folder / "report/report.json"
    return result, json.loads(report.read_text(encoding="utf-8")) if report.exists() else None


def faults_with(report: Any, anomaly: str) -> dict[str, str]:
    """The likely mistake of each finding with that anomaly, by its first fault."""
    return {finding["faults"][0]: finding["likely_mistake"] for finding in report["program"]["findings"]
            if finding["anomaly"] == anomaly and finding["faults"]}
