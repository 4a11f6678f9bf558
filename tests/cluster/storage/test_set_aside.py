"""After an unclean election, the replicas that return keep the records that the new leader lacks."""

import pathlib

import pytest

from tests.cluster.storage.test_scrub import log_of, stop
from tests.harness.command import ERROR, OK, USAGE, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.web import Metrics

TOPIC = "orders"
STALE, LEADER, FOLLOWER = 2, 3, 4
COMMITTED = "moldau_set_aside_committed_records"


@pytest.fixture
def five(tmp_path):
    """A majority of the controllers runs while two replicas are down."""
    cluster = Cluster(tmp_path / "five", brokers=5)
    yield cluster
    cluster.close()


def wait_for(cluster, leader, isr):
    def reached():
        result = cluster.run("topic", "describe", TOPIC, "-o", "json")
        partition = result.json[0]["partitions"][0] if result.code == OK else {}
        return partition.get("leader") == leader and sorted(partition["isr"]) == isr
    wait_until(reached, f"{leader} leads, and the ISR is {isr}")


def set_aside(verb, *arguments):
    return moldau("partition", "set-aside", verb, *arguments)


def lose_records(cluster):
    """Elects a stale replica while the two current ones are down. Returns the records that it lacks."""
    cluster.start("--set=auto.leader.rebalance.enable=false")
    cluster("topic", "create", TOPIC, "-p", 1, "-r", 3, "-c", "min.insync.replicas=2")
    cluster("partition", "move", f"{TOPIC}:0", "--to", f"{LEADER},{FOLLOWER},{STALE}", "--wait")
    cluster("partition", "elect", TOPIC)
    wait_for(cluster, LEADER, [STALE, LEADER, FOLLOWER])
    cluster.produce(TOPIC, ["kept"])
    stop(cluster, STALE)
    wait_for(cluster, LEADER, [LEADER, FOLLOWER])
    for codec in ("none", "zstd"):
        cluster.produce(TOPIC, [f"{codec}-{i}:lost {i}" for i in range(3)], "-K", ":", "-H", "region=north",
                        "--compression", codec)
    lost = cluster("consume", TOPIC, "-e", "--from", 1, "-o", "json").json_lines
    for broker in (FOLLOWER, LEADER):
        stop(cluster, broker)
    cluster.local("start", STALE)
    wait_until(lambda: cluster.run("partition", "elect", TOPIC, "--unclean").code == OK, "an unclean election")
    wait_for(cluster, STALE, [STALE])
    for broker in (FOLLOWER, LEADER):
        cluster.local("start", broker)
    wait_for(cluster, STALE, [STALE, LEADER, FOLLOWER])
    return lost


def test_the_command_shows_exactly_what_an_unclean_election_lost(five):
    lost = lose_records(five)
    assert len(lost) == 6 and five.consume(TOPIC) == ["kept"]
    everywhere = ("--dir", five.folder)
    assert set_aside("show", TOPIC, *everywhere, "-o", "json").json_lines == lost
    assert set_aside("show", TOPIC, "-p", 1, *everywhere).code == ERROR
    leader_file, follower_file = set_aside("list", *everywhere, "-o", "json").json
    expected = {"topic": TOPIC, "partition": 0, "first_offset": 1, "last_offset": 6, "records": 6, "complete": True}
    assert expected.items() <= leader_file.items() and expected.items() <= follower_file.items()
    assert leader_file["committed_records"] == Metrics(five, LEADER)(COMMITTED) == 6

    line, = (line for line in log_of(five, LEADER).splitlines() if "set aside 6 records" in line)
    assert "at least 6 were committed" in line and leader_file["file"] in line
    command = line.partition("To see them: moldau ")[2].split()
    assert moldau(*command, "-f", r"%s\n").out.splitlines() == [record["value"] for record in lost]

    follower = ("--config", five.folder / f"broker-{FOLLOWER}/server.properties")
    assert set_aside("delete", TOPIC, *follower, "-o", "json").json == [follower_file]
    assert set_aside("list", *follower).out == "no records are set aside\n"
    five("topic", "delete", TOPIC, "--erase")
    wait_until(lambda: Metrics(five, LEADER)(COMMITTED) == 0, "the files are deleted with their topic")
    assert not pathlib.Path(leader_file["file"]).exists()


def test_a_wrong_directory_is_an_error_and_not_an_empty_list(tmp_path):
    result = set_aside("list", "--dir", tmp_path)
    assert result.code == ERROR and "is not a log directory" in result.err
    assert set_aside("delete", "--dir", tmp_path).code == USAGE
