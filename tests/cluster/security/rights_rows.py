"""The rights that each Kafka API, gRPC call and console route requires. test_rights.py checks every row."""

import dataclasses
import json
import struct
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from tests.support.batches import batch
from tests.support.wire import Answer, Body

OPERATIONS = {"all": 2, "read": 3, "write": 4, "create": 5, "remove": 6, "alter": 7, "describe": 8,
              "cluster_action": 9, "describe_configs": 10, "alter_configs": 11, "create_tokens": 13}
# For each resource type, its code and the error for a client that lacks a right to it.
RESOURCES = {"topic": (2, 29), "group": (3, 30), "cluster": (4, 31), "id": (5, 53), "user": (7, 65)}
GROUP, QUEUE, TRANSACTIONAL_ID = "walking-group", "walking-queue", "walking-id"
BUSY_GROUP, BUSY_QUEUE, IDLE_QUEUE = "busy-group", "busy-queue", "idle-queue"
BUSY_APPLICATION = "busy-application"
TIMEOUT_MS = 60_000
TRANSACTIONAL_BATCH = batch(b"walked", attributes=0x10, producer=(1, 0, 0))


class Topic(NamedTuple):
    name: str
    id: bytes


class Raw(NamedTuple):
    """A field that is already encoded."""
    data: bytes


def i8(value: int) -> Raw:
    return Raw(struct.pack(">b", value))


def i16(value: int) -> Raw:
    return Raw(struct.pack(">h", value))


def i64(value: int) -> Raw:
    return Raw(struct.pack(">q", value))


def encode(body: Body, value: Any) -> Body:
    """A tuple is a struct, a list an array, an int has 32 bits, and None is a null string."""
    if isinstance(value, Raw):
        return body.raw(value.data)
    if isinstance(value, tuple):
        for field in value:
            encode(body, field)
        return body.tags()
    if isinstance(value, list):
        return body.array(value, encode)
    if isinstance(value, bytes):
        return body.blob(value)
    return body.i32(value) if isinstance(value, int) else body.string(value)


SKIP: dict[str, Callable[[Answer], object]] = {
    "h": Answer.i16, "i": Answer.i32, "q": Answer.i64, "s": Answer.string, "u": lambda a: a.take(16),
    "[": Answer.length,  # the following fields are those of the array's first element
    "0": Answer.length,  # an empty array
    "B": lambda a: a.array(lambda b: (b.i32(), b.string(), b.i32(), b.string(), b.tags())),  # brokers
}


@dataclasses.dataclass
class KafkaRow:
    api: str
    version: int
    needs: str  # "read group, read topic"
    fields: tuple[Any, ...]
    before_error: str  # the response's fields up to the error code, as keys of SKIP
    by_id: bool = False
    error: int | None = None  # overrides the resource's error

    def body(self) -> Body:
        return encode(Body(self.api, self.version), self.fields)

    def error_in(self, response: Answer) -> int:
        """The error code, or 0 if the response has no row that would contain it."""
        for field in self.before_error:
            if SKIP[field](response) == 0 and field == "[":
                return 0
        return int(response.i16())

    def refusals(self) -> list[tuple[str, int]]:
        """Each required right, with the error for lacking it."""
        return [(need, self.error or refusal_for(need)) for need in self.needs.split(", ")]


def refusal_for(need: str) -> int:
    return RESOURCES[need.split()[1]][1]


def data_rows(topic: Topic) -> list[KafkaRow]:
    name, uuid, row = topic.name, Raw(topic.id), KafkaRow
    records = [(0, batch(b"walked"))]
    in_transaction = [(0, TRANSACTIONAL_BATCH)]
    fetch_topics = [(name, [(0, i64(0), 1000)])]
    return [
        row("Produce", 7, "write topic", (None, i16(1), TIMEOUT_MS, [(name, records)]), "[s[i"),
        row("Produce", 13, "write topic", (None, i16(1), TIMEOUT_MS, [(uuid, records)]), "[u[i", by_id=True),
        row("Produce", 7, "write id", (TRANSACTIONAL_ID, i16(-1), 100, [(name, in_transaction)]), "[s[i"),
        row("Fetch", 4, "read topic", (-1, 0, 0, 1000, i8(0), fetch_topics), "i[s[i"),
        row("Fetch", 13, "read topic", (-1, 0, 0, 1000, i8(0), 0, -1, [(uuid, [(0, -1, i64(0), -1, i64(-1), 1000)])],
                                        [], ""), "ihi[u[i", by_id=True),
        row("Fetch", 4, "cluster_action cluster", (7, 0, 0, 1000, i8(0), fetch_topics), "i[s[i", error=29),
        row("ListOffsets", 1, "describe topic", (-1, [(name, [(0, i64(-1))])]), "[s[i"),
        row("OffsetForLeaderEpoch", 2, "describe topic", ([(name, [(0, -1, 0)])],), "i[s["),
        row("DescribeProducers", 0, "read topic", ([(name, [0])],), "i[s[i"),
        row("Metadata", 4, "describe topic", ([(name,)], i8(0)), "iBsi["),
        row("Metadata", 12, "describe topic", ([(uuid, None)], i8(0), i8(0)), "iBsi[", by_id=True),
        row("Metadata", 4, "create topic", ([(f"{name}-missing",)], i8(1)), "iBsi["),
        row("DescribeTopicPartitions", 0, "describe topic", ([(name,)], 10, i8(-1)), "i["),
        row("DeleteRecords", 0, "remove topic", ([(name, [(0, i64(0))])], TIMEOUT_MS), "i[s[iq"),
    ]


def group_rows(topic: Topic) -> list[KafkaRow]:
    name, uuid, row = topic.name, Raw(topic.id), KafkaRow
    return [
        row("FindCoordinator", 1, "describe group", (GROUP, i8(0)), "i"),
        row("FindCoordinator", 1, "describe id", (TRANSACTIONAL_ID, i8(1)), "i"),
        row("FindCoordinator", 6, "cluster_action cluster", (i8(2), ["g:x:0"]), "i[sisi"),
        row("JoinGroup", 0, "read group", (GROUP, 1, "", "consumer", [("range", b"")]), ""),
        row("SyncGroup", 0, "read group", (GROUP, 1, "member", []), ""),
        row("Heartbeat", 0, "read group", (GROUP, 1, "member"), ""),
        row("LeaveGroup", 0, "read group", (GROUP, "member"), ""),
        row("ConsumerGroupHeartbeat", 0, "read group, describe topic",
            (GROUP, "member", 0, None, None, 1000, [name], None, []), "i"),
        row("ConsumerGroupDescribe", 0, "describe group", (["no-such-group"], i8(0)), "i["),
        row("DescribeGroups", 0, "describe group", ([GROUP],), "["),
        row("OffsetCommit", 5, "read group, read topic", (GROUP, -1, "", [(name, [(0, i64(0), "")])]), "i[s[i"),
        row("OffsetCommit", 10, "read group, read topic", (GROUP, -1, "", None, [(uuid, [(0, i64(0), -1, "")])]),
            "i[u[i", by_id=True),
        row("OffsetFetch", 8, "describe group", ([(GROUP, [])], i8(0)), "i[s0"),
        row("OffsetFetch", 8, "describe topic", ([(GROUP, [(name, [0])])], i8(0)), "i[s[s[iqis"),
        row("OffsetFetch", 10, "describe topic", ([(GROUP, None, -1, [(uuid, [0])])], i8(0)), "i[s[u[iqis", by_id=True),
        row("OffsetDelete", 0, "remove group", (GROUP, []), ""),
        row("DeleteGroups", 0, "remove group", (["no-such-group"],), "i[s"),
    ]


def streams_join(group: str, source: str, changelogs: Sequence[str] = ()) -> tuple[Any, ...]:
    """The fields of a StreamsGroupHeartbeat that joins with one subtopology."""
    present, absent = i8(1), i8(-1)
    subtopology = ("0", [source], [], [(name, 0, i16(0), []) for name in changelogs], [], [], [])
    return (group, "member", 0, 0, None, None, TIMEOUT_MS, present, (0, [subtopology]), [], [], [], "process", absent,
            [], [], [], i8(0))


def share_rows(topic: Topic) -> list[KafkaRow]:
    name, uuid, row = topic.name, Raw(topic.id), KafkaRow
    fetch = (QUEUE, "member", 0, 0, 0, 1000, 1, 1, [(uuid, [(0, [])])], [])
    state = "cluster_action cluster"
    return [
        row("ShareGroupHeartbeat", 1, "read group, describe topic", (QUEUE, "member", 0, None, [name]), "i"),
        row("ShareGroupDescribe", 1, "describe group", (["no-such-group"], i8(0)), "i["),
        row("StreamsGroupHeartbeat", 1, "read group, describe topic", streams_join("walking-application", name), "i"),
        row("StreamsGroupDescribe", 0, "describe group", (["no-such-group"], i8(0)), "i["),
        row("ShareFetch", 1, "read group", fetch, "i"),
        row("ShareFetch", 1, "read topic", fetch, "ihsi[u[i", by_id=True),
        row("ShareAcknowledge", 1, "read group", (QUEUE, "member", 1, []), "i"),
        row("DescribeShareGroupOffsets", 0, "describe group", ([(QUEUE, [])],), "i[s0"),
        row("AlterShareGroupOffsets", 0, "read group", (IDLE_QUEUE, []), "i"),
        row("DeleteShareGroupOffsets", 0, "remove group", (IDLE_QUEUE, []), "i"),
        row("InitializeShareGroupState", 0, state, ("other", [(uuid, [(0, 0, i64(0))])]), "[u[i"),
        row("ReadShareGroupState", 0, state, ("other", [(uuid, [(0, 0)])]), "[u[i"),
        row("WriteShareGroupState", 0, state, ("other", [(uuid, [(0, 0, 0, i64(0), [])])]), "[u[i"),
        row("ReadShareGroupStateSummary", 0, state, ("other", [(uuid, [(0, 0)])]), "[u[i"),
        row("DeleteShareGroupState", 0, state, ("other", [(uuid, [(0,)])]), "[u[i"),
    ]


def coordinator_rows(topic: Topic) -> list[KafkaRow]:
    """These refusals come only from the coordinator of a group that uses the topic."""
    name, row = topic.name, KafkaRow
    return [
        row("ConsumerGroupDescribe", 0, "describe topic", ([BUSY_GROUP], i8(0)), "i["),
        row("OffsetDelete", 0, "read topic", (GROUP, [(name, [(0,)])]), "hi[s[i"),
        row("ShareGroupDescribe", 1, "describe topic", ([BUSY_QUEUE], i8(0)), "i["),
        row("StreamsGroupDescribe", 0, "describe topic", ([BUSY_APPLICATION], i8(0)), "i["),
        row("DescribeShareGroupOffsets", 0, "describe topic", ([(BUSY_QUEUE, [(name, [0])])],), "i[s[su[iqi"),
        row("AlterShareGroupOffsets", 0, "read topic", (IDLE_QUEUE, [(name, [(0, i64(0))])]), "ihs[su[i"),
        row("DeleteShareGroupOffsets", 0, "read topic", (IDLE_QUEUE, [(name,)]), "ihs[su"),
    ]


def session_row(topic: Topic) -> KafkaRow:
    """Closes a share session, which must be open."""
    return KafkaRow("ShareAcknowledge", 1, "read topic", (QUEUE, "acknowledger", -1, [(Raw(topic.id), [(0, [])])]),
                    "ihs[u[i", by_id=True)


def transaction_rows(topic: Topic) -> list[KafkaRow]:
    name, uuid, row = topic.name, Raw(topic.id), KafkaRow
    producer = (i64(1), i16(0))
    offsets = [(0, i64(0), -1, "")]
    return [
        row("InitProducerId", 1, "write id", (TRANSACTIONAL_ID, 60_000), "i"),
        row("InitProducerId", 1, "write topic", (None, 60_000), "i", error=31),
        row("AddPartitionsToTxn", 1, "write id, write topic", (TRANSACTIONAL_ID, *producer, [(name, [0])]), "i[s[i"),
        row("AddPartitionsToTxn", 4, "cluster_action cluster", ([],), "i"),
        row("AddOffsetsToTxn", 1, "write id, read group", (TRANSACTIONAL_ID, *producer, GROUP), "i"),
        row("TxnOffsetCommit", 2, "write id, read group, read topic",
            (TRANSACTIONAL_ID, GROUP, *producer, [(name, offsets)]), "i[s[i"),
        row("TxnOffsetCommit", 6, "write id, read group, read topic",
            (TRANSACTIONAL_ID, GROUP, *producer, -1, "", None, [(uuid, offsets)]), "i[u[i", by_id=True),
        row("EndTxn", 1, "write id", (TRANSACTIONAL_ID, *producer, i8(0)), "i"),
        row("DescribeTransactions", 0, "describe id", ([TRANSACTIONAL_ID],), "i["),
        row("WriteTxnMarkers", 1, "alter cluster", ([(*producer, i8(0), [(name, [9])], 0)],), "[q[s[i"),
    ]


def config_rows(topic: Topic) -> list[KafkaRow]:
    rows = []
    for resource, code, name in (("topic", 2, topic.name), ("group", 32, GROUP), ("cluster", 4, "")):
        resources = [(i8(code), name, [])]
        rows += [KafkaRow("DescribeConfigs", 1, f"describe_configs {resource}", (resources, i8(0)), "i["),
                 KafkaRow("AlterConfigs", 0, f"alter_configs {resource}", (resources, i8(1)), "i["),
                 KafkaRow("IncrementalAlterConfigs", 0, f"alter_configs {resource}", (resources, i8(1)), "i[")]
    route = {"errors.deadletterqueue.topic.name": topic.name, "errors.deadletterqueue.copy.record.enable": "true"}
    for api, operation in (("AlterConfigs", ()), ("IncrementalAlterConfigs", (i8(0),))):
        resources = [(i8(32), GROUP, [(name, *operation, value) for name, value in route.items()])]
        rows.append(KafkaRow(api, 0, "write topic, read group", (resources, i8(1)), "i["))
    return [*rows, KafkaRow("ListConfigResources", 1, "describe_configs cluster", ([],), "i")]


def cluster_rows(topic: Topic) -> list[KafkaRow]:
    row, partitions, voter = KafkaRow, [(topic.name, [0])], (99, Raw(bytes([1] * 16)))
    acl = (i8(2), "elsewhere", i8(3), "User:nobody", "*", i8(3), i8(3))
    return [
        row("DescribeLogDirs", 3, "describe cluster", ([],), "i"),
        row("AlterReplicaLogDirs", 1, "alter cluster", ([("/nowhere", partitions)],), "i[s[i"),
        row("ElectLeaders", 1, "alter cluster", (i8(0), partitions, TIMEOUT_MS), "i"),
        row("AlterPartitionReassignments", 0, "alter cluster", (TIMEOUT_MS, []), "i"),
        row("ListPartitionReassignments", 0, "describe cluster", (TIMEOUT_MS, partitions), "i"),
        row("DescribeQuorum", 0, "describe cluster", ([("__cluster_metadata", [(0,)])],), ""),
        row("UpdateFeatures", 0, "alter cluster", (TIMEOUT_MS, [("no.such.feature", i16(1), i8(0))]), "i"),
        row("UnregisterBroker", 0, "alter cluster", (99,), "i"),
        row("UnregisterController", 0, "alter cluster", (99,), "i"),
        row("AlterLink", 0, "alter cluster", ("no-such-link", i8(3), "", [], [], 1, [], i8(0)), "i"),
        row("DescribeLinks", 0, "describe cluster", (None,), "i"),
        row("AlterDeletedTopic", 0, "alter cluster", (i8(1), voter[1], "", i8(0), 1000), ""),
        row("DescribeDeletedTopics", 0, "describe cluster", (None,), ""),
        row("CreateBackup", 0, "alter cluster", (i8(0),), ""),
        row("DescribeBackups", 0, "describe cluster", (i8(0),), ""),
        row("ClaimBucket", 0, "alter cluster", (-1,), ""),
        row("CutBackup", 0, "cluster_action cluster", (voter[1], i8(0), 0, []), ""),
        row("AddRaftVoter", 0, "alter cluster", (None, 1000, *voter, []), "i"),
        row("RemoveRaftVoter", 0, "alter cluster", (None, *voter), "i"),
        row("DescribeAcls", 1, "describe cluster", acl, "i"),
        row("CreateAcls", 1, "alter cluster", ([acl],), "i["),
        row("DeleteAcls", 1, "alter cluster", ([acl],), "i["),
        row("DescribeClientQuotas", 0, "describe_configs cluster", ([], i8(0)), "i"),
        row("AlterClientQuotas", 0, "alter_configs cluster", ([([("user", "nobody")], [])], i8(1)), "i["),
        row("DescribeUserScramCredentials", 0, "describe cluster", ([],), "i"),
        row("AlterUserScramCredentials", 0, "alter cluster", ([("nobody", i8(1))], []), "i[s"),
        row("CreateDelegationToken", 3, "create_tokens user", ("User", "nobody", [], i64(-1)), ""),
    ]


def topic_rows(topic: Topic) -> list[KafkaRow]:
    name, row = topic.name, KafkaRow
    return [
        row("CreateTopics", 2, "create topic", ([(f"{name}-new", 1, i16(1), [], [])], TIMEOUT_MS, i8(0)), "i[s"),
        row("CreatePartitions", 0, "alter topic", ([(name, 2, -1)], TIMEOUT_MS, i8(0)), "i[s"),
        row("DeleteTopics", 6, "remove topic", ([(None, Raw(topic.id))], TIMEOUT_MS), "i[su", by_id=True),
        row("DeleteTopics", 6, "remove topic, describe topic", ([(name, Raw(bytes(16)))], TIMEOUT_MS), "i[su"),
        row("DeleteTopics", 1, "remove topic, describe topic", ([name], TIMEOUT_MS), "i[s"),
    ]


def kafka_rows(topic: Topic) -> list[KafkaRow]:
    """The last rows delete the topic, if they are authorized."""
    families = (data_rows, group_rows, share_rows, transaction_rows, config_rows, cluster_rows, topic_rows)
    return [row for family in families for row in family(topic)]


# APIs that require no right. A delegation token itself determines which users may renew or expire it.
OPEN_APIS = {"ApiVersions", "SaslHandshake", "SaslAuthenticate", "RenewDelegationToken", "ExpireDelegationToken"}


class GrpcRow(NamedTuple):
    method: str
    needs: str
    fields: dict[str, Any]
    error: int | None = None  # overrides the resource's error


def grpc_rows(topic: Topic) -> list[GrpcRow]:
    """The last row deletes the topic, if it is authorized."""
    row, records = GrpcRow, {"partition": 0, "records": [{"value": b"walked"}]}
    offsets = [{"topic": topic.name}]
    transaction = {"transactional_id": TRANSACTIONAL_ID, "producer_id": 1}
    rows = []
    for topic_field in ({"topic": topic.name}, {"topic_id": topic.id}):
        rows += [row("Produce", "write topic", {**topic_field, **records}),
                 row("ProduceStream", "write topic", {**topic_field, **records}),
                 row("Fetch", "read topic", topic_field),
                 row("FetchStream", "read topic", topic_field),
                 row("Produce", "cluster_action cluster", {**topic_field, **records, "forwarded": True}),
                 row("Fetch", "cluster_action cluster", {**topic_field, "forwarded": True})]
    return [
        *rows,
        row("Produce", "write id", {"topic": topic.name, "partition": 0, "transactional_id": TRANSACTIONAL_ID,
                                    "batch": TRANSACTIONAL_BATCH}),
        row("Produce", "create topic", {"topic": f"{topic.name}-missing", **records}),
        row("Metadata", "describe topic", {"topics": [topic.name]}),
        row("ListOffsets", "describe topic", {"topic": topic.name, "timestamp_ms": -1}),
        row("InitProducerId", "write id", {"transactional_id": TRANSACTIONAL_ID}),
        row("InitProducerId", "write topic", {}, error=31),
        row("EndTransaction", "write id", transaction),
        row("JoinGroup", "read group, describe topic", {"group_id": "joined", "topics": [topic.name]}),
        row("ShareConsume", "read group, describe topic",
            {"group_id": "queued", "topics": [topic.name], "max_records": 1, "max_wait_ms": 2000}),
        row("LeaveGroup", "read group", {"group_id": GROUP, "member_id": "member"}),
        row("OffsetCommit", "read group, read topic", {"group_id": GROUP, "offsets": offsets}),
        row("OffsetCommit", "write id, read group, read topic", {"group_id": GROUP, "offsets": offsets, **transaction}),
        row("OffsetFetch", "describe group, describe topic", {"group_id": GROUP, "partitions": offsets}),
        row("CreateTopic", "create topic", {"name": f"{topic.name}-new"}),
        row("DeleteTopic", "remove topic, describe topic", {"name": topic.name}),
    ]


NODE_METHODS = {"Relay", "AddToTransaction", "WriteMarkers", "ShareState", "DrainSharePartitions"}


class ConsoleRow(NamedTuple):
    path: str
    needs: str
    posted: str | None = None
    omits: str | None = None  # the route is not refused, but omits this name from its list


def console_rows(topic: Topic) -> list[ConsoleRow]:
    row, name = ConsoleRow, topic.name
    user = json.dumps({"user": "by-console", "mechanism": "SCRAM-SHA-256", "password": "a secret"})
    rule = json.dumps({"principal": "User:by-console", "host": "*", "permission": "ALLOW", "operation": "READ",
                       "resource_type": "TOPIC", "resource": name, "pattern_type": "LITERAL"})
    return [
        row("overview", "describe cluster"),
        row("timeline", "describe cluster"),
        row("controllers", "describe cluster"),
        row("balance", "describe cluster"),
        row("links", "describe cluster"),
        row("backups", "describe cluster"),
        row("deleted-topics", "describe cluster"),
        row("topics", "describe topic", omits=name),
        row("partitions", "describe topic", omits=name),
        row(f"partitions?topic={name}", "describe topic"),
        row(f"offsets?topic={name}", "describe topic"),
        row(f"messages?topic={name}&partition=0", "describe topic, read topic"),
        row(f"scan?topic={name}&ranges=0:0:1", "describe topic, read topic"),
        row("copy", "read topic, write topic",
            posted=json.dumps({"topic": name, "partition": 0, "offset": 0, "to_topic": name})),
        row(f"reset-preview?group={GROUP}&topic={name}&to=earliest", "describe topic, describe group"),
        row("reset", "describe group, read group",
            posted=json.dumps({"group": GROUP, "topics": {name: [{"partition": 0, "committed": 0, "offset": 0}]}})),
        row("groups", "describe group", omits=GROUP),
        row(f"group?group={GROUP}", "describe group"),
        row(f"configs?topic={name}", "describe_configs topic"),
        row("configs?broker=0", "describe_configs cluster"),
        row("produce", "write topic", posted=json.dumps({"topic": name, "value": ""})),
        row("charts", "describe cluster"),
        row(f"group-chart?group={GROUP}", "describe group"),
        row("topic-sizes", "describe cluster"),
        row("topic-ends", "describe topic", omits=name),
        row("topic-readers", "describe group", omits=GROUP),
        row("create-topic", "create topic", posted=json.dumps({"topic": f"{name}-created"})),
        row("configure-topic", "alter_configs topic",
            posted=json.dumps({"topic": name, "configs": {"retention.ms": None}})),
        row("add-partitions", "alter topic", posted=json.dumps({"topic": name, "partitions": 2})),
        row("users", "describe cluster"),
        row("set-password", "alter cluster", posted=user),
        row("delete-password", "alter cluster", posted=user),
        row("acls", "describe cluster"),
        row("create-acl", "alter cluster", posted=rule),
        row("delete-acl", "alter cluster", posted=rule),
    ]


OPEN_ROUTES = {"visitor"}
# These need rights on subjects, which monitoring/test_console_schemas.py checks.
SUBJECT_ROUTES = {"subjects", "subject"}
