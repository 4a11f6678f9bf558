"""The jobs that each group of ./dev test consists of."""

import json
import pathlib
import subprocess
import sys
from collections.abc import Iterator, Sequence

from tests.harness.paths import ROOT
from tests.runner.job import Job, Kind

PYTHON = sys.executable
PYTEST = (PYTHON, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-rfE")
FILES = {
    "layering": "tests/*_test.py",
    "cli": "tests/cluster/**/test_*.py",
    "programs": "tests/programs/test_*.py",
    "conformance": "tests/conformance/test_*.py",
    "twin": "tests/twin/test_*.py",
    "differential": "tests/differential/test_*.py",
    "deploy": "tests/deploy/test_*.py",
    "released": "tests/released/test_*.py",
}
# These start first, so that no worker is left alone with one at the end.
LONGEST = ("clients", "test_lab", "test_lab_program", "test_failover_examples", "test_console", "test_programs",
           "test_chaos", "test_containers", "test_samples", "test_three_brokers",
           "test_bad_disk", "test_replication", "test_lost_leaders", "test_descriptors", "test_twin",
           "test_conformance", "test_differential",
           "raft_sim", "controller_decisions_sim", "checker_sim", "node_test", "client_test",
           "replication_streams_test")


def jobs_of(groups: Sequence[str], build: pathlib.Path) -> list[Job]:
    def rank(job: Job) -> int:
        name = job.group if job.kind == Kind.CLIENTS else pathlib.Path(job.name).stem
        return LONGEST.index(name) if name in LONGEST else len(LONGEST)

    return sorted((job for group in groups for job in _jobs(group, build)), key=rank)


def _jobs(group: str, build: pathlib.Path) -> Iterator[Job]:
    if group in FILES:
        for path in sorted(ROOT.glob(FILES[group])):
            name = str(path.relative_to(ROOT))
            runs_lab = path.parent.name == "lab" or path.stem == "test_failover_examples"
            yield Job(group, name, Kind.PYTEST, [*PYTEST, name], runs_lab=runs_lab)
    elif group == "clients":
        for broker in ("moldau", "secured"):
            yield Job(group, f"clients-{broker}", Kind.CLIENTS, [PYTHON, "-m", "tests.clients.run", "--broker", broker])
    else:
        yield from programs(group, build)


def programs(label: str, build: pathlib.Path) -> Iterator[Job]:
    """The test programs that CMake declares with that label. They must be built."""
    listing = subprocess.run(["ctest", "--test-dir", build, "-L", f"^{label}$", "--show-only=json-v1"],
                             capture_output=True, text=True, check=True).stdout
    for test in json.loads(listing)["tests"]:
        properties = {entry["name"]: entry["value"] for entry in test["properties"]}
        yield Job(label, test["name"], Kind.PROGRAM, test["command"], pathlib.Path(properties["WORKING_DIRECTORY"]),
                  properties["TIMEOUT"])
