"""gRPC clients in groups of the consumer protocol (KIP-848) and in share groups (KIP-932)."""

import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import moldau
import pytest

from tests.harness.local import Cluster
from tests.harness.ports import controller_port
from tests.harness.waiting import wait_until
from tests.support.wire import Answer, Body, request

MOVE_WAIT_SECONDS = 2
UNSUPPORTED_VERSION, GROUP_ID_NOT_FOUND = 35, 69
SETTINGS = ["group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1"]


@pytest.fixture(scope="module")
def brokers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("new-groups") / "cluster", brokers=3)
    cluster.start(*(f"--set={setting}" for setting in SETTINGS))
    yield cluster
    cluster.close()


def address(cluster: Cluster, broker: int = 0) -> str:
    return f"127.0.0.1:{controller_port(cluster.port + broker)}"


def fill(cluster: Cluster, topic: str, partitions: int, count: int) -> None:
    """Creates the topic, with `count` records in each partition."""
    moldau.create_topic(address(cluster), topic, partitions=partitions, replication_factor=3)
    with moldau.Producer(address(cluster), compression_type="gzip") as producer:
        for number in range(count * partitions):
            producer.send(topic, str(number), partition=number % partitions, headers={"number": str(number)})


def worker(cluster: Cluster, topic: str, broker: int = 0, **options: int) -> moldau.ShareConsumer:
    cluster("group", "config", topic, "--set", "share.auto.offset.reset=earliest")
    return moldau.ShareConsumer(address(cluster, broker), topic, group=topic, **options)


def take(consumer: moldau.Consumer | moldau.ShareConsumer, count: int) -> list:
    records: list = []
    wait_until(lambda: records.extend(consumer.poll(0.1)) or len(records) >= count, f"{count} records have arrived")
    return records


def failures(consumer: moldau.ShareConsumer) -> list[moldau.AcknowledgeResult]:
    return [result for result in consumer.commit() if result.error]


def test_a_member_keeps_its_position_in_the_partition_that_it_keeps(brokers: Cluster) -> None:
    fill(brokers, "orders", partitions=2, count=3)
    with moldau.Consumer(address(brokers), "orders", group="readers") as first:
        take(first, 6)  # and commits nothing
        with moldau.Consumer(address(brokers, 1), "orders", group="readers") as second:
            again: list = []
            wait_until(lambda: again.extend(first.poll(0.05)) or second.poll(0.05), "the second has a partition")
            assert again == []
            assert sorted(first.assignment() + second.assignment()) == [("orders", 0), ("orders", 1)]
            (_, kept), = first.assignment()
            first.commit()
            assert (first.committed("orders", kept), first.committed("orders", 1 - kept)) == (3, None)
        assert [record[1:3] for record in take(first, 3)] == [(1 - kept, offset) for offset in range(3)]


def classic_description(cluster: Cluster, group: str, software: str, release: str) -> tuple[int, str, int]:
    """The error, state and number of members that DescribeGroups reports to a client."""
    with cluster.connect() as connection:
        found = connection.call(Body("FindCoordinator", 0).string(group))
        _, coordinator = found.i16(), found.i32()
    with cluster.connect(coordinator) as connection:
        assert connection.call(Body("ApiVersions", 3).string(software, release).tags()).i16() == 0
        connection.send(request(Body("DescribeGroups", 6).array([group], Body.string).i8(0).tags(), client_id=software))
        response = Answer(connection.receive(), is_flexible=True)
    response.i32(), response.tags(), response.i32(), response.length()
    error = response.i16()
    _, _, state, _, _ = (response.string() for _ in range(5))
    return error, state, response.length()


def test_monitors_of_each_release_see_the_group(brokers: Cluster) -> None:
    def check(state: str, members: int) -> None:
        for client in (("kgo", "1"), ("moldau-cli", "0.1.0")):
            assert classic_description(brokers, "billing", *client) == (0, state, members)
        # It goes on to ConsumerGroupDescribe.
        assert classic_description(brokers, "billing", "moldau-cli", "0.3.0")[0] == GROUP_ID_NOT_FOUND
        assert described()["type"] == "consumer"

    def described() -> dict:
        return brokers("group", "describe", "billing", "-o", "json").json[0]

    fill(brokers, "invoices", partitions=1, count=1)
    with moldau.Consumer(address(brokers), "invoices", group="billing") as consumer:
        take(consumer, 1)
        consumer.commit()
        wait_until(lambda: consumer.poll(0.05) or described()["state"] == "Stable", "the group is stable")
        check("Stable", 1)
    wait_until(lambda: described()["state"] == "Empty", "the member has left")
    check("Empty", 0)


def test_groups_stay_classic_without_the_consumer_protocol(cluster: Cluster) -> None:
    cluster.start("--set=group.coordinator.rebalance.protocols=classic", *(f"--set={setting}" for setting in SETTINGS))
    cluster("topic", "create", "invoices")
    cluster.produce("invoices", ["one"])
    with moldau.Consumer(address(cluster), "invoices", group="billing") as consumer:
        take(consumer, 1)
        assert cluster("group", "describe", "billing", "-o", "json").json[0]["type"] == "classic"
    join = Body("ConsumerGroupHeartbeat", 1).string("billing", "ann").i32(0).string(None, None).i32(1000)
    with cluster.connect() as connection:
        response = connection.call(join.array(["invoices"], Body.string).string(None, None).array([]).tags())
    assert (response.i32(), response.i16()) == (0, UNSUPPORTED_VERSION)


def test_a_queue_is_read_from_all_leaders_and_records_are_retried(brokers: Cluster) -> None:
    fill(brokers, "jobs", partitions=3, count=2)
    with worker(brokers, "jobs", max_poll_records=1) as first:
        records = sorted(take(first, 6), key=lambda record: record.value)
        assert [(record.value, record.headers, record.delivery_count) for record in records] == [
            (b"%d" % number, (("number", b"%d" % number),), 1) for number in range(6)]
        outcomes = moldau.ACCEPT, moldau.REJECT, moldau.RELEASE, moldau.RENEW, moldau.ACCEPT
        for record, outcome in zip(records[:5], outcomes, strict=True):
            first.acknowledge(record, outcome)
        assert [result.error for result in first.commit()] == [None] * 5
        released, = take(first, 1)
        assert (released.value, released.delivery_count) == (b"2", 2)
        first.acknowledge(released)
    with worker(brokers, "jobs", broker=1) as second:
        assert sorted((record.value, record.delivery_count) for record in take(second, 2)) == [(b"3", 2), (b"5", 2)]


def test_no_job_runs_twice_when_its_leader_is_drained(three: Cluster) -> None:
    """A job lasts for one pause of wait_until(), so the worker holds one at nearly all times."""
    three.start(*(f"--set={setting}" for setting in SETTINGS))
    fill(three, "jobs", partitions=1, count=2)

    def leader() -> int:
        return three("topic", "describe", "jobs", "-o", "json").json[0]["partitions"][0]["leader"]

    def drain_leaders() -> None:
        for _ in range(3):
            drained = leader()
            three("broker", "drain", drained, "--wait")
            wait_until(lambda drained=drained: leader() != drained, "another broker leads")
            three("broker", "undrain", drained)

    with (worker(three, "jobs", max_poll_records=1) as consumer, moldau.Producer(address(three)) as producer,
          ThreadPoolExecutor() as pool):
        jobs: list = []
        long_jobs = set()  # held up by a busy machine for longer than a move waits
        polled_at = time.monotonic()
        jobs.extend(take(consumer, 1))

        def finish_job_and_take_next() -> None:
            nonlocal polled_at
            producer.send("jobs", "another")
            consumer.acknowledge(jobs[-1])
            failed = failures(consumer)
            if time.monotonic() - polled_at >= MOVE_WAIT_SECONDS:
                long_jobs.add(jobs[-1].offset)
            assert not failed or jobs[-1].offset in long_jobs
            polled_at = time.monotonic()
            jobs.extend(take(consumer, 1))

        drains = pool.submit(drain_leaders)
        wait_until(lambda: finish_job_and_take_next() or drains.done(), "three leaders are drained")
        drains.result()
        finish_job_and_take_next()
    runs = Counter(job.offset for job in jobs)
    assert sorted(runs) == list(range(len(runs)))
    assert {offset for offset, count in runs.items() if count > 1} <= long_jobs


def test_a_queue_goes_on_when_the_clients_broker_dies(brokers: Cluster) -> None:
    """That broker is also the group's coordinator, and a leader."""
    fill(brokers, "mails", partitions=3, count=4)
    with moldau.Consumer(address(brokers), group="any") as first:
        first.committed("any", 0)  # creates the offsets topic
    victim = brokers("topic", "describe", "__consumer_offsets", "-o", "json").json[0]["partitions"][0]["leader"]
    with worker(brokers, "mails", victim) as consumer:
        held = take(consumer, 12)
        for record in held[:5]:
            consumer.acknowledge(record)
        assert failures(consumer) == []
        brokers.local("kill", victim)
        again = take(consumer, 7)
        assert sorted(record.value for record in again) == sorted(record.value for record in held[5:])
        for record in again:
            consumer.acknowledge(record)
        assert failures(consumer) == []
