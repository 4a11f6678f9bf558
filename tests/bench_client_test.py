"""bench/clients/client.py writes its section of docs/benchmarks.md."""

from bench.clients.client_report import rows, section, table
from bench.common import results
from bench.common.report import CLIENT, with_part
from tests.harness.paths import ROOT

RESULT = {
    "machine": {"cores": 2, "cpu": "some", "memory_gb": 8, "kernel": "6"}, "quick": False, "notes": ["A note."],
    "failed": {"native, round 2": "no answer"}, "version": "0.1.0",
    "replicated": {"cached": [{"produce_mb_s": own, "pipeline_mb_s": 100} for own in (30, 90, 95)],
                   "synced": [{"produce_mb_s": 70, "pipeline_mb_s": 100}]},
    "rounds": [{"native": {"produce_mb_s": 800, "p99_ms": 2}, "librdkafka": {"produce_mb_s": 400, "p99_ms": 3}},
               {"native": {}, "librdkafka": {"produce_mb_s": 500, "p99_ms": 3}}]}


def test_a_ratio_says_how_many_times_better_the_own_client_is():
    lines = table(RESULT).splitlines()
    assert "| produce, 1 KiB records | MB/s, more is better |  | 800 | 450 (400–500) | 2.00× |" in lines
    latency, = [line for line in lines if "p99" in line]
    assert latency.endswith("| ms, less is better | ≥ 1× | 2.00 | 3.00 (3.00–3.00) | 1.50× |")
    cached, synced = lines[-2:]
    assert cached.endswith("| ≥ 80% | 90% (30%–95%) | | |")
    assert synced.endswith("| ≥ 80%, **missed** | 70% (70%–70%) | | |")
    assert len(lines) == 2 + len(list(rows())) + 2, "what was not measured has its row, too"


def test_the_section_replaces_the_one_before():
    page = (ROOT / "docs/benchmarks.md").read_text(encoding="utf-8")
    written = with_part(page, CLIENT, section(RESULT))
    assert written.count(CLIENT) == 1 and "Not measured: native, round 2: no answer" in written
    assert with_part(written, CLIENT, section(RESULT)) == written
    without = with_part(written, CLIENT, CLIENT)
    assert without == with_part(page, CLIENT, CLIENT), "all other sections stay"


def test_the_docs_get_no_aim_column(tmp_path, monkeypatch):
    monkeypatch.setattr(results, "ROOT", tmp_path)
    (tmp_path / "bench/results").mkdir(parents=True)
    page = tmp_path / "docs/benchmarks.md"
    page.parent.mkdir()
    page.write_text("# Benchmarks\n", encoding="utf-8")
    results.write_docs("client", CLIENT, section(RESULT), RESULT)
    written = page.read_text(encoding="utf-8")
    assert "| What | Unit | Moldau's own | librdkafka | Ratio |" in written
    assert "missed" not in written
