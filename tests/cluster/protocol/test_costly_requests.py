"""Requests that would stall a shard are refused, served in slices, or passed to a worker."""

import gzip
import struct
import time

import pytest

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.batches import GZIP, batch, record
from tests.support.calls import create_topics, end_offset, fetch, metadata, produce, produce_body, wait_for_metadata
from tests.support.wire import Answer, Body, Connection, refused, request

SETTINGS = ["offsets.topic.num.partitions=2"]
CORRUPT, MESSAGE_TOO_LARGE, INVALID_REQUEST, INVALID_RECORD = 2, 10, 42, 87

pytestmark = pytest.mark.usefixtures("unharmed")


def repeated(head, element, count):
    return head.length(count).raw(element * count)


def many_topics(count):
    return repeated(Body("Metadata", 1), Body("Metadata", 1).string("bystander").bytes, count)


def describe_groups(names):
    return Body("DescribeGroups", 0).length(len(names)).raw(b"".join(
        Body("DescribeGroups", 0).string(name).bytes for name in names))


def large_batch(timestamp=None, **how):
    """Decompresses to more than a shard takes on."""
    records = gzip.compress(record(0, bytes(5 << 20)) + record(1, b"second"))
    return batch(**{"count": 2, "attributes": GZIP, "records": records, "timestamp": timestamp, **how})


@pytest.fixture
def client(broker):
    with Connection(broker.port) as connection:
        yield connection


def new_topic(client, name):
    assert create_topics(client, name) == [0]
    wait_for_metadata(client, name)
    return name


def test_too_many_entries(broker, client):
    assert client.call(many_topics(40_000)).data
    assert refused(broker.port, request(many_topics(41_000)))
    wait_until(lambda: "entries; split it into smaller ones" in broker.log(), "the log names the cause")


def test_too_many_protocols_get_an_error_code(client):
    join = Body("JoinGroup", 0).string("group").i32(10_000).string("", "consumer")
    response = client.call(repeated(join, Body("JoinGroup", 0).string("range").blob(b"").bytes, 101))
    assert response.i16() == INVALID_REQUEST


def test_only_the_first_repetitions_get_a_row(client):
    assert client.call(describe_groups(["group"] * 17)).length() == 17
    assert client.call(describe_groups(["group"] * 1000 + ["other"])).length() == 18
    offsets = Body("OffsetFetch", 1).string("group").length(1).string("bystander")
    response = client.call(repeated(offsets, bytes(4), 1000))
    assert (response.length(), response.string(), response.length()) == (1, "bystander", 17)


def test_each_acknowledgement_counts(client):
    def acknowledge(batches, types):
        head = Body("ShareAcknowledge", 1).string("group", "member").i32(1).length(1).raw(bytes(16)).length(1).i32(0)
        one = repeated(Body("ShareAcknowledge", 1).i64(0).i64(types - 1), b"\1", types).tags()
        return repeated(head, one.bytes, batches).tags().tags().tags()
    assert client.call(acknowledge(100_000, 1)).data
    assert client.call(acknowledge(1, 100_000)).data
    assert b"commit more often" in client.call(acknowledge(1, 200_000)).data


def test_the_limits_can_be_switched_off(tmp_path):
    cluster = Cluster(tmp_path)
    try:
        cluster.start("--set=disabled.differences=request-limits")
        with cluster.connect() as connection:
            assert connection.call(many_topics(41_000)).data
    finally:
        cluster.close()


def test_a_long_list_gets_one_response_with_every_row(client):
    def described_group(response):
        _, name, *_ = response.i16(), response.string(), response.string(), response.string(), response.string()
        assert response.length() == 0
        return name
    names = [f"group-{number}" for number in range(7500)]
    assert sorted(client.call(describe_groups(names)).array(described_group)) == sorted(names)


def test_a_large_request_keeps_its_place_in_line(client):
    client.send(request(describe_groups([f"group-{number}" for number in range(20_000)]), correlation=1)
                + request(describe_groups(["last"]), correlation=2))
    responses = [Answer(client.receive()) for _ in range(2)]
    assert [(response.i32(), response.length()) for response in responses] == [(1, 20_000), (2, 1)]


def test_one_request_may_delete_many_groups(client):
    names = [f"absent-{number}" for number in range(13_000)]
    response = client.call(Body("DeleteGroups", 0).length(len(names)).raw(b"".join(
        Body("DeleteGroups", 0).string(name).bytes for name in names)))
    response.i32()
    assert sorted(name for name, _ in response.array(lambda row: (row.string(), row.i16()))) == sorted(names)


def test_one_request_may_set_the_quotas_of_many_users(client):
    def entry(body, number):
        return body.length(1).string("user", f"user-{number}").array(
            ["producer_byte_rate", "consumer_byte_rate"],
            lambda b, key: b.string(key).raw(struct.pack(">d", 1e6)).i8(0))
    response = client.call(Body("AlterClientQuotas", 0).array(range(3000), entry).i8(1))
    response.i32()
    assert (response.length(), response.i16()) == (3000, 0)


def test_the_offsets_of_many_groups_are_fetched_by_one_request(client):
    topics = Body("OffsetFetch", 8).length(1).string("bystander").array(range(100), Body.i32).tags().tags().bytes
    response = client.call(Body("OffsetFetch", 8).length(450).raw(b"".join(
        Body("OffsetFetch", 8).string(f"monitored-{number}").bytes + topics for number in range(450))).i8(0).tags())
    response.i32()
    assert response.length() == 450


def test_small_batches_do_not_overtake_a_large_one(client):
    topic = new_topic(client, "ordered")
    batches = [large_batch(), batch(b"third"), large_batch(count=3), large_batch(crc_xor=1)]
    client.send(b"".join(request(produce_body(topic, records)) for records in batches))
    outcomes = []
    for _ in batches:
        response = Answer(client.receive())
        response.i32(), response.i32(), response.string(), response.i32(), response.i32()
        outcomes.append((response.i16(), response.i64()))
    assert outcomes == [(0, 0), (0, 2), (INVALID_RECORD, -1), (CORRUPT, -1)]
    assert end_offset(client, topic) == (0, 3)


def test_a_produce_does_not_overtake_one_that_takes_several_turns(client):
    topic, count = new_topic(client, "turns"), 4999
    records = gzip.compress(record(0, bytes(50_000)))
    partition = Body("Produce", 7).i32(0).blob(batch(count=1, attributes=GZIP, records=records)).bytes
    many = repeated(Body("Produce", 7).string(None).i16(1).i32(60_000).length(1).string(topic), partition, count)
    client.send(request(many) + request(produce_body(topic, batch(b"last"))))
    client.receive(), client.receive()
    assert fetch(client, topic, count)[2].endswith(b"last\0")


def test_a_batch_is_recompressed_as_its_topic_demands(broker, client):
    broker("topic", "create", "plain", "--set", "compression.type=uncompressed", "--set", "max.message.bytes=6000000")
    wait_until(lambda: metadata(client, "plain") == [0], "the topic is there")
    assert produce(client, "plain", large_batch()) == (0, 0)
    assert fetch(client, "plain", 0)[2].endswith(b"second\0")


def test_the_decompressed_size_follows_max_message_bytes(broker, client):
    broker("topic", "create", "documents", "--set", "max.message.bytes=100000000")
    wait_for_metadata(client, "documents")
    document = batch(count=1, attributes=GZIP, records=gzip.compress(record(0, bytes(70 << 20))))
    assert produce(client, new_topic(client, "small"), document)[0] == MESSAGE_TOO_LARGE
    assert produce(client, "documents", document) == (0, 0)


def test_a_timestamp_is_found_in_a_large_batch(client):
    topic, now = new_topic(client, "timed"), int(time.time() * 1000)
    assert [produce(client, topic, large_batch(timestamp)) for timestamp in (now, now + 10)] == [(0, 0), (0, 2)]
    response = client.call(Body("ListOffsets", 1).i32(-1).array(
        [topic], lambda body, name: body.string(name).array([now + 1], lambda b, at: b.i32(0).i64(at))))
    response.i32(), response.string(), response.i32(), response.i32()
    assert (response.i16(), response.i64(), response.i64()) == (0, now + 10, 2)
