"""AlterReplicaLogDirs and DescribeLogDirs, which no client library of these tests has."""

import pathlib
from typing import NamedTuple

from tests.support.wire import Body, Connection


class Replica(NamedTuple):
    topic: str
    partition: int
    size: int
    lag: int
    is_future: int


def alter_log_dir(connection: Connection, topic: str, path: str | pathlib.Path) -> int:
    """Requests a directory for partition 0, and returns the error code."""
    response = connection.call(Body("AlterReplicaLogDirs", 1).i32(1).string(str(path)).i32(1).string(topic).i32(1, 0))
    response.i32()
    (_, ((_, error),)), = response.array(lambda t: (t.string(), t.array(lambda p: (p.i32(), p.i16()))))
    return int(error)


def cordoned_log_dirs(connection: Connection) -> list[str]:
    response = connection.call(Body("DescribeLogDirs", 5).array([]).tags())
    response.i32()
    assert response.i16() == 0
    dirs = response.array(lambda d: (d.i16(), d.string(), d.array(None), d.i64(), d.i64(), d.i8(), d.tags()))
    return [path for _, path, _, _, _, is_cordoned, _ in dirs if is_cordoned]


def describe_log_dirs(connection: Connection) -> dict[str, list[Replica]]:
    """The replicas of each directory."""
    response = connection.call(Body("DescribeLogDirs", 1).i32(-1))
    response.i32()
    dirs = response.array(lambda d: (d.i16(), d.string(), d.array(
        lambda t: (t.string(), t.array(lambda p: (p.i32(), p.i64(), p.i64(), p.i8()))))))
    return {path: [Replica(topic, *row) for topic, rows in topics for row in rows] for _, path, topics in dirs}
