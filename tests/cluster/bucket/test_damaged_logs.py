"""Backups of partitions that have lost markers, or have a corrupt batch."""

import struct

from confluent_kafka import Producer

from tests.cluster.bucket import tiered
from tests.cluster.bucket.site import Site
from tests.harness.command import OK, moldau
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until


def transactional_producer(site, topic):
    producer = Producer({"bootstrap.servers": site.address(2), "transactional.id": topic})
    producer.init_transactions(TIMEOUT_SECONDS)
    producer.list_topics(topic, TIMEOUT_SECONDS)
    return producer


def transact(producer, topic, values, *, commits):
    producer.begin_transaction()
    for value in values:
        producer.produce(topic, value)
        assert producer.flush(TIMEOUT_SECONDS) == 0
    (producer.commit_transaction if commits else producer.abort_transaction)(TIMEOUT_SECONDS)


def wait_for_local_start(site, topic, node, offset):
    wait_until(lambda: site.local_start(topic, node) >= offset, f"{topic} is tiered up to {offset}")


def test_tiered_transactions_keep_their_outcome_if_an_unclean_election_loses_the_marker(store, tmp_path):
    first, second = tiered.values(0, 3), tiered.values(3, 3)
    expected = {"aborted": second, "committed": first[:2], "idle": first[:2]}
    with Site(tmp_path / "site", store) as site:
        site.configure("transaction.state.log.min.isr=1")
        site.serve()
        for topic in expected:
            tiered.create(site, topic)
            site("topic", "alter", topic, "--set", "min.insync.replicas=1", "--set", "segment.bytes=1024")
            site("partition", "move", f"{topic}:0", "--to", "0,1", "--wait")
        producers = {topic: transactional_producer(site, topic) for topic in expected}
        site.stop_one(1)
        for topic, producer in producers.items():
            transact(producer, topic, first, commits=topic != "aborted")
        for topic in expected:
            wait_for_local_start(site, topic, 0, 2)

        site.kill(0)
        site.serve(1)
        for topic in expected:
            wait_until(lambda topic=topic: is_elected(site, topic), "the stale replica leads")
        site.serve(0)
        site("wait", "isr")
        site.back_up()
        for topic in ("aborted", "committed"):
            transact(transactional_producer(site, topic), topic, second, commits=topic == "aborted")
            wait_for_local_start(site, topic, 1, 4)
        site.back_up()

        for topic, values in expected.items():
            site.offline("restore", "topic", topic, "--as", f"{topic}-copy", "-b", site.addresses())
            assert site.consume(topic) == site.consume(f"{topic}-copy") == values
        site.destroy()
        site.restore()
        assert {topic: site.consume(topic) for topic in expected} == expected


def is_elected(site, topic):
    moldau("partition", "elect", topic, "--unclean", "-b", site.address(1))
    return site("topic", "describe", topic, "-o", "json").json[0]["partitions"][0]["leader"] == 1


def test_a_backup_has_corrupt_batches_repaired(store, tmp_path):
    values = tiered.values(0, 100)
    with Site(tmp_path / "site", store) as site:
        site.serve()
        site("topic", "create", "events", "-p", 1, "-c", "segment.bytes=5000")
        site.produce("events", values, "--batch", 2)
        leader = site("topic", "describe", "events", "-o", "json").json[0]["partitions"][0]["leader"]
        damage = {1: (0, struct.pack(">q", 0)), 4: (200, b"?"), 7: (0, struct.pack(">q", 1 << 20))}
        for index, (position, content) in damage.items():
            with site.segments("events", leader)[index].open("r+b") as segment:
                segment.seek(position)
                segment.write(content)

        wait_until(lambda: moldau("backup", "create", "-b", site.addresses()).code == OK, "a backup succeeds")
        site.offline("restore", "topic", "events", "--as", "copy", "-b", site.addresses())
        assert site.consume("copy") == values
