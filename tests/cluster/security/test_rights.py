"""Every API, gRPC call and console route refuses a user who has all rights except the required one: by topic name and
by id, at every broker, behind a single endpoint, and at a broker with stale metadata."""

import base64
import hashlib
import http.client
import pathlib
import re
from collections.abc import Callable, Iterator
from typing import Any

import grpc
import pytest

from tests.cluster.grpc import test_grpc
from tests.cluster.security.rights_rows import (
    BUSY_APPLICATION,
    BUSY_GROUP,
    BUSY_QUEUE,
    GROUP,
    IDLE_QUEUE,
    NODE_METHODS,
    OPEN_APIS,
    OPEN_ROUTES,
    OPERATIONS,
    QUEUE,
    RESOURCES,
    SUBJECT_ROUTES,
    TRANSACTIONAL_ID,
    ConsoleRow,
    GrpcRow,
    KafkaRow,
    Raw,
    Topic,
    console_rows,
    coordinator_rows,
    encode,
    grpc_rows,
    i8,
    i64,
    kafka_rows,
    refusal_for,
    session_row,
    streams_join,
)
from tests.harness.command import moldau
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import controller_port, http_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls
from tests.support.login import Login
from tests.support.wire import APIS, Answer, Body, Connection, request

stubs, moldau_pb = test_grpc.stubs, test_grpc.moldau_pb

BROKERS = (0, 1, 2)
PASSWORD = "a secret"
DENY, ALLOW = 2, 3
UNKNOWN_TOPIC, TIMED_OUT, UNKNOWN_TOPIC_ID = 3, 7, 100
ANY_TOPIC = Topic("any", bytes(16))
NEEDS = sorted({need for row in kafka_rows(ANY_TOPIC) for need, _ in row.refusals()})
GRANTED_TO_ALL = ["all topic", "all group", "all id", "all user", "describe cluster", "alter cluster",
                  "describe_configs cluster", "alter_configs cluster", "cluster_action cluster"]
# Cluster rights that some APIs accept instead.
SUBSTITUTES = {"describe topic": ["cluster_action cluster"], "alter cluster": ["cluster_action cluster"],
               "describe group": ["describe cluster"]}
UNRESTRICTED = "unrestricted"


def lacking(need: str, prefix: str = "no") -> str:
    """The name of the user who lacks that right."""
    return f"{prefix}-{need.replace(' ', '-')}"


def acl(principal: str, right: str, permission: int) -> tuple[Any, ...]:
    operation, resource = right.split()
    name = "kafka-cluster" if resource == "cluster" else "*"
    return i8(RESOURCES[resource][0]), name, i8(3), principal, "127.0.0.0/8", i8(OPERATIONS[operation]), i8(permission)


def denials(prefix: str) -> list[tuple[Any, ...]]:
    return [acl(f"User:{certificate}{lacking(need, prefix)}", right, DENY)
            for need in NEEDS for right in (need, *SUBSTITUTES.get(need, ())) for certificate in ("", "CN=")]


def create_acls(admin: Connection, acls: list[tuple[Any, ...]]) -> None:
    response = admin.call(encode(Body("CreateAcls", 1), (acls,)))
    response.i32()
    assert response.array(lambda a: (a.i16(), a.string())) == [(0, None)] * len(acls)


def create_users(admin: Connection, names: list[str]) -> None:
    salted = hashlib.pbkdf2_hmac("sha256", PASSWORD.encode(), b"salt", 4096)
    upsertions = [(name, i8(1), 4096, b"salt", salted) for name in names]
    response = admin.call(encode(Body("AlterUserScramCredentials", 0), ([], upsertions)))
    response.i32()
    assert {error for _, error, _, _ in response.array(lambda a: (a.string(), a.i16(), a.string(), a.tags()))} == {0}


def create_topic(admin: Connection, name: str, leader: int) -> Topic:
    calls.create_on(admin, name, [leader])
    response = admin.call(encode(Body("DescribeTopicPartitions", 0), ([(name,)], 1, i8(-1))))
    response.i32(), response.length()
    assert (response.i16(), response.string()) == (0, name)
    return Topic(name, response.take(16))


class Walk:
    """A secured cluster, and its users' Kafka, gRPC and console connections."""

    def __init__(self, cluster: Cluster, messages: Any) -> None:
        self.cluster, self.messages = cluster, messages
        self.connections: dict[tuple[str, int], Connection] = {}
        self.channels: dict[tuple[str, int], grpc.Channel] = {}

    def close(self) -> None:
        for connection in self.connections.values():
            connection.socket.close()
        for channel in self.channels.values():
            channel.close()

    def connect(self, user: str, broker: int) -> Connection:
        login = Login(self.cluster.folder / "client.properties")
        login.user, login.password, login.mechanism = user, PASSWORD, "SCRAM-SHA-256"
        connection = Connection(self.cluster.port + broker, login=login)
        connection.socket.settimeout(TIMEOUT_SECONDS)
        return connection

    def kafka(self, user: str, broker: int, body: Body) -> Answer:
        if (user, broker) not in self.connections:
            self.connections[user, broker] = self.connect(user, broker)
        return self.connections[user, broker].call(body)

    def channel(self, user: str, broker: int) -> grpc.Channel:
        folder = self.cluster.folder
        if not (folder / f"{user}.pem").exists():
            assert moldau("certificate", "make", user, "--dir", folder).code == 0
        if (user, broker) not in self.channels:
            keys = (folder / f"{user}.pem").read_bytes()
            self.channels[user, broker] = grpc.secure_channel(
                f"localhost:{controller_port(self.cluster.port + broker)}",
                grpc.ssl_channel_credentials((folder / "ca.pem").read_bytes(), keys, keys))
        return self.channels[user, broker]

    def grpc(self, user: str, broker: int, row: GrpcRow) -> int:
        """The first error code of the first reply, or 0."""
        name = row.method.removesuffix("Stream")
        message = getattr(self.messages, f"{'Produce' if name == 'Produce' else row.method}Request")(**row.fields)
        # On the wire, every kind of call is a stream of messages each way.
        replies = self.channel(user, broker).stream_stream(f"{test_grpc.SERVICE}/{row.method}")(
            iter([message.SerializeToString()]), timeout=TIMEOUT_SECONDS)
        reply = getattr(self.messages, f"{name}Reply").FromString(next(replies))
        replies.cancel()
        return int(next(iter(re.findall(r"error_code: (\d+)", str(reply))), 0))

    def console(self, user: str, broker: int, row: ConsoleRow) -> tuple[int, str]:
        basic = base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()
        connection = http.client.HTTPConnection("127.0.0.1", http_port(self.cluster.port + broker),
                                                timeout=TIMEOUT_SECONDS)
        try:
            connection.request("POST" if row.posted else "GET", f"/console/api/{row.path}", row.posted,
                               {"Authorization": f"Basic {basic}", "X-Requested-With": "moldau-console"})
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def topic(self, name: str) -> Topic:
        """Creates a topic with a record and a committed offset, and waits until every broker knows it."""
        with self.cluster.connect() as admin:
            topic = create_topic(admin, name, leader=0)
        self.cluster.produce(name, ["first"])
        self.cluster("group", "seek", GROUP, name, "--to", "beginning")
        for broker in BROKERS:
            with self.cluster.connect(broker) as admin:
                calls.wait_for_metadata(admin, name)
        return topic


def started(folder: pathlib.Path, messages: Any, single_endpoint: bool) -> Iterator[Walk]:
    cluster = Cluster(folder / "cluster", brokers=len(BROKERS), secure=True)
    walk = Walk(cluster, messages)
    options = ["console.write=true", "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1",
               "transaction.state.log.num.partitions=1", "balancer.enable=false"]
    if single_endpoint:
        options.append(f"single.endpoint={cluster.address()}")
    try:
        cluster.start(*(f"--set={option}" for option in options))
        with cluster.connect() as admin:
            create_users(admin, [UNRESTRICTED, *(lacking(need, p) for need in NEEDS for p in ("no", "revoked"))])
            create_acls(admin, [acl("User:*", right, ALLOW) for right in GRANTED_TO_ALL] + denials("no"))
        yield walk
    finally:
        walk.close()
        cluster.close()


@pytest.fixture(scope="module")
def direct(tmp_path_factory: pytest.TempPathFactory, moldau_pb: Any) -> Iterator[Walk]:
    yield from started(tmp_path_factory.mktemp("direct"), moldau_pb, single_endpoint=False)


@pytest.fixture
def relayed(tmp_path: pathlib.Path, moldau_pb: Any) -> Iterator[Walk]:
    yield from started(tmp_path, moldau_pb, single_endpoint=True)


def source(path: str) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


def test_every_right_of_every_api_has_a_row() -> None:
    # These rights affect only parts of a response: see test_lists_omit_what_is_denied, and broker/handlers/.
    declared = set(re.findall(r"\{ApiKey::(\w+), on_(?:any_)?(\w+)\((\w+)", source("common/kafka/rights.h")))
    declared -= {("create_topics", "topic", "describe_configs"), ("init_producer_id", "id", "two_phase_commit"),
                 ("streams_group_heartbeat", "topic", "create")}
    rows = [*kafka_rows(ANY_TOPIC), *coordinator_rows(ANY_TOPIC), session_row(ANY_TOPIC)]
    assert declared == {(re.sub(r"(?<!^)(?=[A-Z])", "_", row.api).lower(), *reversed(need.split()))
                        for row in rows for need, _ in row.refusals()}
    only_omit = {"ListGroups", "ListTransactions", "DescribeCluster", "DescribeDelegationToken"}
    assert {row.api for row in rows} == APIS.keys() - OPEN_APIS - only_omit


def test_every_call_and_route_has_a_row() -> None:
    methods = set(re.findall(r"^\s*rpc (\w+)", source("proto/broker.proto"), re.MULTILINE))
    assert methods == {row.method for row in grpc_rows(ANY_TOPIC)} | NODE_METHODS
    routes = set(re.findall(r'\{"([\w/-]+)",\s+Route::', source("broker/console/console.cc")))
    assert routes == {row.path.split("?")[0] for row in console_rows(ANY_TOPIC)} | OPEN_ROUTES | SUBJECT_ROUTES


@pytest.mark.parametrize("way", ["direct", "relayed"])
def test_kafka_apis(request: pytest.FixtureRequest, way: str) -> None:
    walk = request.getfixturevalue(way)
    rows = kafka_rows(walk.topic("by-kafka"))
    wrong = [(row.api, row.version, need, broker, error)
             for broker in BROKERS for row in rows for need, refusal in row.refusals()
             if (error := row.error_in(walk.kafka(lacking(need), broker, row.body()))) != refusal]
    assert wrong == []
    # The same requests are not refused for any other reason.
    assert [(row.api, row.version) for row in rows
            if row.error_in(walk.kafka(UNRESTRICTED, 0, row.body())) in dict(row.refusals()).values()] == []


def join_until_assigned(walk: Walk, broker: int, api: str, fields: Callable[[int], tuple[Any, ...]]) -> None:
    """`fields` makes a heartbeat of a member epoch."""
    epoch = 0

    def is_assigned() -> bool:
        nonlocal epoch
        response = walk.kafka(UNRESTRICTED, broker, encode(Body(api, 1), fields(epoch)))
        _, error, _, _, epoch, _ = (response.i32(), response.i16(), response.string(), response.string(),
                                    response.i32(), response.i32())
        return error == 0 and response.take(1) == b"\1" and bool(response.length())

    wait_until(is_assigned, f"{api} brings an assignment")


def test_groups_hide_their_topics(direct: Walk) -> None:
    topic = direct.topic("of-groups")
    response = direct.kafka(UNRESTRICTED, 0, encode(Body("FindCoordinator", 0), (GROUP,)))
    _, coordinator = response.i16(), response.i32()  # of every group
    join_until_assigned(direct, coordinator, "ConsumerGroupHeartbeat",
                        lambda epoch: (BUSY_GROUP, "member", epoch, None, None, 60_000, [topic.name], None, None, []))
    join_until_assigned(direct, coordinator, "ShareGroupHeartbeat",
                        lambda epoch: (BUSY_QUEUE, "member", epoch, None, [topic.name]))
    join = encode(Body("StreamsGroupHeartbeat", 1), streams_join(BUSY_APPLICATION, topic.name, ["walking-changelog"]))
    response = direct.kafka(lacking("create topic"), coordinator, join)
    assert b"Unauthorized to CREATE on topics walking-changelog" in response.data
    reset = KafkaRow("AlterShareGroupOffsets", 0, "", (IDLE_QUEUE, [(topic.name, [(0, i64(0))])]), "i")
    assert reset.error_in(direct.kafka(UNRESTRICTED, coordinator, reset.body())) == 0

    for row in coordinator_rows(topic):
        ((need, refusal),) = row.refusals()
        assert row.error_in(direct.kafka(lacking(need), coordinator, row.body())) == refusal, row.api
        assert row.error_in(direct.kafka(UNRESTRICTED, coordinator, row.body())) == 0, row.api


def test_acknowledging_needs_the_right_to_read(direct: Walk) -> None:
    topic = direct.topic("acknowledged")
    row = session_row(topic)
    ((need, refusal),) = row.refusals()
    opening = (QUEUE, "acknowledger", 0, 0, 0, 0, 0, 0, [(Raw(topic.id), [(0, [])])], [])
    for user, expected in ((lacking(need), refusal), (UNRESTRICTED, 0)):
        direct.kafka(user, 0, encode(Body("ShareFetch", 1), opening))
        assert row.error_in(direct.kafka(user, 0, row.body())) == expected, user


def test_lists_omit_what_is_denied(direct: Walk) -> None:
    name = direct.topic("listed").name

    def shown(user: str, body: Body, text: str) -> bool:
        return any(text.encode() in direct.kafka(user, broker, body).data for broker in BROKERS)

    def has_transactional_id() -> bool:
        direct.kafka(UNRESTRICTED, 0, encode(Body("FindCoordinator", 1), (TRANSACTIONAL_ID, i8(1))))
        init = encode(Body("InitProducerId", 1), (TRANSACTIONAL_ID, 60_000))
        return any(direct.kafka(UNRESTRICTED, broker, init).data[4:6] == b"\0\0" for broker in BROKERS)

    wait_until(has_transactional_id, "the coordinator knows the id")
    for need, body, text in (("describe topic", Body("Metadata", 1).array(None), name),
                             ("describe topic", encode(Body("DescribeTopicPartitions", 0), ([], 100, i8(-1))), name),
                             ("describe group", Body("ListGroups", 0), GROUP),
                             ("describe id", encode(Body("ListTransactions", 1), ([], [], i64(-1))), TRANSACTIONAL_ID)):
        wait_until(lambda: shown(UNRESTRICTED, body, text), f"{body.api} shows {text}")  # noqa: B023
        assert not shown(lacking(need), body, text), body.api


def wrong_grpc_replies(walk: Walk, broker: int, rows: list[GrpcRow]) -> list[tuple[GrpcRow, str, int]]:
    return [(row, need, error) for row in rows for need in row.needs.split(", ")
            if (error := walk.grpc(lacking(need), broker, row)) != (row.error or refusal_for(need))]


def test_grpc_calls(direct: Walk) -> None:
    rows = grpc_rows(direct.topic("by-grpc"))
    for broker in BROKERS:
        assert wrong_grpc_replies(direct, broker, rows) == [], broker
    refusals = {refusal for _, refusal in RESOURCES.values()}
    assert [row for row in rows if direct.grpc(UNRESTRICTED, 1, row) in refusals] == []
    for method in NODE_METHODS:
        call = direct.channel(UNRESTRICTED, 0).stream_stream(f"{test_grpc.SERVICE}/{method}")
        assert call(iter([b""]), timeout=TIMEOUT_SECONDS).code() == grpc.StatusCode.PERMISSION_DENIED, method


def wrong_console_responses(walk: Walk, broker: int, rows: list[ConsoleRow]) -> list[tuple[str, str, int, str]]:
    wrong = []
    for row in rows:
        for need in row.needs.split(", "):
            status, text = walk.console(lacking(need), broker, row)
            refused = status in (403, 409) and re.search("authorization|may not", text, re.IGNORECASE)
            if not (status == 200 and row.omits not in text if row.omits else refused):
                wrong.append((row.path, need, status, text))
    return wrong


def test_console_routes(direct: Walk) -> None:
    rows = console_rows(direct.topic("by-console"))

    def is_served(row: ConsoleRow) -> bool:
        status, text = direct.console(UNRESTRICTED, 1, row)
        return status == 200 and (row.omits or "") in text

    for row in rows:
        wait_until(lambda: is_served(row), f"{row.path} is served")  # noqa: B023
    for broker in BROKERS:
        assert wrong_console_responses(direct, broker, rows) == [], broker


def received_error(connection: Connection, row: Any) -> int:
    with connection:
        response = Answer(connection.receive(), row.body().flexible)
    response.i32(), response.tags()
    return int(row.error_in(response))


def test_a_broker_with_stale_metadata(direct: Walk) -> None:
    """While the broker is cut off, a topic is created and rights are revoked. It forwards its requests afterwards."""
    cluster = direct.cluster
    members = cluster("controller", "status", "-o", "json").json["members"]
    (active,) = (member["node"] for member in members if member["role"] == "leader")
    stale, other = (active + 1) % 3, (active + 2) % 3
    cluster.local("cut", stale, active)
    cluster.local("cut", stale, other)
    with cluster.connect(active) as admin:
        topic = create_topic(admin, "unheard-of", leader=active)
        create_acls(admin, denials("revoked"))

    # The other calls wait for a coordinator or the controller, which this broker can't reach.
    local = [row for row in grpc_rows(topic)
             if row.method != "DeleteTopic" and not {"group_id", "transactional_id"} & row.fields.keys()]
    assert [(row, need, error) for row, need, error in wrong_grpc_replies(direct, stale, local)
            if "topic_id" not in row.fields or error != UNKNOWN_TOPIC_ID] == []
    # Reading messages begins by describing their topic.
    routes = [row._replace(needs=row.needs.split(", ")[0]) for row in console_rows(topic) if "topic" in row.needs]
    assert wrong_console_responses(direct, stale, routes) == []

    forwarded = set(re.findall(r"X\((\w+)\)", source("controller/service/requests.h")))
    waiting = []
    for row in kafka_rows(topic):
        for need, refusal in row.refusals():
            acceptable = {refusal, UNKNOWN_TOPIC_ID} if row.by_id and "topic" in need else {refusal}
            users = [lacking(need)]
            if row.api in forwarded:
                users.append(lacking(need, "revoked"))
                acceptable = {refusal, TIMED_OUT}  # if the broker is slow to rejoin
            waiting += [(direct.connect(user, stale), row, user, acceptable) for user in users]
    for connection, row, _, _ in waiting:
        connection.send(request(row.body()))
    cluster.local("heal")
    assert [(row.api, row.version, user, error) for connection, row, user, acceptable in waiting
            if (error := received_error(connection, row)) not in acceptable] == []

    with cluster.connect(active) as admin:
        assert calls.metadata(admin, topic.name, f"{topic.name}-new", create=False) == [0, UNKNOWN_TOPIC]
        assert len(calls.leaders(admin, topic.name)) == 1
        assert calls.end_offset(admin, topic.name) == (0, 0)
