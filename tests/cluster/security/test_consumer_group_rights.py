"""Patterns and descriptions of consumer groups (KIP-848) reveal only topics that the client may describe.

The cluster has a single endpoint, so that every broker serves every group.
"""

from collections.abc import Iterator

import pytest

from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.login import Login, RefusedError
from tests.support.wire import Answer, Body, Connection

RETRIABLE = (14, 15, 16)
TOPIC_AUTHORIZATION_FAILED = 29
ANN, ADMIN = "ann", None


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", brokers=3, secure=True)
    try:
        cluster.start(f"--set=single.endpoint={cluster.address()}", "--set=offsets.topic.num.partitions=1")
        for topic in ("t-open", "t-secret"):
            cluster("topic", "create", topic)
        cluster("acl", "allow", ANN, "--consumer", "--topic", "t-open", "--group", "*")
        cluster("user", "create", ANN, stdin="a secret\n")
        for broker in ALL:
            wait_until(lambda broker=broker: logs_in(cluster, broker), "every broker knows the user")
        with cluster.connect() as connection:  # creates __consumer_offsets
            connection.call(Body("FindCoordinator", 1).string("g").i8(0))
        yield cluster
    finally:
        cluster.close()


def connect(cluster: Cluster, user: str | None, broker: int) -> Connection:
    login = Login(cluster.folder / "client.properties")
    if user:
        login.user, login.password = user, "a secret"
    return Connection(cluster.port + broker, login=login)


def logs_in(cluster: Cluster, broker: int) -> bool:
    try:
        with connect(cluster, ANN, broker):
            return True
    except RefusedError:
        return False


def join(cluster: Cluster, user: str | None, broker: int, group: str, topics: list[str], pattern: str = "") -> None:
    def joined() -> bool:
        body = Body("ConsumerGroupHeartbeat", 1).string(group, "member").i32(0).string(None, None).i32(60_000)
        with connect(cluster, user, broker) as connection:
            response = connection.call(body.array(topics, Body.string).string(pattern, None).length(0).tags())
        _, error = response.i32(), response.i16()
        assert error in (0, *RETRIABLE)
        return bool(error == 0)

    wait_until(joined, "the member has joined")


def describe(cluster: Cluster, user: str | None, broker: int, group: str) -> tuple[int, list[str], list[str]]:
    """The error, and the subscribed and the assigned topics of the group's only member."""
    def assigned_topic(a: Answer) -> str:
        _, name, _, _ = a.take(16), a.string(), a.array(Answer.i32), a.tags()
        return str(name)

    with connect(cluster, user, broker) as connection:
        a = connection.call(Body("ConsumerGroupDescribe", 1).array([group], Body.string).i8(0).tags())
    _, _, error = a.i32(), a.length(), a.i16()
    a.string(), a.string(), a.string(), a.i32(), a.i32(), a.string()
    if a.length() == 0:
        return error, [], []
    a.string(), a.string(), a.string(), a.i32(), a.string(), a.string()
    subscribed, _ = a.array(Answer.string), a.string()
    return error, subscribed, sorted(a.array(assigned_topic))


@pytest.mark.parametrize("broker", ALL)
def test_a_pattern_matches_the_topics_that_its_member_may_describe(secured: Cluster, broker: int) -> None:
    for user, topics in ((ANN, ["t-open"]), (ADMIN, ["t-open", "t-secret"])):
        group = f"pattern-{user}-{broker}"
        join(secured, user, broker, group, [], "t-.*")
        assert describe(secured, ADMIN, broker, group) == (0, [], topics)


@pytest.mark.parametrize("broker", ALL)
def test_a_description_names_no_denied_topic(secured: Cluster, broker: int) -> None:
    join(secured, ADMIN, broker, "assigned", ["t-open", "t-secret"])
    assert describe(secured, ANN, broker, "assigned") == (TOPIC_AUTHORIZATION_FAILED, [], [])
    join(secured, ADMIN, broker, "subscribed", ["t-open", "t-planned"])
    assert describe(secured, ANN, broker, "subscribed") == (0, ["t-open"], ["t-open"])
