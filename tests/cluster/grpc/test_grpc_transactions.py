"""Whole transactions over gRPC."""

import itertools

from tests.cluster.grpc import test_grpc
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.batches import batch

stubs, moldau_pb, connect = test_grpc.stubs, test_grpc.moldau_pb, test_grpc.connect
INVALID_STATE, FENCED, UNSTABLE = 48, 90, 88
TRANSACTIONAL = 0x10  # a batch attribute


class Producer:
    """Sends each call to the next broker in rotation."""

    def __init__(self, moldau_pb, name, *brokers):
        self.pb, self.name, self.brokers = moldau_pb, name, itertools.cycle(brokers)
        self.adopt_epoch(self.invoke("InitProducerId", moldau_pb.InitProducerIdRequest(transactional_id=name)))

    def invoke(self, call, request):
        return getattr(next(self.brokers), call)(request, timeout=TIMEOUT_SECONDS)

    def adopt_epoch(self, reply):
        assert reply.error_code == 0, reply
        self.id, self.epoch = reply.producer_id, reply.producer_epoch

    def send(self, topic, value):
        """Sends a transaction's first record for that topic."""
        return self.invoke("Produce", self.pb.ProduceRequest(
            topic=topic, partition=0, transactional_id=self.name,
            batch=batch(value, attributes=TRANSACTIONAL, producer=(self.id, self.epoch, 0)))).error_code

    def commit_position(self, group, topic, offset):
        reply = self.invoke("OffsetCommit", self.pb.OffsetCommitRequest(
            group_id=group, offsets=[self.pb.GroupOffset(topic=topic, offset=offset)],
            transactional_id=self.name, producer_id=self.id, producer_epoch=self.epoch))
        return [row.error_code for row in reply.offsets]

    def end(self, commit):
        return self.invoke("EndTransaction", self.pb.EndTransactionRequest(
            transactional_id=self.name, producer_id=self.id, producer_epoch=self.epoch, commit=commit))


def committed(stub, moldau_pb, topic):
    reply = stub.Fetch(moldau_pb.FetchRequest(topic=topic, isolation=moldau_pb.READ_COMMITTED),
                       timeout=TIMEOUT_SECONDS)
    assert reply.error_code == 0, reply
    return [record.value for record in reply.records]


def position(stub, moldau_pb, group, topic):
    """(error, offset)"""
    reply = stub.OffsetFetch(moldau_pb.OffsetFetchRequest(
        group_id=group, partitions=[moldau_pb.GroupOffset(topic=topic)]), timeout=TIMEOUT_SECONDS)
    assert reply.error_code == 0, reply
    return reply.offsets[0].error_code, reply.offsets[0].offset


def create(stub, moldau_pb, *topics):
    for topic in topics:
        reply = stub.CreateTopic(moldau_pb.CreateTopicRequest(name=topic), timeout=TIMEOUT_SECONDS)
        assert reply.error_code == 0, reply


def test_records_and_positions_take_effect_together(three, connect, moldau_pb):
    """Runs through all brokers of a cluster that no Kafka client has contacted."""
    three.start()
    brokers = [connect(three, broker) for broker in range(3)]
    create(brokers[0], moldau_pb, "lines", "words", "counts")
    for stub in brokers:
        wait_until(lambda s=stub: all(topic.error_code == 0 for topic in s.Metadata(
            moldau_pb.MetadataRequest(topics=["lines", "words", "counts"]), timeout=TIMEOUT_SECONDS).topics),
            "the broker knows the topics")
    stub = brokers[0]
    writer = Producer(moldau_pb, "splitter", *brokers)

    def write(word, offset):
        assert writer.send("words", word) == writer.send("counts", b"1") == 0
        assert writer.commit_position("splitters", "lines", offset) == [0]

    write(b"one", 5)
    assert committed(stub, moldau_pb, "words") == []
    assert position(stub, moldau_pb, "splitters", "lines") == (UNSTABLE, -1)
    writer.adopt_epoch(writer.end(commit=True))
    wait_until(lambda: position(stub, moldau_pb, "splitters", "lines") == (0, 5), "the position is committed")
    for topic, value in (("words", b"one"), ("counts", b"1")):
        wait_until(lambda t=topic, v=value: committed(stub, moldau_pb, t) == [v], f"{topic} is committed")

    write(b"two", 6)
    writer.adopt_epoch(writer.end(commit=False))
    wait_until(lambda: position(stub, moldau_pb, "splitters", "lines") == (0, 5), "the transaction is aborted")
    write(b"three", 7)
    writer.adopt_epoch(writer.end(commit=True))
    wait_until(lambda: committed(stub, moldau_pb, "words") == [b"one", b"three"], "only what was committed is read")
    wait_until(lambda: position(stub, moldau_pb, "splitters", "lines") == (0, 7), "the position is committed")


def test_ending_a_transaction_can_be_retried(running, connect, moldau_pb):
    stub = connect(running)
    create(stub, moldau_pb, "repeated")
    writer = Producer(moldau_pb, "repeats", stub)
    assert writer.send("repeated", b"once") == 0
    first, repeated = writer.end(commit=True), writer.end(commit=True)
    assert first.error_code == 0 and repeated == first
    assert writer.end(commit=False).error_code == INVALID_STATE, "it was committed"
    writer.adopt_epoch(repeated)
    assert writer.send("repeated", b"next") == 0
    writer.adopt_epoch(writer.end(commit=True))
    wait_until(lambda: committed(stub, moldau_pb, "repeated") == [b"once", b"next"], "both are committed")


def test_a_new_producer_fences_the_old_one(running, connect, moldau_pb):
    stub = connect(running)
    create(stub, moldau_pb, "fenced")
    old = Producer(moldau_pb, "one-at-a-time", stub)
    assert old.send("fenced", b"old") == 0
    new = Producer(moldau_pb, "one-at-a-time", stub)
    assert old.end(commit=True).error_code == FENCED
    assert old.send("fenced", b"late") != 0
    assert new.send("fenced", b"new") == 0
    new.adopt_epoch(new.end(commit=True))
    wait_until(lambda: committed(stub, moldau_pb, "fenced") == [b"new"], "the old transaction is aborted")


def test_a_position_in_an_unknown_topic_is_refused(running, connect, moldau_pb):
    writer = Producer(moldau_pb, "lost", connect(running))
    assert writer.commit_position("lost", "missing", 1) == [3]
