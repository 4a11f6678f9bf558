"""Many clients at once, each of which makes a broker hold memory."""

import contextlib
import resource
import socket
from collections.abc import Iterable, Iterator

from tests.support.wire import Body, Connection, request


def produce_to_all(topic: str, partitions: Iterable[int], records: bytes, acks: int = -1) -> Body:
    """The same batch for each of the partitions."""
    return Body("Produce", 7).string(None).i16(acks).i32(60_000).array(
        [topic], lambda body, name: body.string(name).array(list(partitions), lambda b, p: b.i32(p).blob(records)))


def fetch_from_all(topic: str, partitions: Iterable[int], offset: int, wait_ms: int, session: bool = False) -> Body:
    """`session`: it asks for a fetch session."""
    def topics(body: Body, name: str) -> None:
        body.string(name).array(list(partitions), lambda b, p: b.i32(p, -1).i64(offset, -1).i32(1 << 20))
    return (Body("Fetch", 11).i32(-1, wait_ms, 1, 50 << 20).i8(0).i32(0, 0 if session else -1).array(
        [topic], topics).array([]).string(""))


def all_metadata() -> Body:
    return Body("Metadata", 1).i32(-1)


@contextlib.contextmanager
def crowd(port: int, count: int, body: Body, times: int = 1) -> Iterator[list[Connection]]:
    """Clients that each send a request `times` times, and have read no response yet."""
    hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    data = request(body)
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(Connection(port)) for _ in range(count)]
        for client in clients:
            # Loopback would otherwise take megabytes of each response off the broker's hands.
            client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 64 << 10)
        for _ in range(times):
            for client in clients:
                client.send(data)
        yield clients
