"""The internal topics of groups and transactions, in clusters whose brokers differ in settings or age."""

from confluent_kafka import Consumer, Producer, TopicPartition

from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.moved_coordinator import at_coordinator
from tests.support.wire import Body

INTERNAL = ("__consumer_offsets", "__transaction_state")
TIMEOUT_SECONDS = 60


def committed(cluster, broker, group, offset=None):
    """The group's committed offset, read through that broker. Commits `offset` first, if given."""
    consumer = Consumer({"bootstrap.servers": cluster.address(broker), "group.id": group})
    try:
        if offset is not None:
            at_coordinator(lambda: consumer.commit(offsets=[TopicPartition("orders", 0, offset)], asynchronous=False))
        position, = at_coordinator(lambda: consumer.committed([TopicPartition("orders", 0)], timeout=TIMEOUT_SECONDS))
        return position.offset
    finally:
        consumer.close()


def transact(cluster, broker, transactional_id):
    producer = Producer({"bootstrap.servers": cluster.address(broker), "transactional.id": transactional_id})
    producer.init_transactions(TIMEOUT_SECONDS)
    producer.begin_transaction()
    producer.produce("orders", transactional_id.encode())
    producer.commit_transaction(TIMEOUT_SECONDS)


def has_coordinator(connection, key_type):
    response = connection.call(Body("FindCoordinator", 1).string("any").i8(key_type))
    response.i32()  # the throttle time
    return response.i16() == 0


def rows(cluster, topic, to=0):
    return cluster("topic", "describe", topic, "-o", "json", to=to).json[0]["partitions"]


def test_brokers_with_other_numbers_of_internal_partitions(three):
    """The partition counts with which the topics were created apply to all brokers."""
    three.start()
    three.local("stop")
    for broker, count in (0, 5), (1, 7):
        with open(three.folder / f"broker-{broker}" / "server.properties", "a", encoding="utf-8") as file:
            file.write(f"offsets.topic.num.partitions={count}\ntransaction.state.log.num.partitions={count}\n")
    three.start()
    three("topic", "create", "orders")
    # A client library may ask any broker for the coordinator, and that one would create the topic.
    with three.connect(1) as connection:
        wait_until(lambda: has_coordinator(connection, 0) and has_coordinator(connection, 1), "both topics exist")
    groups = [f"group-{i}" for i in range(6)]
    for i, group in enumerate(groups):
        assert committed(three, 1, group, i) == i
    for i, group in enumerate(groups):
        assert [committed(three, broker, group) for broker in ALL] == [i] * 3
    for broker in 1, 0, 2:
        transact(three, broker, f"writer-{broker}")
        transact(three, broker, "writer")
    assert [len(rows(three, topic)) for topic in INTERNAL] == [7, 7]
    assert sorted(three.consume("orders")) == sorted([f"writer-{b}" for b in ALL] + ["writer"] * 3)
    assert "[__consumer_offsets] has 7 partitions, offsets.topic.num.partitions=5" in three.log()


def test_positions_on_one_broker_are_copied_to_others(three):
    """This is the state of a cluster that was used before all of its brokers had joined."""
    three.start(*(f"--set={name}.replication.factor=1" for name in ("offsets.topic", "transaction.state.log")))
    three("topic", "create", "orders")
    assert committed(three, 0, "readers", 42) == 42
    transact(three, 0, "writer")
    assert {len(row["replicas"]) for topic in INTERNAL for row in rows(three, topic)} == {1}
    coordinator, = {row["leader"] for row in rows(three, "__consumer_offsets") if row["high_watermark"]}
    three.local("stop")
    three.start()
    wait_until(lambda: all(len(row["isr"]) == 3 for topic in INTERNAL for row in rows(three, topic)),
               "all brokers have the internal topics")
    three.local("kill", coordinator)
    survivor = (coordinator + 1) % 3
    assert committed(three, survivor, "readers") == 42
    transact(three, survivor, "writer")
