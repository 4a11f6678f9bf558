"""Runs the commands at the top of docs/log-messages.md on real broker logs."""

import re
import subprocess

from tests.harness.paths import ROOT
from tests.harness.waiting import wait_until
from tests.support.cluster_state import leader, others, wait_until_fenced

PAGE = (ROOT / "docs/log-messages.md").read_text(encoding="utf-8")


def search_logs(cluster, heading, broker=2, dead=None):
    """The output of the command under that heading, run on the logs of all brokers except `dead`."""
    command = re.search(rf"^{re.escape(heading)}\n\n    (.+)$", PAGE, re.MULTILINE).group(1)
    logs = [f"broker-{node}/broker.log" for node in range(cluster.brokers) if node != dead]
    command = command.replace(".moldau/broker-*/broker.log", " ".join(logs)).replace("broker 2", f"broker {broker}")
    return subprocess.run(command, shell=True, cwd=cluster.folder, capture_output=True, check=True, text=True).stdout


def test_the_survivors_log_the_failover_of_a_killed_leader(three):
    three.start()
    three("topic", "create", "orders", "--partitions", 6, "--replication-factor", 3)
    rows = {p["partition"]: p for p in three("topic", "describe", "orders", "-o", "json").json[0]["partitions"]}
    killed = rows[3]["leader"]
    three.local("kill", killed)

    def leadership():
        return search_logs(three, "Who leads orders-3, since when and why?", dead=killed)

    def survivors():
        return "".join((three.folder / f"broker-{node}/broker.log").read_text(encoding="utf-8")
                       for node in range(3) if node != killed)

    wait_until(lambda: all(word in leadership() for word in ("became leader", "elected leader")), "another one leads")
    fenced = rf"broker {killed} fenced: (connection refused|session expired, no heartbeat for \d+ ms)"
    for event in (rf"became leader at offset 0, ISR [\d,]+: broker {killed} fenced$",
                  rf"elected leader \d \(was {killed}\), ISR [\d,]+: {fenced}$"):
        assert re.search(r"\[orders-3 epoch 1\] " + event, leadership(), re.MULTILINE), leadership()
    causes = search_logs(three, "Why was broker 2 fenced?", killed, killed)
    assert re.search(rf"warning {fenced}$", causes, re.MULTILINE), causes
    # Each leader change and each ISR shrink is logged exactly once.
    for index, row in rows.items():
        event = re.compile(rf"\[orders-{index} epoch 1\] became leader" if row["leader"] == killed else
                           rf"\[orders-{index} epoch 0\] ISR shrunk to [\d,]+: \w+ {killed} (fenced|disconnected)")
        wait_until(lambda e=event: e.search(survivors()), event.pattern)
        assert len(event.findall(survivors())) == 1, survivors()
    three.local("start", killed)
    wait_until(lambda: f"follower {killed} caught up" in survivors(), "it is back in sync")


def test_a_broker_that_hung_logs_its_lost_session(three):
    three.start()
    hung = others(leader(three)[0])[0]
    observer = others(hung)[0]
    three.local("pause", hung, "--machine")
    wait_until_fenced(three, hung, to=observer)
    three.local("resume", hung)
    log = three.folder / f"broker-{hung}/broker.log"
    wait_until(lambda: "] session restored" in log.read_text(encoding="utf-8"), "it has a session again")
    causes = search_logs(three, "Why was broker 2 fenced?", hung)
    assert re.search(rf"warning \[broker {hung} epoch \d+\] session lost: no heartbeat response for \d+ ms; ",
                     causes), causes


def test_retention_logs_its_deletions(cluster):
    cluster.start("--set=log.retention.check.interval.ms=200")
    cluster("topic", "create", "orders", "-c", "retention.ms=500")
    cluster.produce("orders", ["one"])
    deletions = wait_until(lambda: search_logs(cluster, "What did retention delete?"), "it is deleted")
    assert re.search(r"\[orders-0\] deleted 1 segments, offsets 0 to 0, \d+ bytes: newest record \d+ ms old, "
                     r"retention\.ms=500$", deletions, re.MULTILINE), deletions
