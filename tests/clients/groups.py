"""Test cases for the clients that have the consumer protocol (KIP-848) and share groups (KIP-932).

api.consumer() and api.describe_group() take protocol="consumer". api.share_consumer(group, topic) has poll(seconds),
which returns (value, delivery count) pairs; acknowledge(outcomes), with one for each record of that poll; and close().
"""

import functools
from collections.abc import Callable, Mapping
from typing import Any

from tests.clients import scenarios
from tests.clients.scenarios import Run, expect, make_topic, until

Case = Callable[[Any, Run], None]
ACCEPT, RELEASE, REJECT = 1, 2, 3
DELIVERY_LIMIT = 5  # the default
GROUP_CASES = ("commit_and_resume", "two_members_share_and_one_leaves", "admin_groups", "delete_group",
               "transaction_offsets")


class WithConsumerProtocol:
    def __init__(self, api: Any) -> None:
        self.api = api
        self.protocol = "consumer"
        self.consumer = functools.partial(api.consumer, protocol="consumer")
        self.describe_group = functools.partial(api.describe_group, protocol="consumer")

    def __getattr__(self, name: str) -> Any:
        return getattr(self.api, name)


def with_consumer_protocol(case: Case) -> Case:
    return lambda api, run: case(WithConsumerProtocol(api), Run(f"{run.client}-848", run.bootstrap))


def change_of_protocol(api: Any, run: Run) -> None:
    """A group with a member changes to the consumer protocol, and back."""
    topic, group = run.name("migration"), run.name("migration-group")
    make_topic(api, topic, 4)
    classic = scenarios.Member(api, group, topic)
    until("the classic member has all partitions", lambda: classic.holds(4))
    new = scenarios.Member(WithConsumerProtocol(api), group, topic)
    until("both members have half", lambda: classic.holds(2) and new.holds(2))
    expect(sorted(classic.assigned + new.assigned), [0, 1, 2, 3], "assignment of both")
    until("it is a consumer group", lambda: api.describe_group(group, protocol="consumer") == ("Stable", 2))
    new.leave()
    until("the classic member has all partitions again", lambda: classic.holds(4))
    until("it is a classic group", lambda: api.describe_group(group) == ("Stable", 1))
    classic.leave()


def queue(api: Any, run: Run) -> None:
    """Accepted and rejected records are delivered once, and a released one up to the limit."""
    topic, group = run.name("queue"), run.name("queue-group")
    make_topic(api, topic, 1)
    producer, consumer = api.producer(), api.share_consumer(group, topic)
    outcomes = {b"released": RELEASE, b"rejected": REJECT}
    delivered: list[tuple[bytes, int]] = []

    def send_and_poll(*values: bytes) -> list[tuple[bytes, int]]:
        for value in values:
            producer.send(topic, value, partition=0)
        producer.flush()
        records = consumer.poll(0.2)
        consumer.acknowledge([outcomes.get(value, ACCEPT) for value, _ in records])
        delivered.extend(records)
        return delivered

    until("the group has started at the end", lambda: send_and_poll(b"probe"))
    send_and_poll(b"accepted", b"released", b"rejected")
    until("the limit is reached", lambda: (b"released", DELIVERY_LIMIT) in send_and_poll())
    consumer.close()
    consumer = api.share_consumer(group, topic)
    send_and_poll(b"last")
    until("another member continues", lambda: b"last" in dict(send_and_poll()))
    for client in (consumer, producer):
        client.close()
    expect(sorted(record for record in delivered if record[0] not in (b"probe", b"last")),
           [(b"accepted", 1), (b"rejected", 1), *((b"released", count + 1) for count in range(DELIVERY_LIMIT))],
           "deliveries")


def cases(classic: Mapping[str, Case]) -> dict[str, Case]:
    """The group cases of `classic` once more, and the cases of this file."""
    return {**{f"consumer_protocol_{name}": with_consumer_protocol(classic[name]) for name in GROUP_CASES},
            "change_of_protocol": change_of_protocol, "queue": queue}
