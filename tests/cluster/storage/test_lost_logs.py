"""A replica whose files are damaged or gone is copied back without an operator."""

import shutil

from tests.cluster.replication.test_replication import TOPIC, values, wait_until_in_sync
from tests.harness.waiting import wait_until


def segments(directory):
    return {path.name: path.read_bytes() for path in directory.glob("*.log")}


def test_missing_and_unreadable_logs_are_copied_back(three):
    three.start()
    three("topic", "create", TOPIC, "-p", 2, "-r", 3)
    three.produce(TOPIC, [f"{value}:{value}" for value in values("kept")], "--key-separator", ":")
    data = three.folder / "broker-2" / "data"
    wait_until(lambda: len(list(data.glob("*/*0.log"))) == 2, "both partitions have files")
    three.local("stop")
    missing, unreadable = sorted(path.parent for path in data.glob("*/*0.log"))
    shutil.rmtree(missing)
    (unreadable / f"{0:020}.log").rename(unreadable / f"{7:020}.log")
    damaged = segments(unreadable)

    three.start()
    for directory in (missing, unreadable):
        intact = segments(three.folder / "broker-0" / "data" / directory.name)
        wait_until(lambda d=directory, i=intact: segments(d) == i, f"{directory.name} is copied back")
    wait_until_in_sync(three, [0, 1, 2])
    assert sorted(three.consume(TOPIC)) == sorted(values("kept"))
    assert segments(data / f"{unreadable.name}.unreadable") == damaged
