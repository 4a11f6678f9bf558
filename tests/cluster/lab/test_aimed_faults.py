"""`moldau local aim`: each action at each moment, seen on the wire."""

import concurrent.futures

import pytest

from tests.harness.command import ERROR, UNMET, USAGE
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support import calls, wire
from tests.support.batches import batch

NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT = 19, 7


@pytest.fixture(scope="module")
def pair(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("pair") / "cluster", brokers=2)
    cluster.start()
    yield cluster
    cluster.close()


@pytest.fixture
def topic(pair, request):
    """A new topic with its only replica on broker 0. The test's rules end with it."""
    name = request.node.name.replace("[", ".").replace("]", "")
    create(pair, name, 0)
    yield name
    pair.local("heal")


def create(cluster, name, broker):
    with cluster.connect(broker) as connection:
        calls.create_on(connection, name, [broker])
        wait_until(lambda: calls.fetch(connection, name, 0)[0] == 0, f"{name} is led")


def aim(cluster, rule):
    return cluster.local("aim", *rule.split(), "-o", "json").json[0]["id"]


def hits(cluster):
    return [rule["hits"] for rule in cluster.local("aimed", "-o", "json").json]


def produce(cluster, name, broker=0):
    """The error and the offset, or None if the broker closes the connection."""
    with cluster.connect(broker) as connection:
        try:
            return calls.produce(connection, name, batch(b"value"))
        except ConnectionError:
            return None


def end_offset(cluster, name):
    with cluster.connect() as connection:
        return calls.fetch(connection, name, 0)[1]


@pytest.mark.parametrize(("rule", "response", "stored"), [
    ("close before", None, 0), ("close after", None, 1), ("delay 50ms before", (0, 0), 1),
    ("delay 50ms after", (0, 0), 1), ("fail NOT_ENOUGH_REPLICAS before", (NOT_ENOUGH_REPLICAS, -1), 0),
    ("fail REQUEST_TIMED_OUT after", (REQUEST_TIMED_OUT, -1), 1)], ids=range(6))
def test_a_rule_hits_once_at_its_moment(pair, topic, rule, response, stored):
    aim(pair, f"{rule} Produce topic={topic}")
    assert produce(pair, topic) == response
    assert end_offset(pair, topic) == stored
    assert produce(pair, topic) == (0, stored)
    assert hits(pair) == [1]


@pytest.mark.parametrize(("moment", "stored"), [("before", 0), ("after", 1)])
def test_a_held_request_holds_those_behind_it(pair, topic, moment, stored):
    rule = aim(pair, f"hold {moment} Produce")
    with pair.connect() as connection:
        for correlation in (1, 2):
            records = batch(f"value {correlation}".encode())
            connection.send(wire.request(calls.produce_body(topic, records), correlation))
        pair.local("aimed", "--wait", rule)
        assert end_offset(pair, topic) == stored
        assert pair.broker()["aimed_faults"] == [f"hold {moment} Produce"]
        pair.local("disarm", rule)
        assert [int.from_bytes(connection.receive()[:4], "big") for _ in range(2)] == [1, 2]
    assert pair.consume(topic) == ["value 1", "value 2"]


def test_a_held_request_takes_effect_after_its_client_has_gone(pair, topic):
    rule = aim(pair, "hold before Produce")
    with pair.connect() as connection:
        connection.send(wire.request(calls.produce_body(topic, batch(b"late"))))
        pair.local("aimed", "--wait", rule)
    pair.local("disarm")
    wait_until(lambda: end_offset(pair, topic) == 1, "the record is stored")


def test_matches_are_counted_over_all_brokers(pair, topic):
    create(pair, "second", 1)
    aim(pair, "close before Produce nth=2 times=2")
    assert [produce(pair, topic), produce(pair, "second", 1), produce(pair, topic), produce(pair, "second", 1)] == [
        (0, 0), None, None, (0, 0)]


def test_a_rule_that_matches_nothing_says_so(pair, topic):
    for rule in ("Produce topic=another", "Produce client=another", "Produce broker=1", "any group=another"):
        aim(pair, f"close before {rule}")
    assert produce(pair, topic) == (0, 0)
    assert "no request has hit" in pair.local("disarm", code=UNMET).err
    assert hits(pair) == []


def test_a_cut_from_clients_spares_moldaus_commands(pair, topic):
    aim(pair, "close before any broker=0 times=all")
    assert produce(pair, topic) is None
    pair.produce(topic, ["value"])


def test_a_commit_is_applied_and_its_response_lost(pair, topic):
    def commit(offset):
        for broker in range(2):
            with pair.connect(broker) as connection:
                if calls.commit(connection, "billing", topic, offset):
                    return broker + 1
        return None
    pair.produce(topic, ["a", "b"])
    pair("consume", topic, "-g", "billing", "-e")
    coordinator = wait_until(lambda: commit(0), "a commit succeeds") - 1
    aim(pair, "close after OffsetCommit group=billing")
    with pair.connect(coordinator) as connection, pytest.raises(ConnectionError):
        calls.commit(connection, "billing", topic, 1)
    assert pair("consume", topic, "-g", "billing", "-e").out.splitlines() == ["b"]


def test_bad_rules_are_refused(pair):
    assert "these errors are" in pair.local("aim", "fail NOT_ENOUGH_REPLICAS after Produce", code=USAGE).err
    assert "no broker 7" in pair.local("aim", "close before any broker=7", code=ERROR).err
    assert "not armed" in pair.local("disarm", 1000, code=ERROR).err


def test_a_kill_hits_once_and_a_stop_releases_what_is_held(cluster):
    cluster.start()
    create(cluster, "orders", 0)
    aim(cluster, "kill after Produce")
    assert produce(cluster, "orders") is None
    wait_until(lambda: cluster.broker()["state"] == "stopped", "the broker is dead")
    cluster.local("start", 0)
    assert wait_until(lambda: produce(cluster, "orders") == (0, 1), "the first record has survived")

    rule = aim(cluster, "hold after Produce")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        held = pool.submit(produce, cluster, "orders")
        cluster.local("aimed", "--wait", rule)
        assert "had to kill" not in cluster.local("stop").out
        assert held.result() == (0, 2)
    cluster.start()
    assert hits(cluster) == []
