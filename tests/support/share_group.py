"""The requests to a share group's coordinator, as plain bytes. Its one member is `ann`."""

import dataclasses

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.wire import Answer, Body

RETRIABLE = (14, 15, 16)


@dataclasses.dataclass
class Group:
    cluster: Cluster
    name: str
    coordinator: int = 0

    def __post_init__(self) -> None:
        def coordinates(broker: int) -> bool:
            self.coordinator = broker
            try:
                return self.describe()[0] not in RETRIABLE
            except ConnectionRefusedError:  # the test has killed that broker
                return False
        with self.cluster.connect() as connection:  # creates __consumer_offsets
            connection.call(Body("FindCoordinator", 1).string(self.name).i8(0))
        wait_until(lambda: any(map(coordinates, ALL)), "the group has a coordinator")

    def call(self, body: Body) -> Answer:
        """The response, after its throttle time."""
        with self.cluster.connect(self.coordinator) as connection:
            response = connection.call(body.tags())
        response.i32()
        return response

    def heartbeat(self, epoch: int, topic: str | None = None) -> tuple[int, list[bytes]]:
        """The member's epoch, and the ids of its topics if they have changed."""
        body = Body("ShareGroupHeartbeat", 1).string(self.name, "ann").i32(epoch).string(None)
        response = self.call(body.array(topic and [topic], Body.string))
        assert (response.i16(), response.string()) == (0, None)
        _, epoch, _ = response.string(), response.i32(), response.i32()
        if response.i8() < 0:
            return epoch, []
        return epoch, response.array(lambda a: (a.take(16), a.array(Answer.i32), a.tags())[0])

    def join(self, topic: str) -> bytes:
        """The topic's id, once it is assigned."""
        epoch, topics = self.heartbeat(0, topic)

        def assigned() -> bool:
            nonlocal epoch, topics
            epoch, topics = self.heartbeat(epoch, topic)
            return bool(topics)
        wait_until(assigned, "the member has a partition")
        return topics[0]

    def describe(self) -> tuple[int, str]:
        """The error and the state."""
        response = self.call(Body("ShareGroupDescribe", 1).array([self.name], Body.string).i8(0))
        response.length()
        error, _, _, state = response.i16(), response.string(), response.string(), response.string()
        return error, state

    def offsets(self) -> dict[str, tuple[int, int, int]]:
        """The start offset, the lag and the error of each topic's only partition."""
        def topic(a: Answer) -> tuple[str, tuple[int, int, int]]:
            name, _, _, _ = a.string(), a.take(16), a.length(), a.i32()
            start, _, lag, error, _, _, _ = a.i64(), a.i32(), a.i64(), a.i16(), a.string(), a.tags(), a.tags()
            return name, (start, lag, error)
        response = self.call(Body("DescribeShareGroupOffsets", 1).length(1).string(self.name).array(None).tags())
        response.length(), response.string()
        topics = dict(response.array(topic))
        assert response.i16() == 0
        return topics

    def alter(self, topic: str, offset: int, partition: int = 0) -> int:
        """The error of the request, or else of the partition."""
        body = Body("AlterShareGroupOffsets", 0).string(self.name).length(1).string(topic)
        response = self.call(body.length(1).i32(partition).i64(offset).tags().tags())
        if error := response.i16():
            return int(error)
        response.string(), response.length(), response.string(), response.take(16), response.length(), response.i32()
        return int(response.i16())

    def delete_offsets(self, topic: str) -> int:
        """The error of the request, or else of the topic."""
        response = self.call(Body("DeleteShareGroupOffsets", 0).string(self.name).length(1).string(topic).tags())
        if error := response.i16():
            return int(error)
        response.string(), response.length(), response.string(), response.take(16)
        return int(response.i16())

    def delete(self, version: int = 2) -> int:
        response = self.call(Body("DeleteGroups", version).array([self.name], Body.string))
        response.length(), response.string()
        return int(response.i16())
