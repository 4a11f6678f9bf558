"""Runs the Python clients' test cases with franz-go, sarama or kafka-go. Each client is a process of driver/.

MOLDAU_TEST_DRIVER names that program, and MOLDAU_TEST_LIBRARY the library.
"""

import base64
import functools
import json
import os
import subprocess
import time
from collections.abc import Callable, Iterable
from typing import Any

from tests.clients import groups, scenarios, security, serializers, transactions
from tests.clients.scenarios import Record, Run, expect, make_topic, read, until
from tests.harness.children import spawn

LIBRARY = os.environ["MOLDAU_TEST_LIBRARY"]
LATEST, EARLIEST = -1, -2


class ClientError(Exception):
    def __init__(self, text: str, code: int) -> None:
        super().__init__(text)
        self.code = code


class Driver:
    def __init__(self, role: str, bootstrap: str, library: str = LIBRARY, **options: object) -> None:
        settings = json.dumps({"Bootstrap": bootstrap, "Login": security.go_options(), **options})
        self.process = spawn(
            [os.environ["MOLDAU_TEST_DRIVER"], library, role, settings],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.result()

    def call(self, method: str, *arguments: object) -> Any:
        print(json.dumps([method, *arguments]), file=self.process.stdin, flush=True)
        return self.result()

    def result(self) -> Any:
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError(f"the client has ended with exit code {self.process.wait()}")
        response = json.loads(line)
        if response["Error"]:
            raise ClientError(response["Error"], response["Code"])
        return response["Result"]

    def close(self) -> None:
        self.call("Close")
        self.process.communicate()


def encode(data: bytes | None) -> str | None:
    return None if data is None else base64.b64encode(data).decode()


def decode(text: str | None) -> bytes | None:
    return None if text is None else base64.b64decode(text)


class Producer(Driver):
    def __init__(self, bootstrap: str, acks: int | str = "all", codec: str = "none", idempotent: bool = False,
                 transactional_id: str = "", library: str = LIBRARY) -> None:
        super().__init__("producer", bootstrap, library, Acks=-1 if acks == "all" else acks, Codec=codec,
                         Idempotent=idempotent, TransactionalID=transactional_id)
        self.pending: dict[str, list[dict[str, object]]] = {}

    def send(self, topic: str, value: bytes | None, key: bytes | None = None,
             headers: Iterable[tuple[str, bytes]] = (), partition: int = 0, timestamp_ms: int = 0) -> None:
        self.pending.setdefault(topic, []).append({
            "Partition": partition, "Key": encode(key), "Value": encode(value), "TimestampMs": timestamp_ms,
            "Headers": [{"Key": name, "Value": encode(data)} for name, data in headers]})

    def flush(self) -> list[tuple[int, int]]:
        pending, self.pending = self.pending, {}
        return [(record["Partition"], record["Offset"])
                for topic, records in pending.items() for record in self.call("Send", topic, records)]

    def begin(self) -> None:
        self.call("Begin")

    def send_offsets(self, consumer: "Consumer", offsets: dict[tuple[str, int], int]) -> None:
        for (topic, partition), offset in offsets.items():
            self.call("SendOffset", consumer.call("GroupMetadata"), topic, partition, offset)

    def commit(self) -> None:
        self.call("Commit")

    def abort(self) -> None:
        self.call("Abort")


class Consumer(Driver):
    def __init__(self, bootstrap: str, admin: Driver, group: str, committed: bool, protocol: str) -> None:
        super().__init__("consumer", bootstrap, Group=group, ReadCommitted=committed, Protocol=protocol)
        self.admin, self.group = admin, group

    def subscribe(self, topics: list[str]) -> None:
        self.call("Subscribe", *topics)

    def assign(self, topic: str, partitions: list[int], offset: int = EARLIEST) -> None:
        self.topic, self.partitions, self.start_offset = topic, partitions, offset
        self.call("Assign", topic, partitions, offset)

    def poll(self, seconds: float) -> list[Record]:
        return [Record(record["Partition"], record["Offset"], decode(record["Key"]), decode(record["Value"]),
                       tuple((header["Key"], decode(header["Value"])) for header in record["Headers"]),
                       record["TimestampMs"])
                for record in self.call("Poll", int(seconds * 1000)) or ()]

    def seek(self, topic: str, partition: int, offset: int) -> None:
        self.assign(topic, [partition], offset)

    def seek_to_beginning(self) -> None:
        if self.start_offset != EARLIEST:
            self.assign(self.topic, self.partitions)

    def seek_to_end(self) -> None:
        # The libraries resolve the end offset when fetching begins, but the cases need the current one.
        (partition,) = self.partitions
        self.seek(self.topic, partition, self.bounds(self.topic, partition)[1])

    def position(self, _topic: str, _partition: int) -> int:
        return self.start_offset

    def bounds(self, topic: str, partition: int) -> tuple[int, ...]:
        return tuple(self.admin.call("ListOffset", topic, partition, timestamp) for timestamp in (EARLIEST, LATEST))

    def offset_for_time(self, topic: str, partition: int, timestamp_ms: int) -> int | None:
        offset = self.admin.call("ListOffset", topic, partition, timestamp_ms)
        return None if offset < 0 else offset

    def commit(self, topic: str, partition: int, offset: int) -> None:
        self.call("Commit", topic, partition, offset)

    def committed(self, topic: str, partition: int) -> int:
        return self.admin.call("Committed", self.group, topic, partition)

    def assignment(self) -> list[int]:
        return sorted(self.call("Assignment") or ())


class ShareConsumer(Driver):
    def __init__(self, bootstrap: str, group: str, topic: str) -> None:
        super().__init__("share-consumer", bootstrap, Group=group)
        self.call("Subscribe", topic)

    def poll(self, seconds: float) -> list[tuple[bytes | None, int]]:
        return [(decode(record["Value"]), record["DeliveryCount"])
                for record in self.call("Poll", int(seconds * 1000)) or ()]

    def acknowledge(self, outcomes: list[int]) -> None:
        self.call("Acknowledge", outcomes)


class Api:
    client = LIBRARY
    protocol = "classic"
    absent = {
        "idempotent_producer": "a Writer has no producer id",
        "delete_records": "kafka-go has no DeleteRecords",
        **dict.fromkeys(transactions.CASES, "a Writer has no transactions"),
    } if LIBRARY == "kafka-go" else {}

    def __init__(self, bootstrap: str) -> None:
        self.bootstrap = bootstrap
        self.admin = Driver("admin", bootstrap)

    def producer(self, **options: Any) -> Producer:
        return Producer(self.bootstrap, **options)

    def consumer(self, group: str = "", reset: str = "earliest", committed: bool = False,
                 protocol: str = "classic") -> Consumer:
        """Ignores `reset`: the cases that set it also seek."""
        return Consumer(self.bootstrap, self.admin, group, committed, protocol)

    def share_consumer(self, group: str, topic: str) -> ShareConsumer:
        return ShareConsumer(self.bootstrap, group, topic)

    def create_topic(self, topic: str, partitions: int, config: dict[str, str] | None = None) -> None:
        self.admin.call("CreateTopic", topic, partitions, config)

    def topics(self) -> list[str]:
        return self.admin.call("Topics") or []

    def partitions(self, topic: str) -> int:
        return self.admin.call("Partitions", topic)

    def delete_topic(self, topic: str) -> None:
        self.admin.call("DeleteTopic", topic)

    def config(self, topic: str) -> dict[str, str]:
        return self.admin.call("TopicConfig", topic)

    def broker_config(self) -> dict[str, str]:
        return self.admin.call("BrokerConfig")

    def set_config(self, topic: str, config: dict[str, str]) -> None:
        for name, value in config.items():
            self.admin.call("SetConfig", topic, name, value)

    def add_partitions(self, topic: str, total: int) -> None:
        self.admin.call("AddPartitions", topic, total)

    def groups(self) -> list[str]:
        return self.admin.call("Groups") or []

    def describe_group(self, group: str, protocol: str = "classic") -> tuple[str, int]:
        described = self.admin.call("DescribeGroup" if protocol == "classic" else "DescribeConsumerGroup", group)
        return described["State"], described["Members"]

    def delete_group(self, group: str) -> None:
        self.admin.call("DeleteGroup", group)

    def delete_records(self, topic: str, partition: int, offset: int) -> None:
        self.admin.call("DeleteRecords", topic, partition, offset)

    def is_error(self, error: Exception, _name: str, code: int) -> bool:
        return isinstance(error, ClientError) and error.code == code


def offsets_of_a_transact_session(api: Api, run: Run) -> None:
    """Like transactions.offsets, for franz-go, whose transactions can commit only their own client's offsets."""
    source, copies, group = run.name("positions"), run.name("positions-copies"), run.name("positions-group")
    for topic in (source, copies):
        make_topic(api, topic, 1)
    scenarios.fill(api, source, 10)
    producer = api.producer()
    for count, commit in ((2, True), (5, False), (3, True)):
        expect(producer.call("Copy", run.name("positions-id"), group, api.protocol, source, copies, count, commit),
               commit, "whether the transaction is committed")
    consumer = transactions.reader(api, copies, group=group, committed=True)
    expect(transactions.values(read(consumer, 5)), [scenarios.payload(i) for i in range(5)], "committed copies")
    until("the position is that of the last commit", lambda: consumer.committed(source, 0) == 5)
    for client in (consumer, producer):
        client.close()


def compacted_topic_with_gaps(api: Api, run: Run) -> None:
    """Compaction removes whole batches, but keeps an idempotent producer's last one as an empty batch.

    kafka-go's Reader panics if it is sent two empty batches in a row."""
    topic = run.name("compacted")
    make_topic(api, topic, 1, {"cleanup.policy": "compact", "segment.ms": "1000", "min.cleanable.dirty.ratio": "0"})
    keys = [b"first", *[b"hot"] * 6, b"next", b"last"]
    # These timestamps roll a new segment at every other record.
    timestamps = [int(time.time() * 1000) - 100_000 + 600 * offset for offset in range(len(keys))]
    idempotent, plain = api.producer(library="franz-go", idempotent=True), api.producer()
    for offset, key in enumerate(keys):
        producer = idempotent if offset < 4 else plain
        producer.send(topic, b"value", key=key, timestamp_ms=timestamps[offset])
        producer.flush()
    consumer = api.consumer()
    until("overwritten records are removed", lambda: consumer.offset_for_time(topic, 0, timestamps[1]) == 6)
    for start, offsets in ((0, [0, 6, 7, 8]), (2, [6, 7, 8])):
        consumer.seek(topic, 0, start)
        expect([(record.offset, record.key) for record in read(consumer, len(offsets))],
               [(offset, keys[offset]) for offset in offsets], f"records from offset {start}")
    for client in (consumer, idempotent, plain):
        client.close()


def refusal(call: Callable[[], object]) -> str:
    try:
        call()
    except ClientError as error:
        return str(error)
    raise AssertionError("the registry has accepted the request")


def schema_with_references(form: serializers.Format, api: Api, run: Run) -> None:
    topic = run.name(f"schema-{form.extension}")
    subject, address = f"{topic}-value", f"{topic}-address"
    make_topic(api, topic, 1, serializers.STRICT)
    registry = Driver("registry", str(serializers.URL))
    registry.call("Register", address, {"schema": form.text("address"), "schemaType": form.type})
    order = {"schema": form.text("order"), "schemaType": form.type,
             "references": [{"name": form.reference, "subject": address, "version": 1}]}
    registered = registry.call("Register", subject, order)
    expect((registered["subject"], registered["version"]), (subject, 1), "the registered version")
    expect([row["id"] for row in registry.call("Referrers", address)], [registered["id"]], "referrers")

    payload = encode(bytes.fromhex(form.payload))
    producer, consumer = api.producer(codec="lz4"), api.consumer()
    producer.send(topic, decode(registry.call("Encode", registered["id"], form.indexes, payload)))
    producer.flush()
    consumer.assign(topic, [0])
    decoded = registry.call("Decode", encode(read(consumer, 1)[0].value))
    expect((decoded["Schema"]["references"], decoded["Indexes"] or [], decoded["Payload"]),
           (order["references"], form.indexes, payload), "the decoded record")

    changed = order | {"schema": form.incompatible_order()}
    verdict = registry.call("Check", subject, changed)
    expect((verdict["is_compatible"], "cents" in verdict["messages"][0]), (False, True), str(verdict))
    expect(refusal(lambda: registry.call("Register", subject, changed))[:3], "409", "status of an incompatible change")
    expect(refusal(lambda: registry.call("Delete", address))[:3], "422", "status of deleting a referenced schema")
    expect(registry.call("Delete", subject), [1], "deleted versions")
    for client in (consumer, producer, registry):
        client.close()


CASES = {**scenarios.CASES, **transactions.CASES, "compacted_topic_with_gaps": compacted_topic_with_gaps}
if LIBRARY == "kafka-go":
    CASES["keys_and_headers"] = functools.partial(scenarios.keys_and_headers, empty_is_read_as=None)
if LIBRARY == "franz-go":
    CASES["transaction_offsets"] = offsets_of_a_transact_session
    CASES |= groups.cases(CASES)
if LIBRARY == "franz-go" and serializers.URL:
    CASES |= {f"schema_{name}": functools.partial(schema_with_references, form)
              for name, form in serializers.FORMATS.items()}

if __name__ == "__main__":
    scenarios.main(Api, CASES)
