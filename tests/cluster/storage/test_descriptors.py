"""A broker under a low limit of open files: what finds no descriptor is refused, and goes on later."""

import contextlib
import pathlib
import resource

from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.batches import batch

LIMIT = 192
PARTITIONS = 200


def under(soft, hard):
    return ["sh", "-c", f'ulimit -Sn {soft} && ulimit -Hn {hard} && exec "$@"', "sh"]


def limits(pid):
    for line in pathlib.Path(f"/proc/{pid}/limits").read_text(encoding="ascii").splitlines():
        if line.startswith("Max open files"):
            return [int(word) for word in line.split()[3:5]]
    raise AssertionError("no such limit")


def open_files(pid):
    return len(list(pathlib.Path(f"/proc/{pid}/fd").iterdir()))


def produce(cluster, partition):
    with cluster.connect() as client:
        return calls.produce(client, "t", batch(b"v" * 600), partition)[0] == 0


def set_soft(pid, soft):
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (soft, 2 * LIMIT))


def test_more_segments_than_descriptors(cluster):
    cluster.start(under=under(LIMIT, 2 * LIMIT))
    pid = cluster.broker()["pid"]
    assert limits(pid) == [2 * LIMIT, 2 * LIMIT]
    assert f"the limit of open files, {2 * LIMIT}, is low" in cluster.log()
    assert f"max.connections is {LIMIT} instead of 10000" in cluster.log()
    cluster("topic", "create", "t", "--partitions", PARTITIONS, "--set", "segment.bytes=1024")
    assert all(produce(cluster, p) for _ in range(3) for p in range(PARTITIONS))
    assert open_files(pid) < LIMIT
    cluster.local("stop")
    cluster.start(under=under(LIMIT, LIMIT))
    assert len(cluster.consume("t")) == 3 * PARTITIONS
    assert "too many files" not in cluster.log() and "is offline" not in cluster.log()


def test_idle_segments_give_up_their_descriptors(cluster):
    cluster.start(under=under(LIMIT, 2 * LIMIT))
    pid = cluster.broker()["pid"]
    cluster("topic", "create", "t", "--partitions", PARTITIONS)
    lowered = open_files(pid) + 40
    set_soft(pid, lowered)
    assert all(produce(cluster, p) for p in range(PARTITIONS))
    assert open_files(pid) < lowered - lowered // 16
    assert produce(cluster, 0)
    assert len(cluster.consume("t")) == PARTITIONS + 1


def test_too_few_descriptors(cluster):
    cluster.start(under=under(LIMIT, 2 * LIMIT))
    pid = cluster.broker()["pid"]
    cluster("topic", "create", "t", "--partitions", PARTITIONS)
    with contextlib.ExitStack() as connections:
        for _ in range(30):
            client = connections.enter_context(cluster.connect())
            assert calls.metadata(client, "t") == [0]
        set_soft(pid, open_files(pid) * 16 // 15)  # files leave an eighth free
        assert calls.produce(client, "t", batch(b"refused"), 0)[0] != 0
    assert "too many files and connections are open" in cluster.log()
    set_soft(pid, 2 * LIMIT)
    wait_until(lambda: produce(cluster, 0), "it takes records again")
    assert "stops" not in cluster.log() and "is read-only until" not in cluster.log()
    assert len(cluster.consume("t")) == 1
