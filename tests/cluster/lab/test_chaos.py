"""./dev chaos for a minute: faults, and a verdict; and that the verdict can be a bad one."""

import json
import subprocess

from tests.harness.command import USAGE, environment, moldau
from tests.harness.paths import BINARY, ROOT
from tests.harness.seed import SEED

GOOD, BAD, INVALID = 0, 1, 2


def chaos(tmp_path, *arguments):
    """(exit code, its report); what it printed is shown if the test fails."""
    done = subprocess.run(
        [ROOT / "tools/chaos.sh", "--keep", tmp_path / "chaos", *map(str, arguments)],
        env={**environment(), "MOLDAU": BINARY}, capture_output=True, text=True, check=False,
        timeout=900)
    print(done.stdout, done.stderr)
    path = tmp_path / "chaos/report/report.json"
    return done.returncode, json.loads(path.read_text(encoding="utf-8")) if path.exists() else None


# What takes little time; ./dev chaos has all of them.
FAULTS = ("Kill,KillController,Terminate,Pause,Cut,PowerLoss,PowerLossOfAll,LoseDisk,Reassign,"
          "BitFlip,DamagedMetadata,FullMetadataDisk,ClockJump,LargeRequests,"
          "Silence,OneLate,OneDark,OneBlank,OneRestored,OneDamaged,TwoAtOnce,ThreeAtOnce")


def test_nothing_is_lost_doubled_or_reordered(tmp_path):
    code, report = chaos(tmp_path, "--minutes", 1, "--seed", SEED, "--faults", FAULTS)
    assert code == GOOD, f"MOLDAU_SEED={SEED}"
    assert report["anomalies"] == [] and report["faults"]
    assert {"admin", "share-member", "transformer"} <= {client["kind"] for client in report["clients"]}


def test_damage_on_one_node_loses_nothing_when_all_lose_power(tmp_path):
    code, report = chaos(tmp_path, "--minutes", 0, "--seed", SEED, "--faults", "OneDamaged")
    assert code == GOOD, f"MOLDAU_SEED={SEED}"
    assert report["anomalies"] == [] and report["faults"]


def test_a_secure_cluster_recovers_as_well(tmp_path):
    code, report = chaos(tmp_path, "--minutes", 0.4, "--seed", SEED, "--secure", "--faults",
                         "Kill,KillController,Pause,RollingRestart,Cut")
    assert code == GOOD, f"MOLDAU_SEED={SEED}"
    assert report["anomalies"] == []


def test_tiered_topics_and_backups_survive_a_kill_while_the_bucket_is_down(tmp_path):
    code, report = chaos(tmp_path, "--minutes", 0, "--seed", SEED, "--bucket", "--partitions", 2, "--faults", "Kill")
    assert code == GOOD, f"MOLDAU_SEED={SEED}"
    assert len(report["faults"]) == 2 and report["faults"][0]["fault"] == "disconnect the bucket"


def test_with_acks_1_a_power_loss_loses_records_and_that_is_found(tmp_path):
    code, report = chaos(tmp_path, "--minutes", 0.1, "--seed", 1, "--acks", 1, "--no-churn",
                         "--faults", "PowerLossOfAll")
    assert code == BAD
    assert "lost" in {one["anomaly"] for one in report["anomalies"]}


def test_a_fault_that_is_none_is_refused(tmp_path):
    code, report = chaos(tmp_path, "--faults", "Kil")
    assert code == INVALID and report is None


def test_a_history_that_is_none_is_refused(tmp_path):
    path = tmp_path / "history"
    path.write_text("something else that is long enough to be one")
    answer = moldau("lab", "check", path)
    assert answer.code == USAGE and "no history" in answer.err
