"""Tasks and spellings that users know from Kafka's tools, kcat and rpk."""

import base64
import contextlib

import pytest

from tests.harness.command import ERROR, OK, USAGE, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until


@pytest.fixture(scope="module")
def trio(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("trio") / "cluster", brokers=3)) as cluster:
        cluster.start("--set=balancer.enable=false", "--set=offsets.topic.num.partitions=1",
                      "--set=group.initial.rebalance.delay.ms=0")
        yield cluster


def describe(cluster, topic, *arguments):
    return cluster("topic", "describe", topic, "-o", "json", *arguments).json[0]


def test_a_brokers_option_overrides_the_default_of_all(trio):
    def wait_for(broker, value, source):
        wait_until(lambda: trio("broker", "describe", broker, "-o", "json").json["config"].get("log.retention.ms")
                   == {"value": value, "from": source}, f"broker {broker} has {value}")

    trio("broker", "alter", "--all", "--set", "log.retention.ms=2d")
    assert trio("broker", "alter", 1, "--set", "log.retention.ms=1h", "-o", "json").json == {"altered": 1}
    wait_for(0, "172800000", "cluster, dynamic")
    wait_for(1, "3600000", "broker, dynamic")
    trio("broker", "alter", 1, "--delete", "log.retention.ms")
    wait_for(1, "172800000", "cluster, dynamic")
    assert "node.id" in trio("broker", "alter", 1, "--set", "node.id=5", code=ERROR).err
    for limit in "max.connections", "max.connections.per.ip":
        assert "lock out" in trio("broker", "alter", "--all", "--set", f"{limit}=0", code=ERROR).err
    assert "no option log.retention.mss" in trio("broker", "alter", "--all", "--delete", "log.retention.mss").err
    assert "no broker 9" in trio("broker", "alter", 9, "--set", "log.retention.ms=1", code=ERROR).err
    for wrong in ([1], ["--set", "a=b"], [1, "--all", "--set", "a=b"]):
        trio("broker", "alter", *wrong, code=USAGE)


def test_a_broker_shows_its_log_directories(trio):
    trio("topic", "create", "stored", "-r", 3)
    trio.produce("stored", ["a"])
    [directory] = trio("broker", "describe", 0, "-o", "json").json["log_dirs"]
    assert directory["state"] == "online" and min(directory[key] for key in ("replicas", "bytes", "free_bytes")) > 0


def test_units_and_defaults_of_topic_options(trio):
    trio("topic", "create", "units", "-c", "retention.ms=1d12h", "-c", "retention.bytes=2GiB")
    config = describe(trio, "units")["config"]
    assert (config["retention.ms"]["value"], config["retention.bytes"]["value"]) == ("129600000", str(2 << 30))
    assert "cleanup.policy" not in config
    assert describe(trio, "units", "--all")["config"]["cleanup.policy"] == {"value": "delete", "from": "default"}
    for wrong in ("retention.ms=1M", "retention.ms=-1d", "retention.bytes=1d", "retention.bytes=99999999TiB"):
        assert "INVALID_CONFIG" in trio("topic", "alter", "units", "-c", wrong, code=ERROR).err


def test_the_replication_factor_changes(trio):
    def wait_for(factor):
        wait_until(lambda: [(len(p["replicas"]), len(p["isr"])) for p in describe(trio, "grown")["partitions"]]
                   == [(factor, factor)] * 3, f"each partition has {factor} replicas")

    trio("topic", "create", "grown", "-p", 2, "-r", 1)
    trio.produce("grown", ["a"])
    assert "only 3 brokers" in trio("topic", "alter", "grown", "-r", 4, "-p", 9, code=ERROR).err
    trio("topic", "alter", "grown", "-r", 3, "-p", 3, "--wait")
    wait_for(3)
    assert trio("topic", "alter", "grown", "-r", 3, "-o", "json").json == {"altered": []}
    assert "partition status" in trio("topic", "alter", "grown", "-r", 1).err
    wait_for(1)
    trio.produce("grown", ["b"])
    assert sorted(trio.consume("grown")) == ["a", "b"]


def test_topic_patterns(trio):
    trio("topic", "create", "tmp-b", "tmp-a", "not-tmp-a")
    for verb in ("list", "describe"):
        assert [row["topic"] for row in trio("topic", verb, "-r", "tmp-.*", "-o", "json").json] == ["tmp-a", "tmp-b"]
    assert "--regex" in trio("topic", "delete", "tmp-*", "--if-exists", code=ERROR).err
    assert "2 topics (tmp-a, tmp-b)" in trio("topic", "delete", "-r", "tmp-.*", code=USAGE).err
    assert trio("topic", "delete", "-r", "tmp-.*", "--yes").out == "deleted tmp-a\ndeleted tmp-b\n"
    assert trio("topic", "list", "-r", "none.*", "-o", "json").json == []
    trio("topic", "delete", "-r", "none.*", code=ERROR)
    trio("topic", "delete", "-r", "none.*", "--if-exists")


def test_a_bad_format_commits_nothing(trio):
    trio.produce("formats", ["abc"])
    for wrong in ("%q", "%d", "%-5s", "%v{hex}", "json"):
        assert "--format" in trio("consume", "formats", "-g", "saver", "-e", "-f", wrong, code=USAGE).err
    assert trio("consume", "formats", "-g", "saver", "-n", 1, "-f", r"%v %S %K\r\n").out == "abc 3 -1\r\n"


def test_files_are_sent_unchanged(trio, tmp_path):
    content = b"\xef\xbb\xbf" + bytes(range(256)) * 40 + b"\r\n"
    path = tmp_path / "image"
    path.write_bytes(content)
    trio("topic", "create", "files", "-p", 1, "-c", "max.message.bytes=20kB")
    trio("produce", "files", "--file", path, "--file", "-", stdin="a\nb\n")
    path.write_bytes(content * 3)
    for wrong in (path, tmp_path, tmp_path / "missing"):
        assert str(wrong) in trio("produce", "files", "--file", wrong, code=ERROR).err
    first, second = trio("consume", "files", "--from", "start", "-e", "-o", "json").json_lines
    assert (base64.b64decode(first["value_base64"]), second["value"]) == (content, "a\nb\n")


def test_addresses_as_kafkas_tools_take_them(trio):
    addresses = f"INTERNAL://{trio.address(0)}, PLAINTEXT://{trio.address(1)}"
    assert moldau("produce", "prefixed", "--bootstrap-server", addresses, stdin="a\n").code == OK
    assert moldau("consume", "prefixed", "-n", 1, env={"MOLDAU_BROKERS": addresses}).out == "a\n"
    trio("topic", "list", "-b", f"http://{trio.address()}", code=USAGE)


def test_client_properties(trio, tmp_path):
    settings = tmp_path / "client.properties"
    settings.write_text("security.protocol=SSL\n")
    trio("produce", "-X", "security.protocol=PLAINTEXT", "tuned", "--command-config", settings, stdin="a\n")
    assert "too large" in trio("produce", "tuned", "-X", "message.max.bytes=1000", stdin="a" * 2000, code=ERROR).err
    for command, setting, advice in (("consume", "no.such", "no.such"), ("consume", "group.id", "--group"),
                                     ("consume --share queue", "client.id", "--share"),
                                     ("topic list", "linger.ms", "does not apply"),
                                     ("topic list", "sasl.password", "MOLDAU_SASL_PASSWORD")):
        error = trio(*command.split(), "tuned", "-X", f"{setting}=hunter2", code=USAGE).err
        assert advice in error and "hunter2" not in error
