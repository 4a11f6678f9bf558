"""`moldau transaction`."""

import time

import pytest
from confluent_kafka import KafkaException, Producer

from tests.harness.command import ERROR, USAGE
from tests.harness.waiting import wait_until
from tests.support.batches import batch
from tests.support.calls import produce

TRANSACTIONAL = 0x10
# Lets the tests create a hanging transaction.
SETTINGS = ["transaction.partition.verification.enable=false"]


def begin(cluster, transactional_id, *targets):
    """A producer with a transaction that is open in these topics, or (topic, partition)."""
    producer = Producer({"bootstrap.servers": cluster.address(), "transactional.id": transactional_id,
                         "transaction.timeout.ms": 600_000})
    producer.init_transactions(60)
    producer.begin_transaction()
    for target in targets:
        topic, partition = (target, 0) if isinstance(target, str) else target
        producer.produce(topic, b"value", partition=partition)
    producer.flush(60)
    return producer


def partitions(cluster, topic, **options):
    return cluster("topic", "describe", topic, "-o", "json", **options).json[0]["partitions"]


def wait_until_leaderless(cluster, topic, **options):
    wait_until(lambda: any(row["leader"] < 0 for row in partitions(cluster, topic, **options)),
               f"a partition of {topic} has no leader")


def described(cluster, transactional_id):
    return cluster("transaction", "describe", transactional_id, "-o", "json").json[0]


def states(cluster, *arguments):
    """The state of each transactional id that is listed."""
    listed = cluster("transaction", "list", "-o", "json", *arguments).json
    return {row["transactional_id"]: row["state"] for row in listed}


def test_an_open_transaction_is_shown_and_aborted(broker):
    broker("topic", "create", "orders")
    producer = begin(broker, "billing", "orders")
    assert states(broker, "--state", "Ongoing") == {"billing": "Ongoing"}
    assert states(broker, "--open-for", 3600) == {}
    shown = described(broker, "billing")
    assert shown["state"] == "Ongoing" and shown["started_ms"] > 0
    assert [(p["topic"], p["partition"], p["start"]) for p in shown["partitions"]] == [("orders", 0, 0)]
    assert "orders" in broker("transaction", "describe", "billing").out
    assert broker("transaction", "list", "--hanging", "-o", "json").json == []

    assert broker("transaction", "abort", "billing").out == "aborted billing\n"
    assert "[transactional id billing epoch 1] rolled back ongoing transaction: aborted by an operator" in broker.log()
    with pytest.raises(KafkaException):
        producer.commit_transaction(60)
    assert broker.consume("orders") == []
    assert "no open transaction" in broker("transaction", "abort", "billing", code=ERROR).err
    assert described(broker, "billing")["started_ms"] is None
    assert "open for" not in broker("transaction", "describe", "billing").out


def test_a_hanging_transaction_is_found_and_aborted(broker):
    broker("topic", "create", "stuck", "new")
    an_hour_ago = int(time.time() * 1000) - 3600_000
    left = batch(b"a", attributes=TRANSACTIONAL, producer=(4711, 0, 0), timestamp=an_hour_ago)
    new = batch(b"b", attributes=TRANSACTIONAL, producer=(4712, 0, 0))
    with broker.connect() as client:
        assert produce(client, "stuck", left, transactional_id="gone")[0] == 0
        broker.produce("stuck", ["after"])
        assert produce(client, "new", new, transactional_id="busy")[0] == 0
    for seconds, hanging in (7200, []), (1800, ["stuck"]), (0.001, ["new", "stuck"]):
        listed = broker("transaction", "list", "--hanging", "--open-for", seconds, "-o", "json").json
        assert [row["topic"] for row in listed] == hanging
    found, = broker("transaction", "list", "--hanging", "--topic", "stuck", "-o", "json").json
    assert (found["topic"], found["partition"], found["producer"], found["start"]) == ("stuck", 0, 4711, 0)
    assert broker.consume("stuck") == []
    broker("transaction", "abort", "--partition", "stuck:0", "--producer", 4711)
    wait_until(lambda: broker.consume("stuck") == ["after"], "what follows can be read")
    again = broker("transaction", "abort", "--partition", "stuck:0", "--producer", 4711, code=ERROR)
    assert "no hanging transaction" in again.err


def test_unreachable_partitions_are_listed_beside_the_others(three):
    three.start("--set=auto.create.topics.enable=false")  # otherwise the producer recreates the deleted topic
    three("topic", "create", "orders", "-p", 3, "-r", 1)
    three("topic", "create", "gone", "-r", 3)
    producer = begin(three, "billing", ("orders", 0), ("orders", 1), ("orders", 2), "gone")
    leaders = {row["partition"]: row["leader"] for row in partitions(three, "orders")}
    victim = next(leader for leader in leaders.values() if leader != 0)
    three.local("kill", victim)
    three("topic", "delete", "gone")
    wait_until_leaderless(three, "orders")

    shown = {(p["topic"], p["partition"]): (p["start"], p["error"]) for p in described(three, "billing")["partitions"]}
    expected = {("orders", p): (None, "no leader") if leader == victim else (0, None) for p, leader in leaders.items()}
    assert shown == {**expected, ("gone", 0): (None, "deleted")}
    result = three("transaction", "describe", "billing")
    assert "no leader" in result.out and "deleted" in result.out
    assert "not asked about gone-0: deleted; orders-" in result.err
    listed = three("transaction", "list", "--hanging", "-o", "json", code=ERROR)
    assert listed.json == [] and "no leader" in listed.err

    # The commit is decided, but can't complete yet.
    producer.commit_transaction(60)
    refused = three("transaction", "abort", "billing", code=ERROR).err
    assert "in state PrepareCommit" in refused and "(no leader)" in refused and "gone" not in refused
    three.local("start", victim)
    wait_until(lambda: states(three) == {"billing": "CompleteCommit"}, "the transaction ends")


def test_a_transaction_is_not_hanging_while_a_coordinator_is_unreachable(three):
    three.start("--set=transaction.state.log.replication.factor=1", *(f"--set={setting}" for setting in SETTINGS))
    three("topic", "create", "stuck", "-r", 1)
    begin(three, "billing", "stuck").abort_transaction(60)
    leader = partitions(three, "stuck")[0]["leader"]
    with three.connect(leader) as client:
        left = batch(b"a", attributes=TRANSACTIONAL, producer=(4711, 0, 0))
        assert produce(client, "stuck", left, transactional_id="gone")[0] == 0
    three.local("kill", (leader + 1) % 3)
    wait_until_leaderless(three, "__transaction_state", to=leader)
    listed = three("transaction", "list", "--hanging", "--topic", "stuck", "--open-for", 0.001, "-o", "json",
                   to=leader, code=ERROR)
    assert listed.json == [] and "1 open transaction may still have a coordinator" in listed.err
    refused = three("transaction", "abort", "--partition", "stuck:0", "--producer", 4711, to=leader, code=ERROR)
    assert "may still have a coordinator" in refused.err


def test_ids_can_not_control_the_terminal(broker):
    broker("topic", "create", "odd")
    begin(broker, "red\x1b[31m\nid", "odd").abort_transaction(60)
    listed = broker("transaction", "list").out
    assert "red\\033[31m\\nid" in listed and "\x1b" not in listed
    assert "red\x1b[31m\nid" in states(broker)
    assert "\x1b" not in broker("transaction", "describe", "red\x1b[31m\nid").out


def test_unknown_ids_topics_and_states_are_named(broker):
    assert "no transactional id 'nobody'" in broker("transaction", "describe", "nobody", code=ERROR).err
    assert "no transactional id 'nobody'" in broker("transaction", "abort", "nobody", code=ERROR).err
    assert "no topic 'nowhere'" in broker("transaction", "list", "--hanging", "--topic", "nowhere", code=ERROR).err
    hanging = broker("transaction", "abort", "--partition", "nowhere:0", "--producer", 1, code=ERROR)
    assert "no topic 'nowhere'" in hanging.err
    assert "no state 'Running'" in broker("transaction", "list", "--state", "Running", code=USAGE).err
    assert "hanging" in broker("transaction", "abort", code=USAGE).err
