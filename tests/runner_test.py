"""The runner of ./dev test counts nothing as passed that did not pass."""

import os
import re
import shutil
import socket
import subprocess
import sys

import pytest

from tests.harness.paths import ROOT
from tests.runner import job, pool
from tests.runner.groups import PYTEST, jobs_of
from tests.runner.job import Job, Kind
from tests.runner.results import Count
from tests.support.skips import require_namespaces

GTEST_REPORT = """<testsuites><testsuite>
<testcase classname="Log" name="Appends" status="run"/>
<testcase classname="Log" name="UsesUring" status="run"><skipped message="not allowed"/></testcase>
<testcase classname="Log" name="Old" status="notrun"/>
</testsuite></testsuites>"""
GTEST = f"echo '{GTEST_REPORT}' >${{GTEST_OUTPUT#xml:}}"
SKIPPED = ["j: Log.UsesUring: not allowed", "j: Log.Old: disabled in the source"]


def run(tmp_path, kind, *command, **options):
    outcome = job.run(Job("unit", "j", kind, command, **options), tmp_path, os.environ)
    for kept in re.findall(r"^The temporary files of j are in (.*)", outcome.output, re.MULTILINE):
        shutil.rmtree(kept)
    return outcome


@pytest.mark.parametrize("kind, script, count", [
    (Kind.PROGRAM, "true", Count(1)),
    (Kind.PROGRAM, "exit 3", Count(0, ["j: exit code 3"])),
    (Kind.PROGRAM, GTEST, Count(1, [], SKIPPED)),
    (Kind.PROGRAM, f"{GTEST}; exit 23", Count(1, ["j: exit code 23"], SKIPPED)),
    (Kind.PYTEST, "true", Count(0, ["j: no test ran"])),
    (Kind.CLIENTS, "true", Count(0, ["j: no test ran"])),
    (Kind.CLIENTS, "echo failed: kcat; echo 2 passed, 1 failed, 0 skipped; exit 1", Count(2, ["j: kcat"])),
], ids=["passed", "crashed", "skipped", "leaked", "no-report", "no-count", "client"])
def test_counts(tmp_path, kind, script, count):
    assert run(tmp_path, kind, "sh", "-c", script).count == count


def test_a_failed_test_is_named(tmp_path):
    (tmp_path / "test_a.py").write_text("def test_good(): pass\ndef test_bad(): assert False\n")
    assert run(tmp_path, Kind.PYTEST, *PYTEST, "test_a.py", cwd=tmp_path).count == Count(1, ["j: test_a.test_bad"])


def test_the_thread_that_crashed_is_shown_first(tmp_path):
    (tmp_path / "test_a.py").write_text("import ctypes\ndef test_crash(): ctypes.string_at(0)\n")
    output = run(tmp_path, Kind.PYTEST, *PYTEST, "test_a.py", cwd=tmp_path).output
    assert re.match(r"Current thread .*\n.* in string_at\n.* in test_crash\n", output), output


def test_a_hung_job_is_killed(tmp_path):
    outcome = run(tmp_path, Kind.PROGRAM, "sleep", "1000", timeout_seconds=0.2)
    assert outcome.count.failed and "killed after its timeout" in outcome.output


def test_a_job_has_its_own_ports_and_leaves_no_process(tmp_path):
    require_namespaces()
    with socket.create_server(("127.0.0.1", 0)) as taken:
        program = f"import socket; socket.create_server({taken.getsockname()})"
        assert run(tmp_path, Kind.PROGRAM, sys.executable, "-c", program).count == Count(1)
    holds_lock = "exec 9>lock && flock 9 && setsid -f sleep 1000"
    assert run(tmp_path, Kind.PROGRAM, "sh", "-c", holds_lock, cwd=tmp_path).count == Count(1)
    subprocess.run(["flock", "--nonblock", tmp_path / "lock", "true"], check=True)


def test_a_job_with_the_lab_gets_the_cpu_share_of_a_cluster(tmp_path):
    require_namespaces()
    if os.geteuid() != 0 or not os.path.exists("/proc/self/autogroup"):
        pytest.skip("only root may raise the share of a session, and only on a kernel with autogroups")
    script = "until grep 'nice -6' /proc/self/autogroup; do sleep 0.1; done"
    assert run(tmp_path, Kind.PROGRAM, "sh", "-c", script, runs_lab=True, timeout_seconds=60).count == Count(1)
    with_lab = {one.name for one in jobs_of(["cli", "programs"], tmp_path) if one.runs_lab}
    assert {"tests/cluster/lab/test_lab_program.py", "tests/programs/test_failover_examples.py"} <= with_lab


def test_a_failed_assertion_shows_its_whole_message(tmp_path):
    (tmp_path / "test_a.py").write_text("def test_bad(): assert False, [*range(1000)]\n")
    assert " 500, " in run(tmp_path, Kind.PYTEST, *PYTEST, "-c", ROOT / "pytest.ini", "test_a.py", cwd=tmp_path).output


def test_simulations_leave_processors_to_the_other_tests():
    simulation, other = Job("sim", "a", Kind.PROGRAM, []), Job("cli", "b", Kind.PYTEST, [])
    assert pool.next_job([other, simulation], [], cpus=2) == simulation
    assert pool.next_job([simulation, other], [simulation], cpus=2) == other
    assert pool.next_job([simulation], [simulation], cpus=2) == simulation
    assert pool.next_job([simulation], [simulation] * 2, cpus=2) is None


def test_chaos_leaves_room_for_fewer_jobs():
    chaos, other = (job.Job("cli", name, job.Kind.PYTEST, []) for name in (*pool.WEIGHTS, "other"))
    assert (ROOT / chaos.name).exists()
    assert pool.next_job([other], [other] * 5, cpus=2) == other
    assert pool.next_job([other], [chaos] + [other] * 4, cpus=2) is None


def test_no_simulation_is_declared_with_random_seeds():
    files = subprocess.run(["git", "ls-files", "*CMakeLists.txt", "*.cmake", "*sim_test.cc"], cwd=ROOT, text=True,
                           capture_output=True, check=True).stdout.split()
    assert files and not [name for name in files if re.search("--fresh|fresh_seeds", (ROOT / name).read_text())]
