"""A link into a cluster with SASL and an authorizer, whose nodes call each other anonymously, without TLS."""

import pathlib

from confluent_kafka import Consumer, TopicPartition

from tests.harness.command import OK, CommandResult, moldau
from tests.harness.local import Cluster
from tests.harness.nodes import Moldau
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS
from tests.support.link import QUICK, commit

LOGIN = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.username": "root",
         "sasl.password": "secret"}
SETTINGS = """listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
listener.name.plaintext.plain.sasl.jaas.config=PlainLoginModule required user_root="secret";
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:root
offsets.topic.num.partitions=3
"""
GROUPS = [f"readers-{number}" for number in range(6)]  # with coordinators on all brokers


def committed_offset(address: str, group: str, topic: str) -> int:
    consumer = Consumer({"bootstrap.servers": address, "group.id": group, **LOGIN})
    partition, = consumer.committed([TopicPartition(topic, 0)], TIMEOUT_SECONDS)
    consumer.close()
    return int(partition.offset)


def test_records_and_positions_arrive_at_all_brokers(source: Cluster, tmp_path: pathlib.Path) -> None:
    source("topic", "create", "orders", "-p", 3)
    for partition in range(3):
        source.produce("orders", ["a", "b"], "-p", partition)
    with source.connect() as connection:
        for group in GROUPS:
            commit(connection, group, "orders", 1)
    properties = tmp_path / "root.properties"
    properties.write_text("".join(f"{key}={value}\n" for key, value in LOGIN.items()), encoding="utf-8")
    with Moldau(BINARY, tmp_path / "nodes", free_port(3)) as nodes:
        def as_root(*arguments: object) -> CommandResult:
            result = moldau(*arguments, "-b", nodes.address(0), "--command-config", properties)
            assert result.code == OK, result
            return result

        nodes.make(SETTINGS)
        nodes.start()
        as_root("wait", "ready", "--brokers", 3, "--timeout", TIMEOUT_SECONDS)
        as_root("link", "create", "old", "--source", source.address(), *QUICK)
        as_root("link", "promote", "old")
        assert sorted(as_root("consume", "orders", "--exit").out.split()) == list("aaabbb")
        assert [committed_offset(nodes.address(0), group, "orders") for group in GROUPS] == [1] * len(GROUPS)
