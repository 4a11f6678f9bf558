"""The users, ACLs and quotas of a real Kafka move to Moldau."""

import contextlib
import pathlib
import subprocess

from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.paths import RELEASE
from tests.harness.waiting import wait_until
from tests.support.link import create_link, properties_of, running_kafka, wait_for_end
from tests.support.registries import install_step

SETTINGS = """authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
log.retention.hours=8760
metadata.log.max.record.bytes.between.snapshots=2000
"""


def tools_jar(version: str) -> pathlib.Path:
    jar = RELEASE / f"bench/kafka/kafka-tools-{version}.jar"
    if not jar.exists():
        install_step(["mvn", "-q", "-B", "dependency:copy", f"-Dartifact=org.apache.kafka:kafka-tools:{version}",
                      f"-DoutputDirectory={jar.parent}"])
    return jar


def test_old_passwords_work_with_the_same_rights(tmp_path: pathlib.Path) -> None:
    with (running_kafka(tmp_path / "kafka", SETTINGS) as kafka,
          contextlib.closing(Cluster(tmp_path / "moldau", secure=True)) as cluster):
        cluster.start()
        for topic in ("allowed", "denied"):
            kafka.create_topic(topic)
        kafka("produce", "allowed", stdin="hello\n")
        for user in ("ann", "deleted"):
            kafka("user", "create", user, stdin="outdated\n")
        kafka("acl", "allow", "ann", "--operation", "read", "--topic", "*")
        kafka("acl", "deny", "ann", "--operation", "all", "--topic", "den", "--resource-pattern-type", "prefixed")
        assert "hides super.users" in kafka("acl", "explain", "ann", "read", "--topic", "allowed").err
        kafka("quota", "set", "--user", "ann", "consumer_byte_rate=1000000")
        kafka("quota", "set", "--default", "client-id", "request_percentage=250.5")
        log = next(kafka.home(0).rglob("__cluster_metadata-0"))
        wait_until(lambda: [file for file in log.glob("*.checkpoint") if int(file.name.split("-")[0])], "a snapshot")
        kafka("user", "password", "ann", stdin="current\n")
        kafka("user", "delete", "deleted")
        files = ",".join(str(file) for file in [*log.glob("*.log"), *log.glob("*.checkpoint")])
        dump = subprocess.run(["java", "-cp", f"{kafka.libraries}/*:{tools_jar(kafka.version())}",
                               "org.apache.kafka.tools.DumpLogSegments", "--cluster-metadata-decoder", "--files",
                               files], capture_output=True, text=True, check=True).stdout
        assert cluster("user", "import", "-", "-o", "json", stdin=dump).json == [
            {"user": "ann", "mechanism": "SCRAM-SHA-256", "result": "imported"}]

        create_link(cluster, "old", kafka.addresses(), "*")
        wait_for_end(cluster, "allowed", 1)
        cluster("link", "promote", "old")
        assert cluster("quota", "list").out == kafka("quota", "list").out
        assert cluster("acl", "list", "ann").out == kafka("acl", "list", "ann").out
        configs = cluster("topic", "describe", "allowed", "-o", "json").json[0]["config"]
        assert configs["retention.ms"]["value"] == "31536000000"
        ann = properties_of(cluster, "ann", "current", tmp_path / "ann.properties")
        as_ann = ("-e", "-b", cluster.address(), "--command-config", ann)
        assert moldau("consume", "allowed", *as_ann).out == "hello\n"
        assert moldau("consume", "denied", *as_ann).code != OK


def test_apply_and_export_work_although_kafka_hides_its_super_users(tmp_path: pathlib.Path) -> None:
    text = """
topics: [{name: a, partitions: 2, config: {retention.ms: 1d}}]
acls: [{principal: ann, topic: a, operations: read}]"""
    with (running_kafka(tmp_path / "kafka", SETTINGS) as kafka,
          contextlib.closing(Cluster(tmp_path / "moldau", secure=True)) as cluster):
        cluster.start()
        kafka("apply", "-f", "-", stdin=text)
        wait_until(lambda: "User:ann" in kafka("export", "acls").out, "the ACL")
        cluster("apply", "-f", "-", stdin=kafka("export").out)
        cluster("apply", "-f", "-", "--check", stdin=text)
