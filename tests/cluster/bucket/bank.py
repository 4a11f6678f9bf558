"""Transactional transfers, which touch two partitions of a tiered topic, a compacted topic and a group's position."""

import collections
import contextlib
import json
import struct
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from tests.cluster.bucket import tiered
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.schema_registry import framed

TELLERS, ACCOUNTS = range(3), range(3)


def open_bank(site):
    site("topic", "create", "transfers", "-p", len(ACCOUNTS), *(f"--config={config}" for config in tiered.TIERED))
    site("topic", "create", "balances", "-p", 2, "-c", "cleanup.policy=compact", "-c", "segment.bytes=4000", "-c",
         "min.cleanable.dirty.ratio=0.01", "-c", "delete.retention.ms=1000")
    site("topic", "create", "orders", "-p", 1)


def transfer(number):
    """The changes of two accounts."""
    return {number % len(ACCOUNTS): -number, (number + 1) % len(ACCOUNTS): number}


class Teller(threading.Thread):
    """Goes on at its group's position. It aborts every fifth attempt, and starts over after an error."""

    def __init__(self, servers, teller, schema):
        super().__init__(daemon=True)
        self.servers, self.teller, self.schema = servers, teller, schema
        self.committed = 0
        self.stopping = threading.Event()

    def run(self):
        while not self.stopping.is_set():
            with contextlib.suppress(KafkaException), contextlib.closing(consumer(self.servers, self.teller)) as group:
                self.work(group)

    def work(self, group):
        producer = Producer({"bootstrap.servers": self.servers, "transactional.id": f"teller-{self.teller}",
                             "linger.ms": 0, "log_level": 0})
        producer.init_transactions(TIMEOUT_SECONDS)
        self.committed = position(group)
        attempts = 0
        while not self.stopping.is_set():
            attempts += 1
            producer.begin_transaction()
            for account, amount in transfer(self.committed).items():
                entry = json.dumps([self.teller, self.committed, amount]).ljust(200).encode()
                producer.produce("transfers", framed(self.schema, entry), partition=account)
            producer.produce("balances", key=str(self.teller), value=str(self.committed + 1))
            producer.send_offsets_to_transaction([TopicPartition("orders", 0, self.committed + 1)],
                                                 group.consumer_group_metadata(), TIMEOUT_SECONDS)
            if attempts % 5 == 0:
                producer.flush(TIMEOUT_SECONDS)
                producer.abort_transaction(TIMEOUT_SECONDS)
            else:
                producer.commit_transaction(TIMEOUT_SECONDS)
                self.committed += 1


def consumer(servers, teller):
    return Consumer({"bootstrap.servers": servers, "group.id": f"teller-{teller}", "enable.partition.eof": True,
                     "enable.auto.commit": False, "log_level": 0})


def position(group):
    return max(group.committed([TopicPartition("orders", 0)], TIMEOUT_SECONDS)[0].offset, 0)


@contextlib.contextmanager
def tellers_at_work(site, schema):
    tellers = [Teller(site.addresses(), teller, schema) for teller in TELLERS]
    for teller in tellers:
        teller.start()
    try:
        yield tellers
    finally:
        for teller in tellers:
            teller.stopping.set()
        for teller in tellers:
            teller.join(TIMEOUT_SECONDS)


def wait_for_more(tellers, count):
    goals = [teller.committed + count for teller in tellers]
    wait_until(lambda: all(teller.committed >= goal for teller, goal in zip(tellers, goals, strict=True)),
               f"each teller has committed {count} more transfers")


def read_all(site, topic, partitions):
    with contextlib.closing(consumer(site.addresses(), "auditor")) as reader:
        reader.assign([TopicPartition(topic, partition, 0) for partition in range(partitions)])
        records, ended = [], set()
        while len(ended) < partitions:
            record = reader.poll(TIMEOUT_SECONDS)
            assert record is not None, f"{topic} has no end"
            if record.error():
                assert record.error().code() == KafkaError._PARTITION_EOF, record.error()  # noqa: SLF001
                ended.add(record.partition())
            else:
                records.append(record)
        return records


def audit_transfers(site, topic="transfers"):
    """Checks that no transfer is torn, repeated or missing. Returns their count by teller, and their schema ids."""
    entries, schemas = collections.defaultdict(list), set()
    for record in read_all(site, topic, len(ACCOUNTS)):
        schemas.add(struct.unpack(">bi", record.value()[:5])[1])
        teller, number, amount = json.loads(record.value()[5:])
        entries[teller].append((number, record.partition(), amount))
    counts = [len(entries[teller]) // 2 for teller in TELLERS]
    for teller, count in zip(TELLERS, counts, strict=True):
        assert sorted(entries[teller]) == sorted((number, *change) for number in range(count)
                                                 for change in transfer(number).items())
    return counts, schemas


def audit(site):
    """Also checks that the compacted topic and the groups are of the same moment. Returns the counts."""
    counts, schemas = audit_transfers(site)
    balances = {int(record.key()): int(record.value()) for record in read_all(site, "balances", 2)}
    assert [balances[teller] for teller in TELLERS] == counts
    for teller, count in zip(TELLERS, counts, strict=True):
        with contextlib.closing(consumer(site.addresses(), teller)) as group:
            assert position(group) == count
    for schema in schemas:
        site.registry().call("GET", f"/schemas/ids/{schema}")
    return counts
