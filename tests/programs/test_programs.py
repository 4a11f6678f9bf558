"""Short runs of exactly-once programs that keep their state in the cluster, while a broker or worker is killed."""

import subprocess
import sys

import pytest

from tests.harness.paths import ROOT
from tests.harness.ports import free_port
from tests.harness.seed import SEED
from tests.programs import flink, java, supervisor, verdict
from tests.support.registries import Skip


def install_or_skip(install):
    try:
        install()
    except Skip as reason:
        pytest.skip(str(reason))


@pytest.fixture(scope="module")
def programs():
    install_or_skip(java.install)


def run(tmp_path, program, *arguments):
    process = subprocess.run(
        [sys.executable, "-m", f"tests.programs.{program}", "--seed", str(SEED), "--port", str(free_port(8)), "--keep",
         tmp_path / "program", *arguments], cwd=ROOT, capture_output=True, text=True, check=False, timeout=900)
    assert process.returncode == 0, f"MOLDAU_SEED={SEED}\n{process.stdout}\n{process.stderr}"
    return process.stdout


@pytest.mark.parametrize("protocol", ["classic", "streams"])
def test_streams_counts_each_word_once(programs, tmp_path, protocol):
    assert "killing broker" in run(tmp_path, "word_count", "--minutes", "0.2", "--kill-every", "7", "--kills", "1",
                                   "--protocol", protocol)


def test_connect_copies_each_number_once(programs, tmp_path):
    assert "killing worker" in run(tmp_path, "connect", "--minutes", "0.1", "--kill-every", "3", "--kills", "1")


def test_flink_commits_each_order_once_with_and_without_chaining(tmp_path):
    install_or_skip(flink.install)
    out = run(tmp_path, "flink", "--minutes", "0", "--kill-every", "2", "--frozen-for", "0")
    assert "killing broker" in out and "freezing broker" in out
    log = (tmp_path / "program" / "flink.log").read_text(encoding="utf-8")
    for job in flink.JOBS:
        assert f"planned failure of {job}" in log


def test_clients_process_each_order_once(tmp_path):
    install_or_skip(supervisor.install)
    out = run(tmp_path, "transactions", "--minutes", "0.2", "--kill-every", "4", "--kills", "1")
    assert "killing broker" in out
    for client in supervisor.COMMANDS:
        assert f"{client}: " in out


def test_lost_doubled_and_torn_results_are_found():
    results = verdict.Results()
    for value in ("0 1.1 2", "1 1.1 2", "3 1.2 1", "3 2.1 1", "4 2.2 2"):
        results.add(value, "results-0")
    assert results.missing(5) == 1
    assert results.problems(5) == {
        "lost": ["order 2 has no result"],
        "doubled": ["order 3 has 2 results: results-0 by transaction 1.2, results-0 by transaction 2.1"],
        "torn": ["transaction 2.2 has 1 of its 2 results"]}
