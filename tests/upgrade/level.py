"""The metadata level of a cluster: which records its nodes may write."""

from typing import Any

from tests.support.wire import Answer, Body, Connection

FEATURE = "metadata.version"


class Refused(Exception):
    """The controller does not take the level."""


def features(connection: Connection) -> dict[int, Answer]:
    """The tagged fields of ApiVersions, by number: 0 has what the node supports, 2 what is finalized."""
    answer = connection.call(Body("ApiVersions", 3).string("upgrade", "1").tags())
    answer.i16()
    answer.array(lambda a: (a.i16(), a.i16(), a.i16(), a.tags()))
    answer.i32()
    out: dict[int, Answer] = {}
    for _ in range(answer.length() + 1):
        number = answer.length() + 1
        out[number] = Answer(answer.take(answer.length() + 1), True)
    return out


def levels(connection: Connection) -> tuple[int, int]:
    """The level that the cluster is at, and the highest that this node can work with."""
    def read(answer: Any) -> tuple[str, int, int]:
        out = (answer.string(), answer.i16(), answer.i16())
        answer.tags()
        return out
    told = features(connection)
    highest = {name: most for name, _, most in told[0].array(read)}
    now = {name: most for name, most, _ in told[2].array(read)}
    return now[FEATURE], highest[FEATURE]


def set_level(connection: Connection, level: int) -> None:
    body = Body("UpdateFeatures", 1).i32(30_000).array(
        [FEATURE], lambda b, name: b.string(name).i16(level).i8(1).tags()).i8(0).tags()
    answer = connection.call(body)
    answer.i32()
    if answer.i16() != 0:
        raise Refused(answer.string())
