"""The lab compares replicas although coordinators keep writing while its brokers shut down."""

import concurrent.futures
import contextlib
import itertools
import json
import time

from tests.harness.command import OK, moldau
from tests.support import calls
from tests.support.wire import Connection

GROUPS = [f"late-{number}" for number in range(4)]


def keep_committing(broker_folder, group, run):
    """Returns the number of commits that this broker accepted until the run ended."""
    accepted = 0
    while not run.done():
        with contextlib.suppress(OSError, json.JSONDecodeError):
            port = json.loads((broker_folder / "launch.json").read_text(encoding="utf-8"))["port"]
            with Connection(port) as connection:
                while calls.commit(connection, group, "lab", accepted):
                    accepted += 1
        time.sleep(0.02)
    return accepted


def test_offset_commits_during_the_shutdown_are_counted_but_not_compared(tmp_path):
    scenario = tmp_path / "scenario.lab"
    scenario.write_text("load 3s\n", encoding="ascii")
    folders = [tmp_path / f"run/cluster/broker-{broker}" for broker in range(3)]
    with concurrent.futures.ThreadPoolExecutor(1 + len(folders) * len(GROUPS)) as pool:
        run = pool.submit(moldau, "lab", "run", "--scenario", scenario, "--keep", tmp_path / "run",
                          "--report", tmp_path / "report")
        commits = [pool.submit(keep_committing, *each, run) for each in itertools.product(folders, GROUPS)]
    assert run.result().code == OK, run.result()
    assert sum(each.result() for each in commits) > 0
    assert "written to internal topics after the run" in run.result().err
