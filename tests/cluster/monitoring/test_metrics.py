"""/metrics: all that docs/metrics.md names is there, and moves when it should."""

import re
import subprocess

import kafka
import pytest

from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.web import Metrics, ready

MESSAGES = 100
COMMITTED = 60
BACKGROUND_LIMIT = "moldau_background_io_limit_bytes_per_second"


@pytest.fixture(scope="module")
def three(tmp_path_factory):
    """Three brokers with a topic that a group has read a part of, and one without copies."""
    cluster = Cluster(tmp_path_factory.mktemp("metrics") / "three", brokers=3)
    cluster.start("--set=balancer.enable=false")  # the tests compare the metrics of leaders and followers
    cluster("topic", "create", "orders", "-p", 1, "-r", 3)
    cluster("topic", "create", "single", "-p", 3, "-r", 1)
    cluster.produce("orders", [str(i) for i in range(MESSAGES)])
    partition = kafka.TopicPartition("orders", 0)
    consumer = kafka.KafkaConsumer("orders", group_id="readers", enable_auto_commit=False,
                                   auto_offset_reset="earliest", bootstrap_servers=cluster.address())
    wait_until(lambda: consumer.poll(timeout_ms=1000), "the group has read something")
    consumer.commit({partition: kafka.structs.OffsetAndMetadata(COMMITTED, None)})
    yield cluster
    consumer.close(autocommit=False)
    cluster.close()


def everywhere(cluster):
    return [Metrics(cluster, broker) for broker in ALL]


def total(all_metrics, name, **labels):
    return sum(m(name, **labels) or 0 for m in all_metrics)


def test_what_clients_do_is_counted(three):
    told = everywhere(three)
    topics = "kafka_server_brokertopicmetrics_"
    assert total(told, topics + "messagesin_total", topic="orders") == MESSAGES
    bytes_in = total(told, topics + "bytesin_total", topic="orders")
    assert MESSAGES < bytes_in <= total(told, topics + "bytesin_total")
    assert total(told, topics + "bytesout_total", topic="orders") >= bytes_in
    leader = next(m for m in told if m("kafka_topic_partition_current_offset", topic="orders", partition="0"))
    assert leader("kafka_topic_partition_current_offset", topic="orders", partition="0") == MESSAGES
    assert leader("kafka_log_log_size", topic="orders", partition="0") == bytes_in
    assert leader("moldau_request_seconds_count", request="Produce") >= 1
    assert leader("moldau_fsync_seconds_count") >= 1
    for stage in ("queue", "append", "sync", "followers", "response"):
        assert leader("moldau_produce_stage_seconds_count", stage=stage) >= 1
        assert leader("moldau_produce_stage_seconds_sum", stage=stage) < 600
    assert 0 <= leader("kafka_network_socketserver_networkprocessoravgidle_percent") <= 1
    three.produce("orders", ["one more"])
    assert total(everywhere(three), topics + "messagesin_total") == total(
        told, topics + "messagesin_total") + 1


def test_the_lag_of_a_group(three):
    """Told by who coordinates the group, and by nobody else."""
    position = {"consumergroup": "readers", "topic": "orders", "partition": "0"}
    coordinators = [m for m in everywhere(three) if m("kafka_consumergroup_members", consumergroup="readers")]
    assert len(coordinators) == 1
    found = coordinators[0]
    assert found("kafka_consumergroup_members", consumergroup="readers") == 1
    assert found("kafka_consumergroup_current_offset", **position) == COMMITTED
    assert found("kafka_consumergroup_lag", **position) >= MESSAGES - COMMITTED
    before = len(three.consume("orders")) - COMMITTED
    three.produce("orders", ["a", "b", "c"])
    # The coordinator may follow the partition, and hear of the new end a moment later.
    wait_until(lambda: total(everywhere(three), "kafka_consumergroup_lag", **position) == before + 3,
               "the lag grows")


def test_a_failover_shows(three):
    for broker in ALL:
        wait_until(lambda b=broker: ready(three, b), "all is in sync")
    before = everywhere(three)
    controllers = "kafka_controller_kafkacontroller_"
    active = next(b for b in ALL if before[b](controllers + "activecontrollercount"))
    assert total(before, controllers + "activecontrollercount") == 1
    assert total(before, controllers + "activebrokercount") == 3
    assert total(before, "kafka_server_replicamanager_underreplicatedpartitions") == 0
    led = total(before, "kafka_server_replicamanager_leadercount")
    assert led == total(before, controllers + "globalpartitioncount")
    killed = next(b for b in ALL if b != active)
    three.local("kill", killed)
    failover = {"reason": "process_gone"}
    wait_until(lambda: Metrics(three, active)("moldau_failover_seconds_count", **failover), "it is counted")
    there = [b for b in ALL if b != killed]

    def lost():
        told = [Metrics(three, broker) for broker in there]
        return (told if total(told, controllers + "offlinepartitionscount") == 1 and
                total(told, "kafka_cluster_partition_atminisr", topic="orders", partition="0") == 1 and
                total(told, "kafka_server_replicamanager_underreplicatedpartitions") > 1 and
                total(told, "kafka_server_replicamanager_isrshrinks_total") > 1 else None)
    told = wait_until(lost, "what that takes is told")
    assert total(told, controllers + "fencedbrokercount") == 1
    assert total(told, "moldau_isr_changes_total", change="shrink", reason="fenced") > 0
    unavailable = "moldau_partition_unavailable_seconds_total"
    wait_until(lambda: Metrics(three, active)(unavailable, topic="single") > 0.1, "time without a leader counts")
    three.local("start", killed)
    wait_until(lambda: ready(three, killed), "it is back in sync")
    wait_until(lambda: total(everywhere(three), "kafka_server_replicamanager_underreplicatedpartitions") == 0,
               "all leaders have heard of it")
    told = everywhere(three)
    assert total(told, "moldau_isr_changes_total", change="expand", reason="caught_up") > 0
    assert told[killed]("moldau_broker_state", state="serving") == 1


def test_all_that_is_documented_is_told(three):
    """After what the tests before have done: they run in their order."""
    text = (ROOT / "docs/metrics.md").read_text(encoding="utf-8")
    documented = re.findall(r"^\| `(\w+)[^`]*` \| (\w+)", text, re.MULTILINE)
    assert len(documented) > 60
    told = set().union(*(m.names() for m in everywhere(three)))
    missing = [name for name, kind in documented
               if (name + "_count" if kind == "histogram" else name) not in told
               and name != "moldau_share_lag"  # needs a share group: test_share_fetch.py
               and name != "moldau_tier_size_bytes"  # needs a tiered topic: bucket/test_console.py
               and name != BACKGROUND_LIMIT  # needs a recent produce: see below
               and not name.startswith("moldau_link_")  # these need a link: test_copying.py
               and not name.startswith("moldau_certificate_")]  # these need TLS: test_certificates.py
    assert not missing


def test_background_work_is_limited_only_during_produces(three):
    def limits():
        return {m(BACKGROUND_LIMIT) for m in everywhere(three)}

    def is_limited():
        producer.send("orders", b"x").get(timeout=30)
        return limits() == {None, 64 << 20}

    three("broker", "alter", "--all", "--set", "background.io.min.bytes.per.second=64MiB")
    producer = kafka.KafkaProducer(bootstrap_servers=three.address(), acks="all")
    wait_until(is_limited, "only the leader limits its background work")
    producer.close()
    wait_until(lambda: limits() == {None}, "no broker limits its background work")


def test_prometheus_has_nothing_to_complain_of(three):
    for metrics in everywhere(three):
        checked = subprocess.run(["promtool", "check", "metrics"], input=metrics.text, text=True,
                                 capture_output=True, check=False)
        assert (checked.returncode, checked.stdout, checked.stderr) == (0, "", "")
