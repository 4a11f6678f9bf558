"""`cluster status` says what is wrong, whatever it is, and within its time."""

import os
import time

from tests.harness.command import ERROR, OK, UNAVAILABLE
from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.cluster_state import ALL, kill_until_fenced

SECONDS = 5  # its time-out, if none is given
SPARE_SECONDS = 5  # what a busy machine may take besides


def status(cluster, *arguments, to=ALL, code):
    """What it tells: standard output, and standard error."""
    before = time.monotonic()
    answer = cluster.run("cluster", "status", "-b", ",".join(cluster.address(b) for b in to), *arguments)
    assert time.monotonic() - before < SECONDS + SPARE_SECONDS
    assert answer.code == code, answer
    return answer


def leader(cluster):
    return cluster("controller", "status", "-o", "json").json["leader"]


def test_brokers_that_do_not_answer_are_named(three):
    three.start("--set=broker.session.timeout.ms=100000")
    three("topic", "create", "everywhere", "-p", 3, "-r", 3)
    assert status(three, code=OK).err == ""
    silent = next(b for b in ALL if b != leader(three))
    asked = [b for b in ALL if b != silent]
    three.local("pause", silent, "--machine")
    # Whether it is named on the command line, or in service as the others say.
    for to in (ALL, asked, asked[:1]):
        answer = status(three, to=to, code=ERROR)
        assert "DEGRADED  3/3 brokers" in answer.out
        assert f"broker {silent}: " in answer.err and "does not answer" in answer.err
        assert "note: " not in answer.err
        assert "Check the logs" in answer.err
    told = status(three, "-o", "json", code=ERROR).json
    assert told["state"] == "degraded" and not told["healthy"] and told["answering"] == 2
    assert [s["broker"] for s in told["silent"]] == [silent]
    three.local("resume", silent)
    wait_until(lambda: three.run("cluster", "status").code == OK, "all is well again")
    # What is of no cluster is not missed.
    answer = three("cluster", "status", "-b", f"localhost:1,{three.address()}")
    assert "HEALTHY  3/3 brokers" in answer.out
    assert "no broker of this cluster has that address" in answer.err


def test_without_a_quorum_and_without_a_broker(three):
    three.start()
    three("topic", "create", "one-replica", "-p", 3, "-r", 1)
    three("topic", "create", "everywhere", "-p", 3, "-r", 3)
    three.local("kill", 1)
    wait_until(lambda: "broker 1 is out of service" in three.run("cluster", "status").err, "it is fenced")
    told = status(three, "-o", "json", code=ERROR).json
    assert told["state"] == "degraded" and told["fenced"] == [1] and told["offline"] == 1
    three.local("kill", 2)
    wait_until(lambda: three.run("cluster", "status").code == UNAVAILABLE, "no quorum is left")
    for to in (ALL, [0]):
        answer = status(three, to=to, code=UNAVAILABLE)
        assert "UNAVAILABLE" in answer.out and "no controller" in answer.out
        assert "no controller is active" in answer.err
        assert "Start controllers until a majority of them runs" in answer.err
    told = status(three, "-o", "json", code=UNAVAILABLE).json
    assert told["state"] == "unavailable" and told["controller"] is None
    assert told["partitions"] == 6 and told["answering"] == 1
    three.local("kill", 0)
    answer = status(three, code=UNAVAILABLE)
    assert "UNAVAILABLE  no broker answers" in answer.out
    for broker in ALL:
        assert f"can't connect to {three.address(broker)}" in answer.err
    told = status(three, "-o", "json", code=UNAVAILABLE).json
    assert told["state"] == "unavailable" and len(told["silent"]) == 3
    three.local("start", "--detach")
    wait_until(lambda: three.run("cluster", "status").code == OK, "all is well again")


def test_a_topic_is_described_though_leaders_are_gone(three):
    """It is what `cluster status` sends to."""
    three.start()
    three("topic", "create", "one-replica", "-p", 3, "-r", 1)
    three("topic", "create", "everywhere", "-p", 3, "-r", 3)
    gone = leader(three)
    asked = next(b for b in ALL if b != gone)
    three.local("kill", gone)

    def described():
        return three("topic", "describe", "one-replica", "everywhere", "-o", "json", "--timeout", 20,
                     to=asked).json
    assert [len(topic["partitions"]) for topic in described()] == [3, 3], "while others come to lead"

    def settled():
        kept, whole = (topic["partitions"] for topic in described())
        lost = [p for p in kept if p["replicas"] == [gone]]
        return (all(p["leader"] != gone and p["high_watermark"] == 0 for p in whole) and
                [(p["leader"], p["start"], p["high_watermark"], p["bytes"]) for p in lost] ==
                [(-1, None, None, None)])
    wait_until(settled, "others lead what has other replicas")
    assert " -1 " in three("topic", "describe", "one-replica", to=asked).out


def test_a_catch_up_is_shown_with_its_progress(three):
    def catching_up():
        return three.run("cluster", "status", "-o", "json").json["catching_up"]

    three.start()
    with three.connect() as client:
        calls.create_on(client, "large", [0, 1, 2])
    three("topic", "alter", "large", "--set", "leader.replication.throttled.replicas=*")
    three("broker", "alter", 0, "--set", "leader.replication.throttled.rate=200000")
    kill_until_fenced(three, 2)
    three.produce("large", [os.urandom(10_000).hex() for _ in range(1500)], "--compression", "none", "--batch", 2)
    three.local("restart", 2)
    progress, = wait_until(lambda: [row for row in catching_up() if row["seconds_left"]], "it has a rate")
    assert (progress["broker"], progress["partitions"]) == (2, 1)
    assert 30_000_000 < progress["bytes"] < 31_000_000 and 0 < progress["missing_bytes"] < progress["bytes"]
    told = three.run("cluster", "status")
    assert "Broker 2 is catching up on 1 partition: " in told.out + told.err
    three("broker", "alter", 0, "--delete", "leader.replication.throttled.rate")
    wait_until(lambda: three.run("cluster", "status").code == OK, "it has caught up")
    assert catching_up() == []
