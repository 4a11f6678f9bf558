"""The cluster benchmark claims to meet its aims only if it has measured them."""

from bench.replication.cluster_report import missed

RESULT = {"rounds": [], "gaps": {}, "failed": {}}


def test_a_complete_run_without_misses_meets_its_aims():
    assert missed(RESULT) == ["Nothing misses its aim."]


def test_a_failed_run_does_not_claim_to_meet_its_aims():
    failed = RESULT | {"failed": {"Moldau, killed": "node 1 ended with 1"}}
    assert missed(failed) == ["Some measurements failed, so their aims were not checked."]
