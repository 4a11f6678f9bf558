"""Kafka's own command-line tools, run by their main classes from the jars of java/pom.xml."""

import json
import os
import re
import subprocess
import tempfile
import time

import confluent_kafka

from tests.clients import scenarios, security
from tests.clients.brokers import JAVA_LIB
from tests.clients.scenarios import expect, until
from tests.harness.children import spawn

TOOLS = {
    "topics": "org.apache.kafka.tools.TopicCommand",
    "configs": "org.apache.kafka.tools.ConfigCommand",
    "acls": "org.apache.kafka.tools.AclCommand",
    "delegation-tokens": "org.apache.kafka.tools.DelegationTokenCommand",
    "console-producer": "org.apache.kafka.tools.ConsoleProducer",
    "console-consumer": "org.apache.kafka.tools.consumer.ConsoleConsumer",
    "consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
    "console-share-consumer": "org.apache.kafka.tools.consumer.ConsoleShareConsumer",
    "share-groups": "org.apache.kafka.tools.consumer.group.ShareGroupCommand",
    "producer-perf-test": "org.apache.kafka.tools.ProducerPerformance",
    "get-offsets": "org.apache.kafka.tools.GetOffsetShell",
    "delete-records": "org.apache.kafka.tools.DeleteRecordsCommand",
    "broker-api-versions": "org.apache.kafka.tools.BrokerApiVersionsCommand",
    "transactions": "org.apache.kafka.tools.TransactionsCommand",
}
JVM = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-Xmx256m",
       "-Xlog:disable", "-cp", f"{JAVA_LIB.parent}/classes:{JAVA_LIB}/*"]


def java(tool, *arguments):
    return [*JVM, TOOLS[tool], *arguments]


class Tools:
    client = "kafka-tools"
    absent = {}

    def __init__(self, bootstrap):
        self.bootstrap = bootstrap
        self.options = ["--bootstrap-server", bootstrap, *security.kafka_tools_options()]
        self.runner = None

    def command(self, tool, *arguments):
        return java(tool, *self.options, *arguments)

    def run(self, tool, *arguments, stdin=""):
        done = self.request({"main": TOOLS[tool], "arguments": [*self.options, *arguments], "stdin": stdin})
        assert done["code"] == 0, f"{tool} {' '.join(arguments)}: {done}"
        return done["stdout"]

    def request(self, request):
        """One JVM runs all tools, since starting it costs far more than a tool. It is replaced after a timeout."""
        self.runner = self.runner or spawn([*JVM, "moldau.ToolRunner"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                           encoding="utf-8")
        try:
            print(json.dumps(request), file=self.runner.stdin, flush=True)
            return json.loads(self.runner.stdout.readline())
        except (OSError, ValueError):
            self.runner.kill()
            self.runner = None
            raise


def topics(tools, run):
    topic = run.name("topics")
    made = tools.run("topics", "--create", "--topic", topic, "--partitions", "3",
                     "--config", "retention.ms=3600000")
    assert f"Created topic {topic}." in made, made
    assert topic in tools.run("topics", "--list").split()
    tools.run("topics", "--alter", "--topic", topic, "--partitions", "4")
    described = tools.run("topics", "--describe", "--topic", topic)
    assert re.search(r"PartitionCount: 4\s+ReplicationFactor: 1\s+Configs: .*retention.ms=3600000",
                     described), described
    assert len(re.findall(r"Partition: \d+\s+Leader: (\d+)\s+Replicas: \1\s+Isr: \1",
                          described)) == 4, described
    tools.run("topics", "--delete", "--topic", topic)
    assert topic not in tools.run("topics", "--list").split()


def configs(tools, run):
    topic = run.name("configs")
    tools.run("topics", "--create", "--topic", topic)
    entity = ("--entity-type", "topics", "--entity-name", topic)
    tools.run("configs", *entity, "--alter", "--add-config",
              "retention.ms=7200000,max.message.bytes=2000000")
    described = tools.run("configs", *entity, "--describe")
    assert "retention.ms=7200000" in described, described
    assert "DYNAMIC_TOPIC_CONFIG:retention.ms=7200000" in described, described
    tools.run("configs", *entity, "--alter", "--delete-config", "retention.ms")
    described = tools.run("configs", *entity, "--describe")
    assert "retention.ms" not in described and "max.message.bytes=2000000" in described, described
    everything = tools.run("configs", *entity, "--describe", "--all")
    assert "retention.ms=604800000" in everything, everything
    group = ("--entity-type", "groups", "--entity-name", run.name("configs"))
    tools.run("configs", *group, "--alter", "--add-config", "consumer.session.timeout.ms=50000")
    described = tools.run("configs", *group, "--describe")
    assert "DYNAMIC_GROUP_CONFIG:consumer.session.timeout.ms=50000" in described, described
    tools.run("configs", *group, "--alter", "--delete-config", "consumer.session.timeout.ms")
    assert "doesn't exist" in tools.run("configs", *group, "--describe")


def users(tools, run):
    user = run.name("user")
    entity = ("--entity-type", "users", "--entity-name", user)
    tools.run("configs", *entity, "--alter", "--add-config", "SCRAM-SHA-512=[iterations=5000,password=a secret]")
    tools.run("configs", *entity, "--alter", "--add-config", "producer_byte_rate=1048576,request_percentage=12.5")
    described = tools.run("configs", *entity, "--describe")
    assert f"'{user}' are SCRAM-SHA-512=iterations=5000" in described, described
    assert "producer_byte_rate=1048576.0" in described and "request_percentage=12.5" in described, described
    tools.run("configs", *entity, "--alter", "--delete-config", "producer_byte_rate,request_percentage")
    tools.run("configs", *entity, "--alter", "--delete-config", "SCRAM-SHA-512")
    described = tools.run("configs", *entity, "--describe")
    assert "SCRAM" not in described and "producer_byte_rate" not in described, described


def acls(tools, run):
    """Where there are any: an open broker says that it has no authorizer."""
    topic = ("--topic", run.name("acl"))
    if not security.LOGIN:
        refused = subprocess.run(tools.command("acls", "--list"), capture_output=True, text=True, timeout=60)
        assert "No authorizer is configured" in refused.stdout + refused.stderr, refused
        return
    tools.run("acls", "--add", "--allow-principal", "User:ann", "--operation", "Read", *topic)
    tools.run("acls", "--add", "--deny-principal", "User:ben", "--deny-host", "10.0.0.1", "--operation", "All", *topic)
    listed = tools.run("acls", "--list", *topic)
    assert "(principal=User:ann, host=*, operation=READ, permissionType=ALLOW)" in listed, listed
    assert "(principal=User:ben, host=10.0.0.1, operation=ALL, permissionType=DENY)" in listed, listed
    tools.run("acls", "--remove", "--force", "--allow-principal", "User:ann", "--operation", "Read", *topic)
    listed = tools.run("acls", "--list", *topic)
    assert "User:ann" not in listed and "User:ben" in listed, listed
    tools.run("acls", "--remove", "--force", *topic)
    assert "User:ben" not in tools.run("acls", "--list", *topic)


def delegation_tokens(tools, run):
    """One is made, and lists topics in the place of its owner; in the open there are none."""
    if not security.LOGIN:
        with tempfile.NamedTemporaryFile() as nothing:
            refused = subprocess.run(tools.command("delegation-tokens", "--command-config", nothing.name, "--create",
                                                   "--max-life-time-period", "-1"),
                                     capture_output=True, text=True, timeout=60, check=False)
        assert refused.returncode != 0 and "Delegation Token requests are not allowed" in refused.stderr, refused
        return
    topic = run.name("token")
    tools.run("topics", "--create", "--topic", topic)
    made = tools.run("delegation-tokens", "--create", "--max-life-time-period", "-1", "--renewer-principal", "User:ann")
    token, hmac, owner = re.search(r"^(\S+)\s+(\S+==)\s+(\S+)\s", made, re.MULTILINE).groups()
    expect(owner, f"User:{security.LOGIN.user}", "owner")
    assert "Calling renew" in tools.run("delegation-tokens", "--renew", "--renew-time-period", "3600000", "--hmac", hmac)
    assert token in tools.run("delegation-tokens", "--describe", "--owner-principal", "User:ann")
    with security.as_holder(token, hmac) as login:
        listed = subprocess.run(java("topics", "--bootstrap-server", tools.bootstrap, "--command-config", login, "--list"),
                                capture_output=True, text=True, timeout=60, check=True)
    assert topic in listed.stdout.split(), listed
    tools.run("delegation-tokens", "--expire", "--expiry-time-period", "-1", "--hmac", hmac)
    assert token not in tools.run("delegation-tokens", "--describe", "--owner-principal", owner)


def console(tools, run):
    topic = run.name("console")
    tools.run("topics", "--create", "--topic", topic)
    tools.run("console-producer", "--topic", topic, "--compression-codec", "zstd",
              "--reader-property", "parse.key=true", "--reader-property", "parse.headers=true",
              stdin="h1:a,h2:b\tkey one\tvalue one\nh1:c\tkey two\tvalue two\n")
    out = tools.run("console-consumer", "--topic", topic, "--from-beginning", "--max-messages", "2",
                    "--formatter-property", "print.key=true",
                    "--formatter-property", "print.headers=true",
                    "--formatter-property", "print.offset=true")
    expect(out.splitlines(), ["Offset:0\th1:a,h2:b\tkey one\tvalue one",
                              "Offset:1\th1:c\tkey two\tvalue two"], "consumed lines")


def consumer_groups(tools, run):
    topic, group = run.name("groups"), run.name("groups-group")
    tools.run("topics", "--create", "--topic", topic)
    tools.run("console-producer", "--topic", topic, stdin="".join(f"{i}\n" for i in range(10)))
    out = tools.run("console-consumer", "--topic", topic, "--group", group, "--from-beginning",
                    "--max-messages", "10")
    expect(out.split(), [str(i) for i in range(10)], "consumed lines")
    assert group in tools.run("consumer-groups", "--list").split()
    described = tools.run("consumer-groups", "--describe", "--group", group)
    assert re.search(rf"{group}\s+{topic}\s+0\s+10\s+10\s+0\s", described), described
    state = tools.run("consumer-groups", "--describe", "--group", group, "--state")
    assert re.search(r"\sEmpty\s+0\s", state), state
    tools.run("consumer-groups", "--reset-offsets", "--group", group, "--topic", topic,
              "--to-offset", "4", "--execute")
    described = tools.run("consumer-groups", "--describe", "--group", group)
    assert re.search(rf"{group}\s+{topic}\s+0\s+4\s+10\s+6\s", described), described
    tools.run("consumer-groups", "--delete", "--group", group)
    assert group not in tools.run("consumer-groups", "--list").split()


def share_groups(tools, run):
    topic, group = run.name("queue"), run.name("queue-group")
    tools.run("topics", "--create", "--topic", topic)
    tools.run("console-producer", "--topic", topic, stdin="".join(f"{i}\n" for i in range(10)))
    tools.run("share-groups", "--reset-offsets", "--group", group, "--topic", topic, "--to-earliest", "--execute")
    out = tools.run("console-share-consumer", "--topic", topic, "--group", group, "--max-messages", "10")
    expect(out.split(), [str(i) for i in range(10)], "consumed lines")
    described = tools.run("share-groups", "--describe", "--group", group)
    assert re.search(rf"{group}\s+{topic}\s+0\s+\d+\s+0\s", described), described
    tools.run("share-groups", "--delete", "--group", group)
    assert group not in tools.run("share-groups", "--list").split()


def consumer_protocol_live_member(tools, run):
    live_member(tools, run, "consumer")


def live_member(tools, run, protocol="classic"):
    topic, group = run.name(f"{protocol}-member"), run.name(f"{protocol}-member-group")
    tools.run("topics", "--create", "--topic", topic, "--partitions", "2")
    command = tools.command("console-consumer", "--topic", topic, "--group", group,
                            "--command-property", f"group.protocol={protocol}")
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as member:
        try:
            until("the group has one member", lambda: re.search(
                r"\sStable\s+1\s",
                tools.run("consumer-groups", "--describe", "--group", group, "--state")))
            members = tools.run("consumer-groups", "--describe", "--group", group, "--members",
                                "--verbose")
            assert re.search(rf"\s2\s.*{topic}", members), members
        finally:
            member.terminate()


def get_offsets(tools, run):
    topic = run.name("offsets")
    tools.run("topics", "--create", "--topic", topic)
    before = int(time.time() * 1000) - 1000
    tools.run("console-producer", "--topic", topic, stdin="a\nb\nc\n")
    for moment, offset in (("latest", 3), ("earliest", 0), (str(before), 0), ("max-timestamp", None)):
        out = tools.run("get-offsets", "--topic", topic, "--time", moment).strip()
        if offset is None:
            assert re.fullmatch(rf"{topic}:0:[012]", out), out
        else:
            expect(out, f"{topic}:0:{offset}", f"offset at {moment}")


def producer_perf_test(tools, run):
    topic = run.name("perf")
    tools.run("topics", "--create", "--topic", topic)
    # This tool names its option as the producer does.
    out = subprocess.run(
        java("producer-perf-test", "--topic", topic, "--num-records", "20000",
             "--record-size", "1024", "--throughput", "-1", *security.kafka_tools_options(), "--command-property",
             f"bootstrap.servers={tools.bootstrap}", "acks=all", "compression.type=lz4"),
        check=True, capture_output=True, text=True, timeout=60).stdout
    assert "20000 records sent" in out, out
    expect(tools.run("get-offsets", "--topic", topic).strip(), f"{topic}:0:20000", "end offset")


def delete_records(tools, run):
    topic = run.name("delete")
    tools.run("topics", "--create", "--topic", topic)
    tools.run("console-producer", "--topic", topic, stdin="a\nb\nc\n")
    with tempfile.NamedTemporaryFile("w", suffix=".json", delete=False) as plan:
        plan.write('{"version": 1, "partitions": '
                   f'[{{"topic": "{topic}", "partition": 0, "offset": 2}}]}}')
    try:
        out = tools.run("delete-records", "--offset-json-file", plan.name)
    finally:
        os.unlink(plan.name)
    assert re.search(rf"{topic}-0\s+low_watermark: 2", out), out


def transactions(tools, run):
    """One that stays open: it is listed, described and aborted."""
    topic, name = run.name("transaction"), run.name("transaction-id")
    tools.run("topics", "--create", "--topic", topic)
    producer = confluent_kafka.Producer({"bootstrap.servers": tools.bootstrap, "transactional.id": name,
                                         **security.librdkafka_options()})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce(topic, b"open")
    expect(producer.flush(60), 0, "messages that are not delivered")

    listed = table(tools.run("transactions", "list"))
    row = next(row for row in listed if row["TransactionalId"] == name)
    expect(row["TransactionState"], "Ongoing", "state as listed")
    described, = table(tools.run("transactions", "describe", "--transactional-id", name))
    expect((described["ProducerId"], described["TopicPartitions"]), (row["ProducerId"], f"{topic}-0"),
           "producer and partitions as described")
    at = ("--topic", topic, "--partition", "0")
    state, = table(tools.run("transactions", "describe-producers", *at))
    expect((state["ProducerId"], state["CurrentTransactionStartOffset"]), (row["ProducerId"], "0"),
           "producer in the partition, and the start of its transaction")
    expect(table(tools.run("transactions", "find-hanging", "--topic", topic)), [], "hanging transactions")
    tools.run("transactions", "abort", *at, "--start-offset", "0")
    state, = table(tools.run("transactions", "describe-producers", *at))
    expect(state["CurrentTransactionStartOffset"], "None", "start of a transaction after the abort")


def table(out):
    """The rows of a tool's table, by the names of its columns."""
    head, *rows = [line.split() for line in out.splitlines() if line.strip()]
    return [dict(zip(head, row, strict=False)) for row in rows]


def broker_api_versions(tools, _run):
    out = tools.run("broker-api-versions")
    assert "Produce(0): " in out and "ApiVersions(18): " in out, out


CASES = {case.__name__: case for case in (
    topics, configs, users, acls, delegation_tokens, console, consumer_groups, live_member, get_offsets, producer_perf_test,
    consumer_protocol_live_member, share_groups, delete_records, transactions, broker_api_versions)}

if __name__ == "__main__":
    scenarios.main(Tools, CASES)
