"""A member of a share group that sends ShareFetch and ShareAcknowledge as plain bytes."""

import dataclasses
from collections.abc import Sequence

from tests.support.wire import Answer, Body, Connection

ACCEPT, RELEASE, REJECT = 1, 2, 3
Range = tuple[int, int, int]  # first offset, last offset, and the acknowledge type or the delivery count


@dataclasses.dataclass
class Fetched:
    error: int = 0  # of the request, or else of the partition
    acknowledge_error: int = 0
    leader: int = -1
    records: bytes = b""
    acquired: list[Range] = dataclasses.field(default_factory=list)


class Member:
    """Has a share session for partition 0 of one topic."""

    def __init__(self, connection: Connection, group: str, name: str, topic_id: bytes) -> None:
        self.connection, self.group, self.name, self.topic_id = connection, group, name, topic_id
        self.epoch = 0

    def fetch(self, *acknowledgements: Range, max_records: int = 10, wait_ms: int = 30_000) -> Fetched:
        """Like Kafka's clients, it names the partition only to open the session or to acknowledge."""
        body = self._begin("ShareFetch").i32(wait_ms, 1, 1 << 20, max_records, max_records).i8(1, 0)
        response = self._call(self._topics(body, acknowledgements).array([]).tags())
        fetched = Fetched(error=self._read_head(response))
        if response.length() > 0:
            response.take(16), response.length(), response.i32()
            fetched.error, _ = response.i16(), response.string()
            fetched.acknowledge_error, _ = response.i16(), response.string()
            fetched.leader, _, _ = response.i32(), response.i32(), response.tags()
            fetched.records = response.blob()
            fetched.acquired = response.array(lambda a: (a.i64(), a.i64(), a.i16(), a.tags())[:3])
        return fetched

    def acknowledge(self, *acknowledgements: Range) -> int:
        """The error of the request, or else of the partition."""
        response = self._call(self._topics(self._begin("ShareAcknowledge").i8(0), acknowledgements).tags())
        if error := self._read_head(response):
            return error
        response.length(), response.take(16), response.length(), response.i32()
        return int(response.i16())

    def _begin(self, api: str) -> Body:
        return Body(api, 2).string(self.group, self.name).i32(self.epoch)

    def _topics(self, body: Body, acknowledgements: Sequence[Range]) -> Body:
        if self.epoch > 0 and not acknowledgements:
            return body.length(0)
        body.length(1).raw(self.topic_id).length(1).i32(0)
        return body.array(acknowledgements, lambda b, r: b.i64(r[0], r[1]).length(1).i8(r[2]).tags()).tags().tags()

    def _call(self, body: Body) -> Answer:
        self.epoch += 1
        return self.connection.call(body)

    @staticmethod
    def _read_head(response: Answer) -> int:
        _, error, _, _ = response.i32(), response.i16(), response.string(), response.i32()
        return int(error)
