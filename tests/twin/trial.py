"""One event on one cluster: starts the applications, feeds the consumers, and compares what they saw with the logs."""

import collections
import contextlib
import functools
import itertools
import pathlib
import threading
import time
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

from tests.programs import session
from tests.twin.applications import FEEDER, Client, History, Logs, Times
from tests.twin.cells import AFFECTED, HEALTHY, SHARE, UNKNOWN, Cell, Results, Seen
from tests.twin.clusters import BOOTSTRAP, BROKERS, VICTIM, Cluster

# The first replica leads, and coordinates the groups and transactions of that traffic.
REPLICAS = {AFFECTED: (VICTIM, 0, 1), HEALTHY: (BOOTSTRAP, 1)}
FEED_INTERVAL_SECONDS = 0.5
START_SECONDS = 120
STEADY_SECONDS = 3
POLL_SECONDS = 0.1


class Pace(NamedTuple):
    fault_seconds: float
    hung_seconds: float  # how long an unobstructed role may go without a record
    waits_for_bystanders: bool  # detects blocked roles without comparing pauses, but prolongs the fault


class Trial:
    # Shared by all trials, because a stalled attempt may reach the next cluster.
    feed_numbers = itertools.count()

    def __init__(self, cluster: Cluster, cells: Collection[Cell], commands: Mapping[str, Sequence[object]], pace: Pace,
                 folder: pathlib.Path, report: Callable[[str], None]) -> None:
        self.cluster, self.cells, self.commands, self.pace = cluster, cells, commands, pace
        self.folder, self.report = folder, report
        self.clients: dict[str, Client] = {}
        self.histories: list[History] = []
        self.identifiers: dict[Cell, str] = {}
        self.stopped = threading.Event()
        self.times = Times()

    @staticmethod
    def topic(cell: Cell) -> str:
        if cell.role == "transactional":  # an open transaction must not hide the records of others
            return f"{cell.traffic}-{cell.client}"
        return f"{cell.traffic}-feed" if cell.role.endswith(("consumer", "group")) else f"{cell.traffic}-records"

    def topics(self, traffic: str) -> list[str]:
        return sorted({self.topic(cell) for cell in self.cells if cell.traffic == traffic})

    def start_cluster(self) -> None:
        self.cluster.make()
        self.cluster.start()
        for node in BROKERS:
            self.cluster.wait_for_broker(node)

    def create_topics(self, traffic: str, configs: Mapping[str, str] | None = None) -> None:
        for topic in self.topics(traffic):
            self.cluster.create_topic(topic, REPLICAS[traffic], configs or {})

    def start_applications(self, later: Collection[str]) -> None:
        """Starts all roles except those in `later`, and returns when the event can begin."""
        for name, command in self.commands.items():
            self.clients[name] = Client(command, self.cluster.bootstrap(), self.folder / f"{name}.log")
        for cell in self.cells:
            self.identifiers[cell] = identifier = f"{cell.client}-{cell.traffic}-{cell.role.replace('=', '-')}"
            if cell.role.endswith(("group", "transactional")):
                self.identifiers[cell] = self.cluster.id_coordinated_by(
                    REPLICAS[cell.traffic][0], identifier, cell.role == "transactional")
            if cell.role == SHARE:
                self.cluster.read_from_the_beginning(self.identifiers[cell])
        threading.Thread(target=self.feed, daemon=True).start()
        self.start_roles({cell.role for cell in self.cells} - set(later))
        for history in self.without_progress(START_SECONDS):
            history.state = UNKNOWN
        time.sleep(STEADY_SECONDS)
        self.times.began = time.monotonic()

    def start_roles(self, roles: Collection[str]) -> None:
        self.histories += [self.clients[cell.client].start_role(cell, self.topic(cell), self.identifiers[cell])
                           for cell in self.cells if cell.role in roles]

    def feed(self) -> None:
        """Never waits for a response, so that a producer's pause does not stall consumers. Half the keys are "hot"."""
        feeds = {self.topic(cell) for cell in self.cells if self.topic(cell).endswith("-feed")}
        for number in itertools.count():
            for topic in feeds:
                key = "hot" if number % 2 else str(number)
                threading.Thread(target=self.feed_one, args=(topic, key), daemon=True).start()
            if self.stopped.wait(FEED_INTERVAL_SECONDS):
                return

    def feed_one(self, topic: str, key: str) -> int | None:
        """The record's number, if it was acknowledged."""
        number = next(self.feed_numbers) + 1
        return number if self.cluster.append(topic, key.encode(), f"{FEEDER} {number} ".encode()) else None

    def write(self, topic: str, keys: Iterable[str]) -> list[int]:
        """Writes one record per key for the consumers; returns their numbers."""
        return [self.cluster.wait_until(functools.partial(self.feed_one, topic, key), "a record is written")
                for key in keys]

    def without_progress(self, seconds: float) -> list[History]:
        """Waits for a record of each role; returns those without one."""
        since = time.monotonic()
        waiting = [history for history in self.histories if history.state == "running"]
        while time.monotonic() < since + seconds and any(
                not self.clients[history.cell.client].crashed for history in waiting):
            time.sleep(POLL_SECONDS)
            self.cluster.check()
            waiting = [history for history in waiting if not history.has_record_after(since)]
        return waiting

    def expect_progress(self) -> None:
        for history in self.without_progress(self.pace.hung_seconds):
            history.state = "hung"

    def hold(self, share: float = 1.0) -> None:
        """Waits for a share of the fault's duration."""
        time.sleep(self.pace.fault_seconds * share)

    def finish(self) -> Results:
        """Lets the applications recover, and compares what they saw with the logs."""
        self.hold(1 / 2)
        self.times.recovered = time.monotonic()
        self.expect_progress()
        self.times.ended = time.monotonic()
        logs = self.read_logs(lambda logs: all(self.is_read(history, logs) for history in self.histories))
        self.cluster.check()
        return {history.cell: self.seen(history, logs) for history in self.histories}

    def is_read(self, history: History, logs: Logs) -> bool:
        """Whether the log has been read up to the last record that the role has seen."""
        numbers = history.numbers(self.times.recreated, self.times.ended)
        return not numbers or history.may_miss_its_leader or max(history.stored(logs), default=-1) >= numbers[-1]

    def read_logs(self, is_enough: Callable[[Logs], bool] = lambda _: True) -> Logs:
        """Reads the committed records of all topics to the end, then continues until `is_enough` or a timeout."""
        unread = {self.topic(cell) for cell in self.cells}
        logs = collections.defaultdict(list)
        reader = session.reader(self.cluster.bootstrap(), [(topic, 0) for topic in unread],
                                **{"enable.partition.eof": True, "fetch.wait.max.ms": 100})

        def read() -> bool:
            for message in reader.consume(10_000, POLL_SECONDS):
                if not message.error():
                    writer, number = message.value().split()
                    logs[message.topic(), writer.decode()].append(int(number))
                elif message.error().name() == "_PARTITION_EOF":
                    unread.discard(message.topic())
            return not unread
        with contextlib.closing(reader):
            self.cluster.wait_until(read, "the topics are read to the end")
            deadline = time.monotonic() + self.pace.hung_seconds
            while not is_enough(logs) and time.monotonic() < deadline:
                read()
        return logs

    def seen(self, history: History, logs: Logs) -> Seen:
        client = self.clients[history.cell.client]
        if client.crashed:
            if not any(other.records for other in client.histories.values()):
                return Seen(note=f"the program ended with {client.process.returncode} before its first record")
            history.state = "crashed"
        if history.state == UNKNOWN:
            return Seen(note=" ".join(["no record before the event", *(text for _, text in history.errors[-1:])]))
        return history.seen(history.stored(logs), self.times)

    def stop_applications(self) -> None:
        self.stopped.set()
        for client in self.clients.values():
            client.stop()
