"""Java and librdkafka members of the consumer protocol share a group with a classic kafka-python member."""

import contextlib
import itertools
import time

import confluent_kafka
import pytest

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.registries import Skip
from tests.twin.applications import Client
from tests.twin.cells import HEALTHY, KIP_848, Cell
from tests.twin.libraries import LIBRARIES

PARTITIONS = 6
ROLES = {"kafka-python": "group", "java": KIP_848, "librdkafka": KIP_848}
SETTINGS = ("group.initial.rebalance.delay.ms=0", "group.consumer.session.timeout.ms=10000",
            "group.consumer.heartbeat.interval.ms=500")


class Group:
    """Record n goes to partition n % PARTITIONS."""

    def __init__(self, cluster, commands, folder, stack):
        self.cluster = cluster
        bootstrap = f"127.0.0.1:{cluster.port}"
        self.producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap})
        self.numbers = itertools.count()
        self.clients, self.members = {}, {}
        for name, role in ROLES.items():
            self.clients[name] = Client(commands[name], bootstrap, folder / f"{name}.log")
            stack.callback(self.clients[name].stop)
            self.members[name] = self.clients[name].start_role(Cell("", name, HEALTHY, role), "orders", "billing")
            wait_until(lambda name=name: self.members[name].assignments, f"{name} has joined")

    def send_to_each(self):
        sent = set(itertools.islice(self.numbers, PARTITIONS))
        for number in sent:
            self.producer.produce("orders", f"order {number} ", partition=number % PARTITIONS)
        assert self.producer.flush(60) == 0
        return sent

    def received(self, name):
        return [number for _, number in self.members[name].records]

    def partitions_read(self, sent):
        return {name: {number % PARTITIONS for number in sent.intersection(self.received(name))} for name in ROLES}

    def owners(self):
        """The partitions that each member reads now."""
        sent = self.send_to_each()
        wait_until(lambda: len(set().union(*self.partitions_read(sent).values())) == PARTITIONS, "all is read")
        time.sleep(0.1)  # limits the number of rounds
        return self.partitions_read(sent)


def test_one_is_killed_and_the_others_keep_reading(tmp_path):
    try:
        commands = {name: LIBRARIES[name].install() for name in ROLES}
    except Skip as reason:
        pytest.skip(str(reason))
    with contextlib.ExitStack() as stack:
        cluster = Cluster(tmp_path / "cluster", brokers=3)
        cluster.start(*(f"--set={setting}" for setting in SETTINGS))
        stack.callback(cluster.local, "stop")
        cluster("topic", "create", "orders", "--partitions", str(PARTITIONS))
        group = Group(cluster, commands, tmp_path, stack)
        wait_until(lambda: [len(owned) for owned in group.owners().values()] == [2, 2, 2], "each reads two partitions")
        before = group.owners()
        read_before = len(group.received("librdkafka"))

        group.clients["java"].stop()
        sent = group.send_to_each()
        for name in ("kafka-python", "librdkafka"):
            wait_until(lambda name=name: group.partitions_read(sent)[name] >= before[name], f"{name} keeps reading")
        wait_until(lambda: sorted(len(owned) for owned in group.owners().values()) == [0, 3, 3],
                   "the others take over")

        after = group.owners()
        assert all(after[name] > before[name] for name in ("kafka-python", "librdkafka"))
        kept = [number for number in group.received("librdkafka")[read_before:]
                if number % PARTITIONS in before["librdkafka"]]
        assert len(kept) == len(set(kept))
        assert {number for name in ROLES for number in group.received(name)} == set(range(next(group.numbers)))
        assert [member.errors for member in group.members.values()] == [[], [], []]
