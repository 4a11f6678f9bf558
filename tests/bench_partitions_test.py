"""The partitions benchmark writes its section of the docs, and waits until earlier clusters are removed."""

import os

from bench.common.report import MANY_PARTITIONS, with_part
from bench.storage.partitions_report import CACHED, KAFKA_CACHED, ROWS, SYNCED, line, section, table
from tests.harness.nodes import Nodes
from tests.harness.paths import ROOT


def latency(partitions, p99, cpu=0.5, acknowledged=1.0):
    load = f"{partitions}_linger5"
    return {f"{load}_p99_ms": p99, f"{load}_cpu_s": cpu, f"{load}_acknowledged_share": acknowledged}


RESULT = {
    "machine": {"cores": 2, "cpu": "some", "memory_gb": 8, "kernel": "6"}, "quick": False, "notes": ["A note."],
    "failed": {"Apache Kafka, synced": "no answer"}, "versions": {"Moldau": "0.1.0", "Apache Kafka": "4.4.0"},
    "latency": {SYNCED: [latency(12, 10) | latency(1000, 14), latency(12, 20) | latency(1000, 40)],
                KAFKA_CACHED: [latency(12, 8000) | latency(1000, 60000, cpu=5, acknowledged=0.8)]},
    "throughput": {SYNCED: [{"12_closed_mb_s": 95, "1000_closed_mb_s": 70}, {}],
                   CACHED: [{"12_closed_mb_s": 100, "1000_closed_mb_s": 100}]},
    "restart": {SYNCED: [{}, {"10000_back_s": 7}]}}


def cells(figure, ratio=False):
    """The cells of a row, from the target on."""
    row, = [row for row in ROWS if row.figure == figure and bool(row.divisor) == ratio]
    return line(RESULT, row).removesuffix(" |").split(" | ")[2:]


def test_a_ratio_is_taken_within_a_round_and_compared_with_its_aim():
    assert cells("12_linger5_p99_ms") == ["≤ 20", "15.0 (10.0–20.0)", "–", "8,000", "–"]
    assert cells("1000_linger5_p99_ms", ratio=True) == ["≤ 1.5, **missed**", "1.70 (1.40–2.00)", "–", "> 7.50", "–"]
    assert cells("1000_linger5_cpu_s", ratio=True) == ["≤ 0.125", "0.10", "", "", ""]
    assert cells("12_closed_mb_s", ratio=True)[:2] == ["≥ 0.9", "0.95"]
    assert cells("1000_closed_mb_s", ratio=True)[:2] == ["≥ 0.8, **missed**", "0.70"]
    assert cells("10000_back_s")[:2] == ["≤ 5, **missed**", "7.00"]


def test_a_figure_is_a_lower_bound_where_records_were_not_acknowledged():
    assert cells("1000_linger5_p99_ms")[3] == "> 60,000" and cells("12_linger5_p99_ms")[3] == "8,000"


def test_an_unmeasured_figure_has_no_row():
    text = table(RESULT)
    assert "broker killed" in text and "without linger" not in text
    assert {row.count(" | ") for row in text.splitlines() if "---" not in row} == {6}


def test_the_section_replaces_the_one_before():
    page = (ROOT / "docs/benchmarks.md").read_text(encoding="utf-8")
    written = with_part(page, MANY_PARTITIONS, section(RESULT))
    assert written.count(MANY_PARTITIONS) == 1 and "Not measured: Apache Kafka, synced: no answer" in written
    assert "- Rounds: 2." in written and "- A note." in written
    assert with_part(written, MANY_PARTITIONS, section(RESULT)) == written


def test_settle_waits_until_earlier_clusters_are_removed(tmp_path, monkeypatch):
    nodes = Nodes(tmp_path / "nodes", 1)
    with nodes:
        for number in range(300):
            (nodes.folder / str(number)).mkdir(parents=True)
    left = []
    monkeypatch.setattr(os, "sync", lambda: left.append(list(tmp_path.iterdir())))
    nodes.settle()
    assert left == [[]]
