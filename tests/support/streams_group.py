"""The threads of a Kafka Streams application as plain requests, which cost far less than a JVM."""

import contextlib
from collections.abc import Sequence

from tests.harness.waiting import wait_until
from tests.support.share_group import RETRIABLE
from tests.support.wire import Answer, Body, Client

SESSION_MS = 3_600_000
# Groups assign their tasks at once, and no member leaves by itself.
SETTINGS = ("group.streams.initial.rebalance.delay.ms=0", "group.streams.assignment.interval.ms=0",
            f"group.streams.session.timeout.ms={SESSION_MS}", f"group.streams.max.session.timeout.ms={SESSION_MS}")
OPTIONS = tuple(f"--set={setting}" for setting in SETTINGS)
JOIN, LEAVE = 0, -1
PRESENT, ABSENT = 1, -1
SUBTOPOLOGY = "0"


class Thread:
    """A member with a process of its own, in a cluster of one broker. The topology reads a topic."""

    def __init__(self, port: int, group: str, name: str, source: str, *, has_store: bool = True) -> None:
        self.port, self.group, self.name, self.source = port, group, name, source
        self.changelog = f"{group}-store-changelog"
        self.has_store = has_store
        self.epoch = JOIN
        self.active: list[int] = []
        self.standby: list[int] = []

    def heartbeat(self) -> None:
        """Reports the tasks of the last response, and adopts the new ones."""
        response = self._call(self.request(self.epoch))
        _, self.epoch = response.string(), response.i32()
        response.i32(), response.i32(), response.i64()
        response.array(lambda status: (status.i8(), status.string(), status.tags()))
        active, standby = _read_tasks(response), _read_tasks(response)
        if active is not None and standby is not None:
            self.active, self.standby = active, standby

    def leave(self) -> None:
        self._call(self.request(LEAVE))

    def commit(self, offset: int) -> None:
        """Commits an offset in partition 0 of the source."""
        request = Body("OffsetCommit", 9).string(self.group).i32(self.epoch).string(self.name, None)
        request.length(1).string(self.source).length(1).i32(0).i64(offset).i32(-1).string(None).tags().tags().tags()
        with contextlib.closing(Client(self.port)) as client:
            response = client.call(request)
        response.i32(), response.length(), response.string(), response.length(), response.i32()
        assert response.i16() == 0

    def request(self, epoch: int) -> Body:
        body = Body("StreamsGroupHeartbeat", 1).string(self.group, self.name).i32(epoch, 0).string(None, None)
        if epoch == JOIN:
            body.i32(SESSION_MS).i8(PRESENT).i32(0).length(1).string(SUBTOPOLOGY).array([self.source], Body.string)
            body.length(0).array([self.changelog] if self.has_store else [],
                                 lambda b, topic: b.string(topic).i32(0).i16(0).length(0).tags())
            body.length(0).length(0).length(0).tags().tags()
        else:
            body.i32(-1).i8(ABSENT)
        for tasks in (self.active, self.standby, []):
            body.array([tasks] if tasks else [], lambda b, some: b.string(SUBTOPOLOGY).array(some, Body.i32).tags())
        return body.string(f"process-{self.name}").i8(ABSENT).array(None).array(None).array(None).i8(0).tags()

    def _call(self, request: Body) -> Answer:
        """Returns the response after its error message."""
        def attempt() -> Answer | None:
            with contextlib.closing(Client(self.port)) as client:
                client.call(Body("FindCoordinator", 0).string(self.group))  # creates __consumer_offsets
                response = client.call(request)
            _, error, message = response.i32(), response.i16(), response.string()
            assert error in (0, *RETRIABLE), message
            return None if error else response
        return wait_until(attempt, f"the coordinator of {self.group} responds")


def _read_tasks(response: Answer) -> list[int] | None:
    subtopologies = response.array(lambda a: (a.string(), a.array(Answer.i32), a.tags())[1])
    return None if subtopologies is None else sorted(task for tasks in subtopologies for task in tasks)


def run_until_assigned(threads: Sequence[Thread], active: int, standby: int = 0) -> None:
    """Sends heartbeats until each thread has that many tasks."""
    def is_assigned() -> bool:
        for thread in threads:
            thread.heartbeat()
        return all((len(thread.active), len(thread.standby)) == (active, standby) for thread in threads)
    wait_until(is_assigned, "all threads have their tasks")
