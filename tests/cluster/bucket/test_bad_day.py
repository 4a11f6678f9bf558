"""The region is gone, and the backup is old, damaged and hard to reach. This holds for every kind of store."""

import contextlib
import os
import pty
import time

import pytest

from tests.cluster.bucket import tiered
from tests.cluster.bucket.site import Site
from tests.harness.children import spawn
from tests.harness.command import ERROR, OK, environment
from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

RETENTION_SECONDS = 30
EARLY, LOST, LATE = tiered.values(0, 100), tiered.values(100, 100), tiered.values(200, 200)


@pytest.fixture
def outage_seconds():
    return RETENTION_SECONDS + 1


def only_new_chunk(site, store):
    """Takes a backup."""
    prefix = f"backups/data/{site.back_up()['id']:010}"
    key, = (key for key in store.keys("backups/") if key.startswith(prefix) and ".records" in key)
    return key


def restore_through_outage(arguments, store, seconds):
    """The store goes down while the command asks for its confirmation. Returns the command's output."""
    terminal, its_side = pty.openpty()
    command = spawn([BINARY, *arguments], stdin=its_side, stdout=its_side, stderr=its_side, env=environment())
    os.close(its_side)
    output = b""
    while b"Restore it?" not in output:
        output += os.read(terminal, 4096)
    with store.down():
        os.write(terminal, b"y\n")
        time.sleep(seconds)
        assert command.poll() is None, os.read(terminal, 4096)
    with contextlib.suppress(OSError):
        while more := os.read(terminal, 4096):
            output += more
    os.close(terminal)
    assert command.wait(TIMEOUT_SECONDS) == OK, output
    return output.decode()


def test_all_but_the_named_gap_is_restored_into_another_store_and_stays(tmp_path, store, outage_seconds):
    with Site(tmp_path / "old", store) as old:
        old.serve()
        tiered.create(old, "clicks")
        old.produce("clicks", EARLY, "--batch", 10)
        old.back_up()
        old.produce("clicks", LOST, "--batch", 10)
        tiered_chunk = only_new_chunk(old, store)
        old("topic", "create", "scratch", "-p", 1)
        old.produce("scratch", LOST)
        scratch_chunk = only_new_chunk(old, store)
        old.produce("clicks", LATE, "--batch", 10)
        old.produce("scratch", LATE)
        old.wait_until_off_disk("clicks")
        old("topic", "create", "orders", "-p", 1, "-c", f"retention.ms={RETENTION_SECONDS}s")
        old.produce("orders", EARLY)
        assert old.consume("orders", "-g", "billing", "-n", 10) == EARLY[:10]
        old.back_up()
        (tmp_path / "old.properties").write_text(old.properties(0).read_text())
    for key in (tiered_chunk, scratch_chunk):
        store.damage(key)

    (tmp_path / "region").mkdir()
    with contextlib.closing(store.in_another_region(tmp_path / "region/store")) as new_store, \
            Site(tmp_path / "new", new_store) as new:
        def command(node, *flags):
            return ["restore", "node", "--from-config", tmp_path / "old.properties", "--config", new.properties(node),
                    *flags]

        refused = new.run(*command(1), code=ERROR).err
        assert "scratch-0, offsets 0 to 99" in refused and "--accept-gaps" in refused
        for node in (1, 2):
            gap, = new.run(*command(node, "--accept-gaps", "-o", "json")).json["gaps"]
            assert gap.startswith("scratch-0, offsets 0 to 99")
        output = restore_through_outage(command(0, "--accept-gaps"), store, outage_seconds)
        assert "waiting up to" in output and "not restored: scratch-0, offsets 0 to 99" in output

        new.serve()
        new.wait_until_healthy()
        time.sleep(1)  # two retention checks
        assert new.consume("orders", "-g", "billing") == EARLY[10:]
        assert new.consume("scratch") == LATE
        assert new.consume("clicks") == EARLY + LATE
        wait_until(lambda: "being copied" not in new("cluster", "status").err, "the tier is copied")
        assert "lacks the records of 100 offsets" in new("topic", "describe", "clicks").err
        assert any("gave up offsets 100 to 199" in new.log(node) for node in new.ids)
        with store.down():
            new.end()
            new.serve()
            new.wait_until_healthy()
            assert new.consume("clicks") == EARLY + LATE
