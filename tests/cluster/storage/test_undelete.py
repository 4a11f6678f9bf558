"""A deleted topic can be brought back, until it expires or is erased."""

import pathlib
import random
import shutil
import subprocess

import pytest
from confluent_kafka import Producer

from tests.cluster.lab import power_loss
from tests.harness.command import ERROR, TIMEOUT
from tests.harness.local import KEEP_DELETED_TOPICS, Cluster
from tests.harness.paths import BINARY
from tests.harness.seed import SEED
from tests.harness.waiting import wait_until
from tests.support import streams_group
from tests.support.cluster_state import ALL, kill_until_fenced, wait_until_healthy
from tests.support.share_group import Group

SHIM = pathlib.Path(BINARY).resolve().parent / "libmoldau_disk_shim.so"
ANY_DISK = f"--set={KEEP_DELETED_TOPICS}"
VALUES = [f"value-{n}" for n in range(300)]


@pytest.fixture(scope="module")
def trio(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("trio") / "cluster", brokers=3)
    cluster.start(ANY_DISK, "--set=auto.create.topics.enable=false")
    yield cluster
    cluster.close()


def fill(cluster, topic, *options):
    """Returns the topic's id."""
    cluster("topic", "create", topic, *options)
    cluster.produce(topic, VALUES, "--batch", 1)
    return cluster("topic", "describe", topic, "-o", "json").json[0]["id"]


def deleted_ids(cluster, topic):
    return [row["id"] for row in cluster("topic", "list", "--deleted", topic, "-o", "json").json]


def directories(cluster, topic_id):
    return list(cluster.folder.glob(f"broker-*/data/{topic_id}.*"))


def commit(cluster, group, topic, offset):
    cluster("group", "seek", group, topic, "--to", offset, "--yes")


def committed(cluster, group):
    rows = cluster("group", "describe", group, "-o", "json").json[0]["partitions"]
    return {row["topic"]: row["committed"] for row in rows}


def wait_until_erased(cluster, topic, topic_id):
    wait_until(lambda: not deleted_ids(cluster, topic) and not directories(cluster, topic_id), f"{topic} is erased")


@pytest.mark.parametrize("topic, options, warns", [
    ("stale", ["retention.ms=1"], True), ("lasting", ["retention.ms=1d"], False),
    ("table", ["retention.ms=1", "cleanup.policy=compact"], False)])
def test_undelete_warns_if_retention_will_empty_the_topic(trio, topic, options, warns):
    trio("topic", "create", topic, *(f"--config={option}" for option in options))
    trio("topic", "delete", topic)
    for mode in (["--dry-run"], []):
        result = trio("topic", "undelete", topic, *mode)
        assert (f"moldau topic alter {topic} --set retention.ms=-1" in result.err) == warns


def test_a_topic_comes_back_whole(trio):
    topic_id = fill(trio, "orders", "-c", "retention.ms=-1")
    commit(trio, "billing", "orders", 120)
    queue = Group(trio, "workers")
    wait_until(lambda: queue.alter("orders", 40) == 0, "the share group has an offset")

    assert "moldau topic undelete" in trio("topic", "delete", "orders").err
    assert "orders" not in trio("topic", "list").out
    assert committed(trio, "billing") == {} and queue.offsets() == {}
    assert deleted_ids(trio, "orders") == [topic_id] and len(directories(trio, topic_id)) == 3
    assert trio("topic", "undelete", "orders", "--dry-run").out.startswith("would undelete orders")
    assert deleted_ids(trio, "orders") == [topic_id]

    assert trio("topic", "undelete", "orders").out.startswith("undeleted orders")
    assert trio.consume("orders") == VALUES
    assert committed(trio, "billing") == {"orders": 120}
    assert queue.offsets()["orders"][0] == 40
    assert trio("topic", "describe", "orders", "-o", "json").json[0]["config"]["retention.ms"]["value"] == "-1"
    trio.produce("orders", ["more"])
    wait_until_healthy(trio)
    assert "there is no deleted topic 'orders'" in trio("topic", "undelete", "orders", code=ERROR).err


def test_a_streams_group_gets_its_tasks_and_offsets_back(cluster):
    cluster.start(ANY_DISK, *streams_group.OPTIONS)
    fill(cluster, "words", "-p", 1)
    thread = streams_group.Thread(cluster.port, "counting", "ann", "words")
    streams_group.run_until_assigned([thread], active=1)
    thread.commit(120)

    cluster("topic", "delete", "words", "--yes")
    streams_group.run_until_assigned([thread], active=0)
    assert committed(cluster, "counting") == {}
    cluster("topic", "undelete", "words")
    streams_group.run_until_assigned([thread], active=1)
    wait_until(lambda: committed(cluster, "counting") == {"words": 120}, "the offset is back")


def test_a_new_topic_of_the_name_keeps_its_own_records_and_offsets(trio):
    first = fill(trio, "clicks")
    commit(trio, "counting", "clicks", 200)
    trio("topic", "delete", "clicks")
    trio("topic", "create", "clicks")
    trio.produce("clicks", ["new", "newer"])
    commit(trio, "counting", "clicks", 1)
    assert "--as" in trio("topic", "undelete", "clicks", code=ERROR).err

    trio("topic", "delete", "clicks")
    second = deleted_ids(trio, "clicks")[1]
    ambiguous = trio("topic", "undelete", "clicks", code=ERROR).err
    assert first in ambiguous and second in ambiguous
    trio("topic", "undelete", "clicks", f"--id={first}", "--as", "old-clicks")
    trio("topic", "undelete", "clicks")
    assert (trio.consume("old-clicks"), trio.consume("clicks")) == (VALUES, ["new", "newer"])
    assert committed(trio, "counting") == {"old-clicks": 200, "clicks": 1}


def test_a_transaction_that_was_open_is_aborted(trio):
    trio("topic", "create", "payments")
    producer = Producer({"bootstrap.servers": trio.address(), "transactional.id": "paying"})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("payments", b"aborted")
    assert producer.flush(60) == 0
    trio.produce("payments", ["behind it"])
    trio("topic", "delete", "payments")
    producer.abort_transaction(60)
    trio("topic", "undelete", "payments")
    wait_until(lambda: trio.consume("payments", "--isolation", "read_committed") == ["behind it"], "it is aborted")
    assert trio("transaction", "list", "--hanging", "-o", "json").json == []


def test_erasure_removes_the_files(trio):
    at_once = fill(trio, "secrets")
    assert "undelete" not in trio("topic", "delete", "secrets", "--erase").err
    wait_until_erased(trio, "secrets", at_once)

    later = fill(trio, "secrets")
    trio("topic", "delete", "secrets")
    trio("topic", "create", "secrets")
    assert trio("topic", "erase", "secrets", "--dry-run").out.startswith("would erase secrets")
    assert deleted_ids(trio, "secrets") == [later]
    assert [row["id"] for row in trio("topic", "erase", "secrets", "-o", "json").json["erased"]] == [later]
    wait_until_erased(trio, "secrets", later)
    assert "secrets" in trio("topic", "list").out


def test_erased_records_leave_the_journal(cluster):
    def files_with_cards():
        """grep goes on when a file is removed meanwhile."""
        return subprocess.run(["grep", "-rls", "card-number", cluster.folder / "broker-0/data"],
                              capture_output=True, text=True, check=False).stdout

    def is_journaled():
        cluster.produce("cards", [f"{n}:card-number" for n in range(1000)], "--batch", 1, "--key-separator", ":")
        # Overlayfs can't have a journal.
        return "log.sync.method has no effect" in cluster.log() or "/journal\n" in files_with_cards()

    cluster.start(ANY_DISK)
    cluster("topic", "create", "cards", "--partitions", 50)
    wait_until(is_journaled, "the journal has records")
    cluster("topic", "delete", "cards", "--erase")
    wait_until(lambda: not files_with_cards(), "no file has them")


@pytest.mark.parametrize("setting, cause", [("deleted.topic.retention.ms=1", "past deleted.topic.retention.ms"),
                                            ("deleted.topic.min.free.percent=100", "is short of disk space")])
def test_a_topic_is_erased_when_it_expires_or_space_is_short(trio, setting, cause):
    topic_id = fill(trio, "brief")
    trio("topic", "delete", "brief")
    trio("broker", "alter", "--all", "--set", setting)
    wait_until_erased(trio, "brief", topic_id)
    trio("broker", "alter", "--all", "--delete", setting.partition("=")[0])
    line, = (line for broker in ALL for line in trio.log(broker).splitlines() if f"erased, ID {topic_id}" in line)
    assert cause in line


def test_it_survives_a_power_loss_of_all(three, tmp_path):
    notes = tmp_path / "notes"
    three.start(ANY_DISK, env={"LD_PRELOAD": str(SHIM), "DISK_SHIM_NOTES": str(notes),
                               "DISK_SHIM_KEPT": str(tmp_path / power_loss.KEPT)})
    fill(three, "orders")
    commit(three, "billing", "orders", 120)
    three("topic", "delete", "orders")
    for broker in ALL:
        three.local("kill", broker)
    for broker in ALL:
        power_loss.lose_power(notes, three.folder / f"broker-{broker}" / "data", random.Random(SEED + broker))
    three.start()
    assert "belongs to no topic" not in three.log()
    three("topic", "undelete", "orders")
    assert three.consume("orders") == VALUES
    assert committed(three, "billing") == {"orders": 120}


def test_replaced_disks_do_not_bring_back_an_empty_topic(three):
    three.start(ANY_DISK)
    fill(three, "orders")
    erased = fill(three, "scratch")
    three("topic", "delete", "orders", "scratch")
    for broker in (0, 1):
        three.local("kill", broker)
        shutil.rmtree(three.folder / f"broker-{broker}" / "data")
        three.local("start", broker)
        wait_until(lambda: three.voters() == ALL, "the blank node votes again")
    kill_until_fenced(three, 2)
    three("topic", "erase", "scratch")
    assert "have no leader yet" in three("topic", "undelete", "orders", "--timeout", 5, code=TIMEOUT).err

    three.local("start", 2)
    wait_until_healthy(three)
    assert three.consume("orders") == VALUES
    wait_until_erased(three, "scratch", erased)


def test_removing_a_broker_warns_of_deleted_topics(cluster):
    cluster.start(ANY_DISK)
    cluster.local("add")
    cluster("topic", "create", "ledger", "-p", 2)
    removals = [("cluster", "resize", 1, "--dry-run"), ("broker", "decommission", 1, "--dry-run")]
    assert not any(cluster(*removal).err for removal in removals)
    cluster("topic", "delete", "ledger")
    for removal in [*removals, ("broker", "decommission", 1)]:
        assert "their only replicas may be on broker 1 (ledger)" in cluster(*removal).err


def test_a_deletion_warns_if_space_is_too_short_to_keep_the_topic(cluster):
    cluster.start(ANY_DISK)
    for topic in ("roomy", "tight"):
        fill(cluster, topic)
    assert "stay on disk" in cluster("topic", "delete", "roomy").err
    cluster("broker", "alter", "--all", "--set", "deleted.topic.min.free.percent=100")
    for command in (("apply", "-f", "-", "--prune", "topics", "--dry-run"), ("topic", "delete", "tight", "--dry-run"),
                    ("topic", "delete", "tight")):
        err = cluster(*command, stdin="topics: [{name: other}]").err
        assert "tight may be erased within seconds" in err and "stay on disk" not in err
