"""Three brokers behind one address: clients know no other, and whatever they ask is answered."""

import collections
import subprocess

import confluent_kafka
import kafka
import pytest
from kafka.admin import ConfigResource, ConfigResourceType, KafkaAdminClient

from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.balancer import Balancer
from tests.support.calls import cluster_id, expect_broker
from tests.support.cluster_state import ALL
from tests.support.log_dirs import alter_log_dir, describe_log_dirs
from tests.support.share_group import Group

PARTITIONS = 6
REBOOTSTRAP_REQUIRED = 129


@pytest.fixture(scope="module")
def behind_one(tmp_path_factory):
    """The cluster; its `endpoint` is the address in front of it."""
    cluster = Cluster(tmp_path_factory.mktemp("behind-one") / "cluster", brokers=3)
    cluster.port = free_port(4)
    port = cluster.port + 3
    cluster.endpoint = f"localhost:{port}"
    cluster.balancer = Balancer(port, [cluster.port + b for b in ALL])
    cluster.start("--set", f"single.endpoint={cluster.endpoint}",
                  "--set", "group.initial.rebalance.delay.ms=0", "--set", "balancer.enable=false")
    yield cluster
    cluster.close()
    cluster.balancer.close()


def make_topic(cluster, name):
    cluster("topic", "create", name, "-p", PARTITIONS, "-r", 3, "-b", cluster.endpoint)


def kcat(cluster, *arguments, stdin=""):
    done = subprocess.run(["kcat", "-b", cluster.endpoint, "-m", "30", *arguments], input=stdin,
                          capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


def consumer(cluster, **options):
    return confluent_kafka.Consumer({"bootstrap.servers": cluster.endpoint, "group.id": "readers",
                                     "auto.offset.reset": "earliest", **options})


def read_all(cluster, topic, count):
    """The values of each partition, in their order; more than count would show too."""
    reader = consumer(cluster, **{"enable.partition.eof": True})
    reader.assign([confluent_kafka.TopicPartition(topic, p, 0) for p in range(PARTITIONS)])
    found, ended = collections.defaultdict(list), set()

    def done():
        for message in reader.consume(1000, 0.5):
            if not message.error():
                found[message.partition()].append(int(message.value()))
                ended.discard(message.partition())
            elif message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF:
                ended.add(message.partition())
        return len(ended) == PARTITIONS and sum(map(len, found.values())) >= count
    wait_until(done, f"{count} records are read")
    reader.close()
    return dict(found)


def test_any_broker_accepts_a_connection_that_was_meant_for_its_cluster(behind_one):
    with behind_one.connect() as connection:
        assert [expect_broker(connection, cluster_id(connection), broker) for broker in ALL] == [0, 0, 0]
        assert expect_broker(connection, "another", 0) == REBOOTSTRAP_REQUIRED


def test_each_broker_serves_a_share_group(behind_one):
    behind_one("topic", "create", "jobs", "-p", 1, "-r", 3, "-b", behind_one.endpoint)
    group = Group(behind_one, "workers")
    for broker in ALL:
        group.coordinator = broker
        group.join("jobs")
        assert group.describe() == (0, "Stable")
        group.heartbeat(-1)
        assert group.alter("jobs", 0) == 0
        assert group.offsets() == {"jobs": (0, 0, 0)}
        assert [group.delete_offsets("jobs"), group.delete(version=3)] == [0, 0]


def test_kafka_python_writes_and_reads(behind_one):
    make_topic(behind_one, "python")
    producer = kafka.KafkaProducer(bootstrap_servers=behind_one.endpoint, acks="all")
    for i in range(300):
        producer.send("python", b"%d" % i, partition=i % PARTITIONS)
    producer.flush()
    producer.close()
    reader = kafka.KafkaConsumer("python", bootstrap_servers=behind_one.endpoint,
                                 group_id="python-readers", auto_offset_reset="earliest")
    assert sorted(int(next(reader).value) for _ in range(300)) == list(range(300))
    reader.close()
    assert len(set(behind_one.balancer.taken)) == 3


def test_kcat_writes_and_reads(behind_one):
    make_topic(behind_one, "kcat")
    values = [str(i) for i in range(300)]
    kcat(behind_one, "-P", "-t", "kcat", stdin="\n".join(values) + "\n")
    assert sorted(kcat(behind_one, "-C", "-t", "kcat", "-e", "-q"), key=int) == values
    told = kcat(behind_one, "-L", "-t", "kcat")
    assert any("3 brokers:" in line for line in told), told


def test_two_members_of_a_group_share_a_topic(behind_one):
    make_topic(behind_one, "shared")
    members = [consumer(behind_one, **{"group.id": "two"}) for _ in range(2)]
    for member in members:
        member.subscribe(["shared"])

    def shared():
        for member in members:
            member.poll(0.05)
        return [len(member.assignment()) for member in members] == [3, 3]
    wait_until(shared, "each has half")
    producer = confluent_kafka.Producer({"bootstrap.servers": behind_one.endpoint})
    for partition in range(PARTITIONS):
        producer.produce("shared", str(partition), partition=partition)
    assert producer.flush(TIMEOUT_SECONDS) == 0
    read = [[], []]

    def all_read():
        for mine, member in zip(read, members):
            message = member.poll(0.05)
            if message and not message.error():
                mine.append(message.partition())
        return sum(map(len, read)) == PARTITIONS
    wait_until(all_read, "both have read")
    assert sorted(read[0] + read[1]) == list(range(PARTITIONS)) and len(read[0]) == 3
    for member in members:
        member.close()


def test_each_broker_is_asked_for_what_is_its_own(behind_one):
    admin = KafkaAdminClient(bootstrap_servers=behind_one.endpoint)
    for broker in ALL:
        answer = admin.describe_configs([ConfigResource(ConfigResourceType.BROKER, str(broker))], config_filter="all")
        assert answer["broker"][str(broker)]["node.id"]["value"] == str(broker)
    admin.close()
    # Several brokers coordinate these.
    groups = [f"group-{i}" for i in range(8)]
    make_topic(behind_one, "grouped")
    for group in groups:
        one = consumer(behind_one, **{"group.id": group})
        one.commit(offsets=[confluent_kafka.TopicPartition("grouped", 0, 0)], asynchronous=False)
        one.close()
    listed = behind_one("group", "list", "-o", "json", "-b", behind_one.endpoint).json
    assert set(groups) <= {g["group"] for g in listed}
    for group in groups:
        behind_one("group", "describe", group, "-b", behind_one.endpoint)
    assert behind_one("cluster", "status", "-o", "json", "-b", behind_one.endpoint).json["healthy"]
    shown, = behind_one("topic", "describe", "grouped", "-o", "json", "-b",
                        behind_one.endpoint).json
    assert {p["leader"] for p in shown["partitions"]} == set(ALL)
    assert all(p["bytes"] == 0 for p in shown["partitions"])


def test_a_log_directory_is_named_with_its_broker(behind_one):
    make_topic(behind_one, "placed")
    with behind_one.connect() as connection:
        paths = list(describe_log_dirs(connection))
        assert [alter_log_dir(connection, "placed", path) for path in paths] == [0, 0, 0]
        assert [alter_log_dir(connection, "placed", path.split(":")[1]) for path in paths] == [57, 57, 57]


def test_transactions_go_to_their_coordinators(behind_one):
    make_topic(behind_one, "shop")
    for name in ("till-1", "till-2", "till-3", "till-4"):  # several brokers coordinate these
        producer = confluent_kafka.Producer({"bootstrap.servers": behind_one.endpoint, "transactional.id": name})
        producer.init_transactions(TIMEOUT_SECONDS)
        for number, end in enumerate((producer.commit_transaction, producer.abort_transaction)):
            producer.begin_transaction()
            for partition in range(PARTITIONS):
                producer.produce("shop", str(number), partition=partition)
            end(TIMEOUT_SECONDS)
    # Its consumers read committed records.
    assert read_all(behind_one, "shop", 4 * PARTITIONS) == {p: [0] * 4 for p in range(PARTITIONS)}


def test_nothing_acknowledged_is_lost_with_a_killed_broker(behind_one):
    make_topic(behind_one, "kept")
    acknowledged = collections.defaultdict(list)
    failed = []

    def told(error, message):
        if error:
            failed.append(str(error))
        else:
            acknowledged[message.partition()].append(int(message.value()))
    producer = confluent_kafka.Producer({"bootstrap.servers": behind_one.endpoint,
                                         "enable.idempotence": True, "linger.ms": 1})
    sent = 0

    def write_until(condition, what):
        def step():
            nonlocal sent
            for _ in range(PARTITIONS):
                producer.produce("kept", str(sent), partition=sent % PARTITIONS, callback=told)
                sent += 1
            producer.poll(0.005)
            return condition()
        wait_until(step, what)

    for broker in ALL:
        goal = sum(map(len, acknowledged.values())) + 200
        write_until(lambda g=goal: sum(map(len, acknowledged.values())) >= g, "it is written to")
        behind_one.local("kill", broker)
        # All partitions, so also those that it has led.
        before = {p: len(acknowledged[p]) for p in range(PARTITIONS)}
        write_until(lambda b=before: all(len(acknowledged[p]) > b[p] + 20 for p in b),
                    f"all goes on without broker {broker}")
        behind_one.local("start", broker)
    assert producer.flush(TIMEOUT_SECONDS) == 0
    assert not failed
    wanted = {p: list(range(p, sent, PARTITIONS)) for p in range(PARTITIONS)}
    assert dict(acknowledged) == wanted
    assert read_all(behind_one, "kept", sent) == wanted, "each once, in its order"
