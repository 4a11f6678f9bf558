"""Connections, groups and topics that come and go. No name is used twice, so that leftovers add up."""

import socket
import struct

from tests.harness.local import Cluster
from tests.soak.client import Client, Violation
from tests.soak.scenario import VOTERS
from tests.support import calls, streams_group, wire
from tests.support.login import Login
from tests.support.wire import Body

TOPIC_AUTHORIZATION_FAILED, GROUP_ID_NOT_FOUND = 29, 69
SESSION_MS = 6000


class Connections(Client):
    """A user who may read one topic logs in, and disconnects cleanly, in mid-request or with a reset."""

    counters = ("connections with TLS, SCRAM and ACLs",)
    pause_seconds = 0.4

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.login = Login(cluster.folder / "client.properties")
        self.login.user = "visitor"
        cluster("user", "create", self.login.user, stdin=f"{self.login.password}\n")
        cluster("acl", "allow", self.login.user, "--operation", "read", "--topic", "lab")

    def step(self, turn: int) -> None:
        broker = VOTERS[turn % len(VOTERS)]
        with wire.Connection(self.cluster.port + broker, login=self.login) as connection:
            allowed, denied = calls.metadata(connection, "lab", "lab-keys", create=False)
            if denied != TOPIC_AUTHORIZATION_FAILED:
                raise Violation(f"broker {broker} described a topic to a user without an ACL for it")
            assert allowed == 0, allowed
            # Offset 0 is in the bucket.
            request = wire.request(calls.fetch_body("lab", 0, wait_ms=5000), client_id=f"visitor-{turn}")
            connection.send((b"", request[:20], request, request)[turn % 4])
            if turn % 4 == 3:
                connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.work[self.counters[0]] += 1


def join_request(kind: str, group: str) -> Body:
    body: Body
    if kind == "classic":
        body = Body("JoinGroup", 2).string(group).i32(SESSION_MS, SESSION_MS).string("", "soak")
        body.length(1).string("range").blob(b"")
    elif kind == "consumer":
        body = Body("ConsumerGroupHeartbeat", 1).string(group, "member").i32(0).string(None, None).i32(SESSION_MS)
        body.array(["lab"], Body.string).string(None, None).length(0).tags()
    elif kind == "streams":
        body = streams_group.Thread(0, group, "member", "lab", has_store=False).request(streams_group.JOIN)
    else:
        body = Body("ShareGroupHeartbeat", 1).string(group, "member").i32(0).string(None)
        body.array(["lab"], Body.string).tags()
    return body


class Groups(Client):
    """A member joins a new group and vanishes. The group is deleted once its session has expired."""

    kinds = ("classic", "consumer", "share", "streams")
    counters = tuple(f"{kind} groups created and removed" for kind in kinds)
    pause_seconds = 1
    max_groups = 10

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.groups: dict[str, str | None] = {}  # the counter of each; None if its join has failed

    def step(self, turn: int) -> None:
        if len(self.groups) >= self.max_groups:
            self._delete(next(iter(self.groups)))
        index = turn % len(self.kinds)
        group = f"{self.kinds[index]}-{turn}"
        self.groups[group] = None
        error = self._call(group, join_request(self.kinds[index], group)).i16()
        assert error == 0, f"join of {group}: error {error}"
        self.groups[group] = self.counters[index]

    def _delete(self, group: str) -> None:
        response = self._call(group, Body("DeleteGroups", 0).array([group], Body.string))
        _, _, error = response.length(), response.string(), response.i16()
        assert error in (0, GROUP_ID_NOT_FOUND), f"deletion of {group}: error {error}"
        if counter := self.groups.pop(group):
            self.work[counter] += 1

    def _call(self, group: str, body: Body) -> wire.Answer:
        """The coordinator's response, after its throttle time."""
        with self.cluster.connect() as connection:
            found = connection.call(Body("FindCoordinator", 0).string(group))
        assert found.i16() == 0, f"{group} has no coordinator"
        with self.cluster.connect(found.i32()) as connection:
            response: wire.Answer = connection.call(body)
        response.i32()
        return response


class DeletedTopics(Client):
    """An operator deletes a topic by mistake, and brings it back with its records."""

    counters = ("topics deleted and undeleted",)
    pause_seconds = 10
    prefix = "mistake-"

    def step(self, turn: int) -> None:
        for row in self.cluster("topic", "list", "-o", "json").json:
            if row["topic"].startswith(self.prefix):
                self.cluster("topic", "delete", row["topic"])
        topic, values = f"{self.prefix}{turn}", [f"{turn}-{number}" for number in range(20)]
        self.cluster("topic", "create", topic, "--partitions", 1)
        self.cluster.produce(topic, values)
        self.cluster("topic", "delete", topic)
        self.cluster("topic", "undelete", topic)
        if (found := self.cluster.consume(topic)) != values:
            raise Violation(f"the undeleted topic {topic} has {found} instead of its {len(values)} records")
        self.work[self.counters[0]] += 1
