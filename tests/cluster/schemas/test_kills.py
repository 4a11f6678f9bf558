"""Clients register schemas at all brokers at once, while brokers are killed."""

import collections
import itertools
import pathlib
import threading
from typing import NamedTuple

from tests.harness.nodes import ALL, Moldau, healthy
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import until, wait_until
from tests.support.kills import Threads
from tests.support.schema_registry import Registry, RegistryError, add_listeners, avro_record, leader_of_schemas

CLIENTS = 6
SUBJECTS = 4
REGISTRATIONS_PER_STEP = 30
# A client pauses this far ahead of the last step, so that a fast machine can't reach a subject's limit of versions.
MAX_REGISTRATIONS_AHEAD = 500


class Registration(NamedTuple):
    subject: str
    schema: str
    id: int


class Clients:
    """Two clients at different brokers register the same schemas, and all of them share the subjects."""

    def __init__(self, urls: dict[int, str]) -> None:
        self.urls = urls
        self.acknowledged: list[Registration] = []
        self.progress = [0] * CLIENTS
        self.limit = MAX_REGISTRATIONS_AHEAD
        self.is_stopping = threading.Event()
        self.threads = Threads(self.run, range(CLIENTS))

    def run(self, client: int) -> None:
        registries = [Registry(self.urls[(client + step) % len(ALL)]) for step in ALL]
        while not self.is_stopping.is_set():
            number = self.progress[client]
            if number >= self.limit:
                self.is_stopping.wait(0.01)
                continue
            subject, schema = f"subject-{number % SUBJECTS}", avro_record("Order", f"f{client // 2}_{number}")
            self.acknowledged.append(Registration(subject, schema, self.register(registries, subject, schema)))
            self.progress[client] += 1

    @staticmethod
    def register(registries: list[Registry], subject: str, schema: str) -> int:
        """As serializers do, tries the next URL after a broken connection or a server error."""
        turns = itertools.cycle(registries)

        def attempt() -> int | None:
            try:
                return next(turns).register(subject, schema)
            except RegistryError as error:
                if error.status < 500:
                    raise
                return None

        return until(attempt, "a registration is acknowledged", pause=0.02)

    def wait_for_more(self) -> None:
        wanted = len(self.acknowledged) + REGISTRATIONS_PER_STEP
        self.limit = max(self.progress) + MAX_REGISTRATIONS_AHEAD
        wait_until(lambda: len(self.acknowledged) >= wanted or self.threads.failed, "registrations continue")

    def stop(self) -> None:
        self.is_stopping.set()
        self.threads.join()


def kill_in_turn(nodes: Moldau, clients: Clients) -> None:
    """The leader of `_schemas` twice, a follower, and then all nodes together."""
    for distances in ([0], [0], [1], ALL):
        clients.wait_for_more()
        leader = leader_of_schemas(nodes.port(0))
        victims = [(leader + distance) % len(ALL) for distance in distances]
        for victim in victims:
            nodes.kill(victim)
        if len(victims) == 1:
            clients.wait_for_more()
        nodes.start(*victims)
        healthy(nodes)
    clients.wait_for_more()


def stored_versions(registry: Registry) -> list[tuple[int, Registration]]:
    return [(row["version"], Registration(row["subject"], row["schema"], row["id"])) for row in registry.all_versions()]


def test_no_id_is_lost_or_given_twice(tmp_path: pathlib.Path) -> None:
    with Moldau(BINARY, tmp_path / "nodes", free_port(2 * len(ALL))) as nodes:
        nodes.make()
        urls = add_listeners(nodes)
        nodes.start()
        healthy(nodes)
        clients = Clients(urls)
        try:
            kill_in_turn(nodes, clients)
        finally:
            clients.stop()
        stored, *at_others = (stored_versions(Registry(url)) for url in urls.values())

    acknowledged = set(clients.acknowledged)
    assert len(acknowledged) < len(clients.acknowledged), "some schemas were registered by two clients"
    assert len({one.id for one in acknowledged}) == len(acknowledged), "no id stands for two schemas"
    assert len({one.schema for one in acknowledged}) == len(acknowledged), "no schema has two ids"
    assert sorted(one for _, one in stored) == sorted(acknowledged), "each is stored, and only once"
    assert at_others == [stored, stored]
    versions = collections.defaultdict(list)
    for version, one in stored:
        versions[one.subject].append(version)
    assert all(sorted(numbers) == list(range(1, len(numbers) + 1)) for numbers in versions.values())
