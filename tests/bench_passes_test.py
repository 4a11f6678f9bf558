"""bench/storage/cleaning.py finds the duration of compaction in a broker's log."""

from bench.storage.cleaning import passes
from tests.harness.paths import ROOT


def test_moldaus_messages_are_found_as_the_docs_have_them():
    messages = (ROOT / "docs" / "log-messages.md").read_text(encoding="utf-8")
    assert passes("Moldau", messages.replace("orders-3", "compacted-0")) == [(2000, 0.012)]
    assert passes("Moldau", messages) == []


def test_apache_kafkas_messages_are_found():
    def message(log, end, seconds):
        return (f"\n\tLog cleaner thread 0 cleaned log {log} (dirty section = [7, {end}])\n"
                f"\t1,234.5 MB of log processed in {seconds} seconds (31.6 MB/sec).\n\tIndexed 6 MB\n")

    log = message("orders-3", 9, "1.0") + message("compacted-0", 500, "1,060.3") + message("compacted-0", 900, "0.5")
    assert passes("Apache Kafka", log) == [(500, 1060.3), (900, 0.5)]
