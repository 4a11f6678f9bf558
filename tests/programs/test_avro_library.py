"""Compares the schema registry's Avro with Apache Avro's Java library, on generated pairs of schemas.

Both programs read and write one line of tab-separated columns for each case. Java reads a referenced schema, the old
schema, the new schema and a record as JSON. avro_verdicts reads the three schemas and Java's first two results.
"""

import collections
import datetime
import pathlib
import re
import subprocess
from collections.abc import Iterable, Sequence

import pytest

from tests.harness.paths import BINARY
from tests.harness.seed import SEED
from tests.programs import java
from tests.programs.avro_library import BUILD, install
from tests.programs.avro_library.schemas import Generator
from tests.support.registries import Skip

CASES = 3000
RESULTS = ("binary record", "JSON record", "old text", "old text with references inline", "new text", "backward",
           "forward")


def results(command: Sequence[object], rows: Iterable[Sequence[str]]) -> list[list[str]]:
    process = subprocess.run([str(word) for word in command], input="".join("\t".join(row) + "\n" for row in rows),
                             capture_output=True, encoding="utf-8", timeout=300, check=False)
    assert process.returncode == 0, process.stderr
    return [line.split("\t") for line in process.stdout.split("\n")[:-1]]


def with_dates_as_days(record: str) -> str:
    """Java's JSON encoder ignores logical types."""
    epoch = datetime.date(1970, 1, 1)
    return re.sub(r'"(\d{4}-\d\d-\d\d)"', lambda date: str((datetime.date.fromisoformat(date[1]) - epoch).days),
                  record)


def test_texts_verdicts_and_records_equal_those_of_apache_avro() -> None:
    try:
        install()
    except Skip as reason:
        pytest.skip(str(reason))
    cases = [Generator(SEED * CASES + i).case() for i in range(CASES)]
    expected = results(java.command("moldau.AvroVerdicts", build=BUILD), cases)
    actual = results([pathlib.Path(BINARY).with_name("avro_verdicts")],
                     ([*case[:3], *row[:2]] for case, row in zip(cases, expected, strict=True)))

    for case, ours, theirs in zip(cases, actual, expected, strict=True):
        ours[1:2] = map(with_dates_as_days, ours[1:2])
        assert dict(zip(RESULTS, ours, strict=False)) == dict(zip(RESULTS, theirs, strict=True)), (
            f"MOLDAU_SEED={SEED}\nreference: {case[0]}\nold: {case[1]}\nnew: {case[2]}")
    # All four pairs of verdicts, and invalid schemas, are common.
    outcomes = collections.Counter(tuple(row[-2:]) for row in expected)
    assert len(outcomes) == 5 and min(outcomes.values()) >= CASES // 50, outcomes
