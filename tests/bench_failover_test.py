"""bench/replication/failover.py writes its section of docs/lab.md."""

import json
import types

import pytest

from bench.replication.failover_report import recovery, section, table, with_section
from bench.replication.faulty_nodes import FaultInjector
from tests.harness.paths import ROOT


def run(outage, recovered=1.0, lost=0):
    return {"outage_s": outage, "recovered_s": recovered, "lost": lost}


RESULT = {
    "machine": {"cores": 2, "cpu": "a CPU", "memory_gb": 8, "kernel": "6.1"},
    "notes": [], "versions": {"Moldau": "0.1.0", "Apache Kafka": "4.4.0"},
    "runs": {"leader-killed": {"Moldau": [run(0.4), run(0.3), run(0.35)], "Apache Kafka": [run(9.5, 12.25, 1200)]},
             "power-loss": {"Apache Kafka": [run(30, -1), run(30, -1, lost=-1)]}}}


def test_the_table_has_medians_and_what_was_lost():
    assert list(table(RESULT))[2:] == [
        "| `leader-killed` | 0.35 s (0.30–0.40) | 9.50 s | 1.00 s | 12.2 s | 0 | **1,200** |",
        "| `power-loss` | – | 30.0 s | – | never | – | not known |"]


@pytest.mark.parametrize(("recovered", "expected"), [
    ([0.0], "not seen"), ([0.0, 8, 9], "8.50 s (8.00–9.00); not seen in 1 of 3"), ([0.001], "0.00 s"), ([], "–")])
def test_full_isrs_at_the_end_of_a_fault_are_no_instant_recovery(recovered, expected):
    assert recovery([run(12.7, each) for each in recovered]) == expected


def test_the_section_is_that_of_the_raw_results():
    raw = json.loads((ROOT / "bench/results/failover.json").read_text(encoding="utf-8"))
    assert section(raw) in (ROOT / "docs/lab.md").read_text(encoding="utf-8")


def test_the_section_replaces_the_one_before():
    page = "# The failover lab\n\n## Any cluster\n\ntext\n"
    first = with_section(page, section(RESULT))
    assert first.startswith(page) and first.count("## Beside Apache Kafka") == 1
    assert with_section(first, section(RESULT)) == first
    between = first + "\n## Last\n\nend\n"
    assert with_section(between, section(RESULT)) == between


def test_a_node_without_disk_faults_is_started_again(tmp_path):
    started = []
    FaultInjector(types.SimpleNamespace(processes={}, start=started.append), tmp_path).perform("start", 1, 0)
    assert started == [1]
