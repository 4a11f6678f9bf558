"""The package python/moldau: from the checkout with Debian's gRPC, and installed by pip with the newest of PyPI."""

import contextlib
import datetime
import itertools
import json
import os
import re
import signal
import socket
import subprocess
import sys
import threading

import kafka
import moldau
import pytest

from tests.cluster.conftest import OPEN_AND_SECURE
from tests.harness.paths import ROOT
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.python_client import install_dependencies
from tests.support.registries import Skip

SETTINGS = ["group.initial.rebalance.delay.ms=0"]


def address(cluster, broker=0):
    return f"127.0.0.1:{controller_port(cluster.port + broker)}"


def test_records_are_read_as_they_were_sent(broker):
    with moldau.Producer(address(broker)) as producer:
        sent = producer.deliver("sent", b"value", key=b"key", headers=[("name", b"text"), ("null", None)],
                                timestamp_ms=1000)
        assert sent.result(TIMEOUT_SECONDS) == (0, 0)
        producer.send("sent", None, key=b"")
        producer.send("sent", b"", partition=0)
    assert broker.consume("sent") == ["value", "", ""], "Kafka's clients read the same"
    broker.produce("sent", ["from Kafka's client"])
    with moldau.Consumer(address(broker), "sent") as consumer:
        records = list(itertools.islice(consumer, 4))
    assert records[0] == ("sent", 0, 0, 1000, b"key", b"value", (("name", b"text"), ("null", None)))
    assert [(record.key, record.value) for record in records[1:]] == [
        (b"", None), (None, b""), (None, b"from Kafka's client")]


@OPEN_AND_SECURE
def test_records_arrive_once_and_in_order_though_their_leader_dies(three):
    three.start()
    three("topic", "create", "safe", "-r", 3)
    topic = three("topic", "describe", "safe", "-o", "json").json[0]
    leader = topic["partitions"][0]["leader"]
    log = three.folder / f"broker-{leader}" / "data" / f"{topic['id']}.0"
    follower, other = (broker for broker in range(3) if broker != leader)
    tls = moldau.Tls(three.folder / "ca.pem", *[three.folder / "admin.pem"] * 2) if three.secure else None
    with pytest.raises(moldau.Error, match="is a Kafka listener"):
        moldau.create_topic(three.address(), "any", tls=tls)
    brokers = f"{address(three, leader)},{address(three, other)}"
    values = [b"%d" % number for number in range(50_000)]

    def kill_leader():
        """Kills the leader while it has records that the paused follower lacks, so that none is acknowledged."""
        wait_until(lambda: any(segment.stat().st_size for segment in log.glob("*.log")), "the first have arrived")
        three.local("kill", leader)
        three.local("resume", follower)

    three.local("pause", follower, "--machine")
    killer = threading.Thread(target=kill_leader)
    killer.start()
    with moldau.Producer(brokers, tls=tls) as producer:
        for value in values:
            producer.send("safe", value)
    killer.join()
    with moldau.Consumer(brokers, "safe", tls=tls) as consumer:
        assert [record.value for record in itertools.islice(consumer, len(values))] == values
        assert consumer.poll(0) == []


@contextlib.contextmanager
def cut_off(cluster, broker):
    for other in {0, 1, 2} - {broker}:
        cluster.local("cut", broker, other)
    yield
    cluster.local("heal")


@contextlib.contextmanager
def frozen(cluster, broker):
    cluster.local("pause", broker, "--machine")
    try:
        yield
    finally:
        cluster.local("resume", broker)


def test_clients_leave_a_broker_that_is_cut_off_or_frozen(three):
    """The broker is their only bootstrap address, a leader, and the group's coordinator. The fault lasts until all
    clients have moved."""
    three.start("--set=group.initial.rebalance.delay.ms=0", "--set=offsets.topic.num.partitions=1")
    with moldau.Consumer(address(three), group="any") as first:
        first.committed("any", 0)  # creates the offsets topic
    for fault in (cut_off, frozen):
        name = fault.__name__
        three("wait", "isr")
        assert moldau.create_topic(address(three), name, partitions=3, replication_factor=3)
        victim = three("topic", "describe", "__consumer_offsets", "-o", "json").json[0]["partitions"][0]["leader"]
        bootstrap = f"localhost:{controller_port(three.port + victim)}" if fault is cut_off else address(three, victim)
        with moldau.Producer(bootstrap, delivery_timeout=TIMEOUT_SECONDS) as producer, \
                moldau.Consumer(bootstrap, name) as reader, \
                moldau.Consumer(bootstrap, name, group=name, max_block=TIMEOUT_SECONDS) as member:
            exchange(producer, name, [reader, member], offset=0)
            member.commit()
            with fault(three, victim):
                exchange(producer, name, [reader, member], offset=1)
                member.commit()
            exchange(producer, name, [reader, member], offset=2)
            assert [member.committed(name, partition) for partition in range(3)] == [2, 2, 2]


def exchange(producer, topic, consumers, offset):
    """Writes one record to each partition at `offset`, and checks that each consumer reads exactly those."""
    reports = [producer.deliver(topic, str(offset), partition=partition) for partition in range(3)]
    expected = [(partition, offset, b"%d" % offset) for partition in range(3)]
    read = [[] for _ in consumers]

    def all_have_read():
        for consumer, records in zip(consumers, read, strict=True):
            records += [(record.partition, record.offset, record.value) for record in consumer.poll(0.05)]
        return all(len(records) >= 3 for records in read)

    wait_until(all_have_read, f"the records at offset {offset} are read")
    assert [sorted(records) for records in read] == [expected] * len(consumers)
    assert [report.result().offset in (offset, -1) for report in reports] == [True] * 3


def test_small_records_arrive_in_a_topic_with_a_low_limit(broker):
    assert moldau.create_topic(address(broker), "low", partitions=1, configs={"max.message.bytes": 10_000})
    values = [b"%500d" % number for number in range(2000)]
    with moldau.Producer(address(broker)) as producer:
        for value in values:
            producer.send("low", value)
    with moldau.Consumer(address(broker), "low") as consumer:
        assert [record.value for record in itertools.islice(consumer, len(values))] == values


def test_consumers_wait_for_their_topic_and_a_new_group_may_start_at_the_end(broker):
    with moldau.Consumer(address(broker), "later") as alone, \
            moldau.Consumer(address(broker), "later", group="early", auto_offset_reset="latest") as member, \
            moldau.Producer(address(broker)) as producer:
        assert alone.poll(0.1) == member.poll(0.1) == []
        producer.deliver("later", "first").result(TIMEOUT_SECONDS)
        for consumer in (alone, member):
            assert wait_until(lambda reader=consumer: reader.poll(0.1), "it is read")[0].value == b"first"
        with moldau.Consumer(address(broker), "later", group="late", auto_offset_reset="latest") as late:
            wait_until(lambda: not late.poll(0.1) and late.assignment() and late.position("later", 0) == 1, "it joins")
            producer.send("later", "second")
            assert next(late).value == b"second"


@pytest.mark.parametrize("codec", ["gzip", "snappy", "lz4", "zstd"])
def test_kafka_python_reads_what_it_compresses_and_vice_versa(broker, codec):
    order = {"items": ["Svíčková"] * 20_000}  # several blocks of each codec
    assert moldau.create_topic(address(broker), codec, partitions=1, configs={"max.message.bytes": 50_000})
    with moldau.Producer(address(broker), compression_type=codec, value_serializer=json.dumps) as producer:
        producer.send(codec, order, key="ours", headers={"codec": codec})
    with contextlib.closing(kafka.KafkaProducer(bootstrap_servers=broker.address(), compression_type=codec)) as other:
        other.send(codec, json.dumps(order).encode(), b"theirs", [("codec", codec.encode())]).get(TIMEOUT_SECONDS)
    expected = [(key, order, {"codec": codec.encode()}) for key in ("ours", "theirs")]
    options = {"key_deserializer": bytes.decode, "value_deserializer": json.loads, "auto_offset_reset": "earliest"}
    for consumer in (moldau.Consumer(address(broker), codec, **options),
                     kafka.KafkaConsumer(codec, bootstrap_servers=broker.address(), **options)):
        with contextlib.closing(consumer):
            assert [(record.key, record.value, dict(record.headers))
                    for record in itertools.islice(consumer, 2)] == expected


def test_a_topic_is_created_once(broker):
    assert moldau.create_topic(address(broker), "once", partitions=3, configs={"write.caching": True})
    assert not moldau.create_topic(address(broker), "once")
    assert len(broker("topic", "describe", "once", "-o", "json").json[0]["partitions"]) == 3
    with pytest.raises(moldau.Error, match="create_topic.. for other: .*no.such.config"):
        moldau.create_topic(address(broker), "other", configs={"no.such.config": 1})
    with pytest.raises(ValueError, match="partitions is 0; give a positive"):
        moldau.create_topic(address(broker), "other", partitions=0)


def test_a_group_shares_partitions_and_resumes_at_its_committed_offsets(broker):
    broker("topic", "create", "shared", "--partitions", 4)
    sent, read = set(), set()
    with moldau.Producer(address(broker)) as producer, \
            moldau.Consumer(address(broker), "shared", group="sharers") as first, \
            moldau.Consumer(address(broker), "shared", group="sharers") as second:
        def partitions_of(*consumers):
            """Sends one record to each partition, and returns the partitions that each consumer read."""
            value = b"%d" % len(sent)
            sent.add(value)
            for partition in range(4):
                producer.send("shared", value, partition=partition)
            producer.flush()
            found = []
            for consumer in consumers:
                records = [record for polled in iter(lambda reader=consumer: reader.poll(0.2), []) for record in polled]
                read.update((record.partition, record.value) for record in records)
                found.append({record.partition for record in records if record.value == value})
                consumer.commit()
            return found

        wait_until(lambda: sorted(map(len, partitions_of(first, second))) == [2, 2], "both have two")
        second.close()
        wait_until(lambda: partitions_of(first) == [{0, 1, 2, 3}], "the first has all")
    assert read == {(partition, value) for partition in range(4) for value in sent}, "none is passed over"
    with moldau.Producer(address(broker)) as producer:
        producer.send("shared", b"last", partition=3)
    with moldau.Consumer(address(broker), "shared", group="sharers") as successor:
        assert next(successor).value == b"last"


def test_a_consumer_seeks_to_an_offset_and_to_a_time(broker):
    with moldau.Producer(address(broker)) as producer:
        for second in range(1, 4):
            producer.send("dated", b"%d" % second, timestamp_ms=second * 1000)
    with moldau.Consumer(address(broker), "dated") as consumer:
        assert next(consumer).value == b"1"
        for to, value in ((2, b"3"), (moldau.OLDEST, b"1"),
                          (datetime.datetime.fromtimestamp(1.5, datetime.UTC), b"2")):
            consumer.seek("dated", to)
            assert next(consumer).value == value
        consumer.seek("dated", moldau.NEWEST, partition=0)
        broker.produce("dated", ["new"])
        assert next(consumer).value == b"new"
        consumer.seek("dated", 99)
        with pytest.raises(moldau.Error, match="dated-0 at offset 99: .*moldau.OLDEST"):
            next(consumer)
        with pytest.raises(ValueError, match="no such partition"):
            consumer.seek("dated", 0, partition=1)


def test_partitions_and_positions_are_chosen(broker):
    broker("topic", "create", "chosen", "--partitions", 2)
    with moldau.Producer(address(broker)) as producer:
        for partition, value in itertools.product((0, 1), range(3)):
            producer.send("chosen", b"%d" % value, partition=partition)
    with moldau.Consumer(address(broker), group="choosers") as consumer:
        consumer.assign("chosen", 1, start=1)
        assert next(consumer)[1:3] == (1, 1)
        assert (consumer.assignment(), consumer.position("chosen", 1)) == ([("chosen", 1)], 2)
        consumer.commit({("chosen", 0): 2, ("chosen", 1): 1})
    with moldau.Consumer(address(broker), group="choosers") as consumer:
        consumer.assign("chosen")
        assert {next(consumer)[1:3] for _ in range(3)} == {(0, 2), (1, 1), (1, 2)}
        consumer.seek("chosen", moldau.OLDEST, partition=0)
        consumer.commit()
        assert [consumer.committed("chosen", partition) for partition in (0, 1)] == [0, 3]


def test_a_recreated_topic_is_a_different_topic(broker):
    broker("topic", "create", "again", "--partitions", 2)
    with moldau.Producer(address(broker)) as producer, moldau.Consumer(address(broker), "again") as consumer:
        for partition in (0, 1):
            producer.send("again", b"old", partition=partition)
        producer.flush()
        assert [next(consumer).value for _ in range(2)] == [b"old"] * 2
        broker("topic", "delete", "again")
        broker("topic", "create", "again", "--partitions", 1)
        with pytest.raises(moldau.Error, match="again-1: .* made again with fewer"):
            producer.deliver("again", b"lost", partition=1).result(TIMEOUT_SECONDS)
        assert producer.deliver("again", b"new").result(TIMEOUT_SECONDS) == (0, 0)
        assert wait_until(lambda: consumer.poll(0.1), "it is read")[0].value == b"new"


def test_errors_say_what_to_do(broker):
    with pytest.raises(moldau.Error, match="topic missing: .*create the topic") as missing:
        moldau.Consumer(address(broker)).assign("missing")
    assert missing.value.code == 3
    with moldau.Producer(address(broker)) as producer:
        producer.send("small", b"x" * (2 << 20))
        with pytest.raises(moldau.Error, match="records for small-0: .*max.message.bytes"):
            producer.flush()
        with pytest.raises(moldau.Error, match="no partition 7 of 1 .*To do: choose another"):
            producer.send("small", b"", partition=7)
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        with moldau.Producer(f"127.0.0.1:{silent.getsockname()[1]}", max_block=0.1) as producer:
            with pytest.raises(moldau.Error, match="topic any: .*controller listeners"):
                producer.send("any", b"")


def test_the_kafka_port_is_explained_without_retries(broker):
    wrong = f"127.0.0.1:{broker.port}"
    explanation = "is a Kafka listener.*controller listener"
    with pytest.raises(moldau.Error, match=explanation) as raised, moldau.Producer(wrong) as producer:
        producer.send("any", b"")
    assert not raised.value.retriable
    for kind in (moldau.Consumer, moldau.ShareConsumer):
        with pytest.raises(moldau.Error, match=explanation), kind(wrong, "any", group="any") as consumer:
            consumer.poll(TIMEOUT_SECONDS)
    moldau.create_topic(f"{wrong},{address(broker)}", "one-right-address")


def test_a_program_flushes_its_records_at_exit(broker):
    program = f"import moldau; p = moldau.Producer('{address(broker)}'); [p.send('left', b'%d' % i) for i in range(9)]"
    subprocess.run([sys.executable, "-c", program], env={**os.environ, "PYTHONPATH": str(ROOT / "python")},
                   timeout=TIMEOUT_SECONDS, check=True)
    assert broker.consume("left") == [str(number) for number in range(9)]


def test_pip_installs_it_from_the_repository_and_the_first_example_runs(broker, tmp_path):
    try:
        environment = install_dependencies()
    except Skip as reason:
        pytest.skip(str(reason))
    subprocess.run([environment / "bin/pip", "install", "--quiet", "--no-deps", "--force-reinstall", "--no-index",
                    "--no-build-isolation", f"git+file://{ROOT}#subdirectory=python"], check=True)
    subprocess.run([environment / "bin/pip", "check"], check=True)
    page = (ROOT / "docs/python.md").read_text(encoding="utf-8")
    example = re.search(r"```python\n(.*?)```", page, re.DOTALL)[1]
    (tmp_path / "example.py").write_text(example.replace("localhost:19092", address(broker)), encoding="utf-8")
    with subprocess.Popen([environment / "bin/python", "-u", "example.py"], cwd=tmp_path,
                          stdout=subprocess.PIPE, text=True) as program:
        try:
            assert program.stdout.readline() == "0 b'hello'\n"
        finally:
            program.send_signal(signal.SIGKILL)
