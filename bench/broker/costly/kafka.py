"""The costliest requests of each Kafka API."""

import functools
import pathlib
import struct
from collections.abc import Iterator, Mapping
from typing import Any

from bench.broker.costly import kafka_schema, tenant
from bench.broker.costly.kafka_schema import Shape
from bench.broker.costly.tenant import Case
from tests.harness.local import Cluster
from tests.support.batches import batch
from tests.support.schema_registry import framed
from tests.support.wire import APIS, Body, request

# The limits of docs/security.md, "Costly requests", for a cluster without partitions.
# Entries of the outer arrays, entries in all, and MiB.
DEFAULT_LIMITS = (5000, 5000, 2)
LIMITS = {api: limits for apis, limits in {
    "FindCoordinator DescribeGroups ConsumerGroupDescribe ShareGroupDescribe DescribeTransactions DeleteGroups":
        (100_000, 100_000, 16),
    "OffsetFetch DescribeShareGroupOffsets": (20_000, 20_000, 8),
    "Metadata SyncGroup": (40_000, 40_000, 8),
    "ShareFetch ShareAcknowledge": (5000, 120_000, 8),
    "CreateTopics DeleteTopics CreateAcls DeleteAcls": (10_100, 40_000, 4),
    "CreatePartitions AlterPartitionReassignments DescribeConfigs AlterConfigs IncrementalAlterConfigs AlterLink "
    "AlterClientQuotas AlterUserScramCredentials": (5000, 40_000, 3),
    "OffsetCommit TxnOffsetCommit": (5000, 5000, 4),
    "JoinGroup": (100, 5000, 4)}.items() for api in apis.split()}
MAX_REQUEST_BYTES = 100 << 20
LARGEST = 2**31 - 1
COSTLY_PATTERN = "(a|b)*a(a|b){900}"


def values(topic_id: bytes) -> dict[str, Any]:
    """The values that make a request valid, so that it reaches the code that does its work."""
    consumers = {f"ConsumerGroup{api}": "noisy-consumers" for api in ("Heartbeat.GroupId", "Describe.GroupIds")}
    workers = {f"Share{api}": "noisy-workers" for api in (
        "GroupHeartbeat.GroupId", "GroupDescribe.GroupIds", "Fetch.GroupId", "Acknowledge.GroupId")}
    return {"string": tenant.USER, "uuid": topic_id, "topicName": tenant.TOPIC, "groupId": tenant.USER,
            "transactionalId": tenant.USER, **consumers, **workers,
            "Produce.TransactionalId": None, "Acks": -1, "Records": batch(b"v"),
            "TimeoutMs": 5000, "SessionTimeoutMs": 6000, "RebalanceTimeoutMs": 100, "TransactionTimeoutMs": 5000,
            "ReplicaId": -1, "CurrentLeaderEpoch": -1, "MaxBytes": LARGEST, "PartitionMaxBytes": LARGEST,
            "MaxRecords": LARGEST, "BatchSize": LARGEST, "ResponsePartitionLimit": LARGEST, "Timestamp": 1,
            "MemberId": "", "GroupInstanceId": None, "JoinGroup.GroupInstanceId": "instance",
            "JoinGroup.GroupId": "noisy-classic", "DescribeGroups.Groups": "noisy-classic",
            **{f"{api}.MemberId": "bm9pc3ktbWVtYmVyLWlkMQ" for api in (
                "ConsumerGroupHeartbeat", "ShareGroupHeartbeat", "ShareFetch", "ShareAcknowledge")},
            "SubscribedTopicRegex": COSTLY_PATTERN, "TransactionalIdPattern": COSTLY_PATTERN,
            "CommittedMetadata": "m" * 4096, "AcknowledgeTypes": 1, "ResourceType": 2, "NumPartitions": -1,
            "ReplicationFactor": -1, "IncludeSynonyms": True, "IncludeDocumentation": True,
            "IncludeAuthorizedOperations": True, "IncludeTopicAuthorizedOperations": True,
            "AlterLink.Options": 1, "AlterLink.Reversals": 1}


def shapes(api: str, fields: list[kafka_schema.Field]) -> Iterator[tuple[str, Shape]]:
    outer, entries, mebibytes = LIMITS.get(api, DEFAULT_LIMITS)
    yield "everything", Shape()
    for path in kafka_schema.arrays(fields):
        name = ".".join(path)
        # The rest of the bytes is for the memory of the entries themselves.
        allowed = functools.partial(Shape, path, outer if len(path) == 1 else entries, entries, mebibytes * 750_000)
        yield f"{name}, different", allowed(is_distinct=True)
        yield f"{name}, long", allowed(is_distinct=True, has_long_strings=True)
        yield f"{name}, repeated", allowed()
        if len(path) == 1:
            yield f"{name}, beyond the limits", Shape(path, 1 << 20, 1 << 20, 8 << 20)


def send(cluster: Cluster, frame: bytes) -> str:
    with tenant.connect(cluster) as connection, connection.socket.makefile("rb") as reader:
        try:
            connection.send(frame)
            if not (length := reader.read(4)):
                return "closed"
            return f"{len(reader.read(struct.unpack('>i', length)[0])):,} bytes"
        except TimeoutError:
            raise
        except OSError:
            return "closed"


def case(cluster: Cluster, body: Body, shape: str) -> Case:
    return Case(body.api, shape, functools.partial(send, cluster, request(body)))


def produce(topic: str, records: bytes, partitions: range) -> Body:
    head = Body("Produce", 7).string(None).i16(-1).i32(60_000).length(1).string(topic).length(len(partitions))
    body: Body = head.raw(b"".join(Body("Produce", 7).i32(index).blob(records).bytes for index in partitions))
    return body


def produce_cases(cluster: Cluster) -> Iterator[Case]:
    for name, records in tenant.batches().items():
        # More batches would only keep the worker busy for longer.
        count = 20 if "gzip" in name else min(tenant.PARTITIONS, MAX_REQUEST_BYTES // (len(records) + 100))
        yield case(cluster, produce(tenant.TOPIC, records, range(count)), f"{count} batches: {name}")
    records = tenant.compressed_batch(200_000, framed(1, b'"' + b"a" * 290 + b'"'))
    yield case(cluster, produce(tenant.RECOMPRESSED_TOPIC, records, range(1)), "200,000 records to be recompressed")
    yield case(cluster, produce(tenant.STRICT_TOPIC, records, range(1)), "200,000 records to be validated")


def cases(cluster: Cluster, client_jar: pathlib.Path, known: Mapping[str, Any]) -> Iterator[Case]:
    # Those that delete come last, so that the others find something.
    for api in sorted(APIS, key=lambda api: ("Delete" in api, api == "DeleteTopics")):
        fields = kafka_schema.load(client_jar, api)
        for name, shape in shapes(api, fields):
            yield case(cluster, kafka_schema.Builder(api, known, shape).build(fields), name)
