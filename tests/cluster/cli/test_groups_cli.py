"""Consumer groups and share groups in `moldau group`, `moldau consume --share`, the console and the metrics."""

import json
import os
import subprocess
import urllib.request

import pytest

from tests.harness.command import ERROR, OK, TIMEOUT, USAGE, environment
from tests.harness.local import Cluster
from tests.harness.paths import BINARY, ROOT
from tests.harness.ports import http_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.browser import Browser
from tests.support.cluster_state import health
from tests.support.web import Metrics, get_json
from tests.support.wire import Body

BROKERS = range(3)
NOT_READY = (14, 15, 16)


@pytest.fixture(scope="module")
def groups(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("groups") / "cluster", brokers=len(BROKERS))
    cluster.start("--set=console.write=true", "--set=offsets.topic.num.partitions=3",
                  "--set=share.coordinator.state.topic.num.partitions=3",
                  "--set=group.consumer.session.timeout.ms=600000",
                  "--set=group.consumer.max.session.timeout.ms=600000",
                  "--set=group.consumer.assignment.interval.ms=0", "--set=group.share.assignment.interval.ms=0")
    yield cluster
    cluster.close()


def describe(cluster, group):
    return cluster("group", "describe", group, "-o", "json").json[0]


def join(cluster, group, member, topic):
    """Adds a static member of the consumer protocol, which sends no further heartbeat."""
    request = (Body("ConsumerGroupHeartbeat", 1).string(group, member).i32(0).string(f"pod-{member}", None).i32(300_000)
               .array([topic], Body.string).string(None, None).array([]).tags())

    def is_accepted(broker):
        with cluster.connect(broker) as connection:
            response = connection.call(request)
        response.i32()
        error = response.i16()
        assert error == 0 or error in NOT_READY
        return error == 0

    wait_until(lambda: any(is_accepted(broker) for broker in BROKERS), f"{member} has joined")


def queue(cluster, name, count, partitions=1):
    """Creates a topic with numbered messages, and a share group of the same name at its beginning."""
    cluster("topic", "create", name, "-p", partitions)
    cluster("produce", name, "-K", ":", stdin="".join(f"{i}:{i}\n" for i in range(count)))
    cluster("group", "seek", name, name, "--share", "--to", "beginning")


def take(cluster, name, *arguments):
    return cluster("consume", name, "--share", name, *arguments).out.split()


def test_a_stuck_rebalance_names_the_member_that_holds_it_up(groups):
    groups("topic", "create", "orders", "-p", 2)
    groups("group", "seek", "billing", "orders", "--to", "beginning")
    groups.produce("orders", ["a", "b", "c"])
    join(groups, "billing", "a", "orders")
    join(groups, "billing", "b", "orders")

    group = describe(groups, "billing")
    assert (group["type"], group["state"], group["protocol"], group["lag"]) == ("consumer", "Reconciling", "uniform", 3)
    holder, waiter = sorted(group["members"], key=lambda member: member["member"])
    assert holder["epoch"] < waiter["epoch"] == group["epoch"] == group["assignment_epoch"]
    [moving] = [f"orders-{row['partition']}" for row in waiter["target"]]
    statuses = [f"giving up {moving}", f"waits for {moving}, which pod-a still has"]
    assert [holder["status"], waiter["status"]] == statuses
    assert [row["member"] for row in group["partitions"]] == ["a", "a"]
    assert statuses[1] in groups("group", "describe", "billing").out
    assert "has 2 members" in groups("group", "seek", "billing", "--to", "end", code=ERROR).err
    assert "Stop its consumers" in groups("group", "delete", "billing", "--topic", "orders", code=ERROR).err

    for broker in BROKERS:
        shown = get_json(groups, "/console/api/group?group=billing", broker)
        assert sorted(member["status"] for member in shown["members"]) == statuses
    with Browser() as browser:
        at = f"127.0.0.1:{http_port(groups.port)}"
        browser.open(f"http://{at}/console/#/group/billing")
        browser.await_text("Consumer group, epoch", *statuses)
        browser.picture(ROOT / "build/release/reports/console/rebalancing-group.png")
        browser.find("a[href$='/configuration']").click()
        browser.await_text("Configuration of billing")
        assert browser.complaints(at) == []

    [metrics] = [m for m in (Metrics(groups, broker) for broker in BROKERS)
                 if m("kafka_consumergroup_members", consumergroup="billing") == 2]
    prefix = "kafka_server_groupcoordinatormetrics_"
    assert metrics(prefix + "groupcount", protocol="consumer", state="reconciling") == 1
    assert metrics(prefix + "consumer_group_rebalance_total") == 1, "the second has not ended"
    assert metrics("moldau_consumergroup_rebalancing", consumergroup="billing") == 1
    assert metrics("kafka_consumergroup_lag", consumergroup="billing", topic="orders", partition="0") is not None


def test_a_queue_hands_out_each_message_once(groups):
    queue(groups, "jobs", 30, partitions=3)
    first = take(groups, "jobs", "-n", 7)
    group = describe(groups, "jobs")
    assert (group["type"], group["state"], group["lag"], group["lag_is_exact"]) == ("share", "Empty", 23, True)
    [listed] = [row for row in groups("group", "list", "-o", "json").json if row["group"] == "jobs"]
    assert (listed["type"], listed["lag"]) == ("share", 23)
    rest = groups("consume", "jobs", "--share", "jobs", "--exit", "-o", "json").json_lines
    assert sorted(map(int, first + [record["value"] for record in rest])) == list(range(30))
    assert {record["delivery_count"] for record in rest} == {1}
    assert describe(groups, "jobs")["lag"] == 0

    groups("group", "seek", "jobs", "--to", "-1")
    assert len(take(groups, "jobs", "--exit")) == 3
    groups("group", "delete", "jobs", "--topic", "jobs")
    assert describe(groups, "jobs")["partitions"] == []
    groups("group", "delete", "jobs")
    assert "no group" in groups("group", "describe", "jobs", code=ERROR).err


def test_released_messages_return_until_the_limit_and_rejected_ones_do_not(groups):
    queue(groups, "flaky", 2)
    groups("group", "config", "flaky", "--set", "share.delivery.count.limit=3")
    limit = {"name": "share.delivery.count.limit", "value": "3", "source": "group"}
    for broker in BROKERS:
        wait_until(lambda b=broker: limit in groups("group", "config", "flaky", "-o", "json", to=b).json, "it is set")
    assert take(groups, "flaky", "-n", 1, "--ack", "reject") == ["0"]
    assert take(groups, "flaky", "--exit", "--ack", "release", "-f", "%s/%d\\n") == ["1/1", "1/2", "1/3"]
    groups("group", "config", "flaky", "--set", "share.delivery.count.limit=many", code=ERROR)


def test_a_missing_dead_letter_topic_is_pointed_out(groups):
    configure = ("group", "config", "misspelled", "--set", "errors.deadletterqueue.topic.name=dlq.later")
    assert "'dlq.later' does not exist" in groups(*configure).err
    groups("topic", "create", "dlq.later")
    assert groups(*configure).err == ""


def test_a_blocked_queue_shows_its_cause_until_it_is_repaired(groups):
    queue(groups, "stuck", 2)
    groups("topic", "create", "dlq.stuck", "-p", 1, "--set", "errors.deadletterqueue.group.enable=true",
           "--set", "cleanup.policy=compact")
    for broker in BROKERS:  # a broker responds once it has applied the change
        groups("group", "config", "stuck", "--set", "errors.deadletterqueue.topic.name=dlq.stuck", to=broker)
    take(groups, "stuck", "-n", 1, "--ack", "reject")

    [blocked] = wait_until(lambda: health(groups)["blocked_queues"], "the status names the queue")
    cause = blocked.pop("cause")
    assert blocked == {"group": "stuck", "topic": "stuck", "partition": 0}
    assert cause.startswith("dead letters can't be written to dlq.stuck: INVALID_RECORD") and "compacted" in cause
    line = f"share group stuck is blocked in stuck-0: {cause}"
    assert line in groups("cluster", "status", code=ERROR).err
    assert line in groups("group", "describe", "stuck").out
    assert describe(groups, "stuck")["partitions"][0]["blocked_by"] == cause
    assert get_json(groups, "/console/api/group?group=stuck")["partitions"][0]["blocked_by"] == cause
    labels = {"sharegroup": "stuck", "error": "INVALID_RECORD"}
    assert {Metrics(groups, b)("moldau_share_blocked_partitions", **labels) for b in BROKERS} == {1, None}

    groups("group", "config", "stuck", "--delete", "errors.deadletterqueue.topic.name")
    wait_until(lambda: not health(groups)["blocked_queues"], "the queue continues")
    assert describe(groups, "stuck")["partitions"][0]["blocked_by"] is None


def test_an_empty_format_warns_that_messages_are_accepted(groups):
    queue(groups, "unseen", 1)
    assert "still acknowledged" in groups("consume", "unseen", "--share", "unseen", "-n", 1, "-f", "").err


def test_messages_that_could_not_be_printed_are_not_accepted(groups):
    queue(groups, "unread", 2)
    with open("/dev/full", "wb") as full:
        command = [BINARY, "consume", "unread", "--share", "unread", "-b", groups.address()]
        failed = subprocess.run(command, stdout=full, stderr=subprocess.PIPE, env=environment(), check=False,
                                timeout=TIMEOUT_SECONDS)
    assert failed.returncode == ERROR and b"can't be written" in failed.stderr
    assert take(groups, "unread", "-n", 2, "-f", "%s/%d\\n") == ["0/2", "1/2"]

    read_end, write_end = os.pipe()
    os.close(read_end)
    assert subprocess.run(command, stdout=write_end, env=environment(), check=False,
                          timeout=TIMEOUT_SECONDS).returncode == OK
    os.close(write_end)
    assert describe(groups, "unread")["members"] == []
    groups("consume", "unread", "--share", "unread", "--timeout", 0.5, code=TIMEOUT)


def test_the_types_of_groups_are_not_mixed_up(groups):
    groups.produce("plain", ["a"])
    groups("group", "seek", "old", "plain", "--to", "beginning")
    assert "not a share group" in groups("consume", "plain", "--share", "old", code=ERROR).err
    assert "classic group" in groups("group", "seek", "old", "plain", "--share", "--to", "end", code=ERROR).err
    queue(groups, "queued", 1)
    assert "with --share" in groups("consume", "queued", "-g", "queued", code=ERROR).err
    for options in (["--grep", "a"], ["-g", "old"], ["--from", "beginning"], ["-p", 0]):
        groups("consume", "plain", "--share", "new", *options, code=USAGE)
    groups("consume", "plain", "--ack", "reject", code=USAGE)
    groups("group", "delete", "old", "--topic", "plain")
    assert "no group" in groups("group", "describe", "old", code=ERROR).err


def test_the_console_shows_and_resets_a_share_group(groups):
    queue(groups, "mails", 5)
    take(groups, "mails", "-n", 2)
    for broker in BROKERS:
        shown = get_json(groups, "/console/api/group?group=mails", broker)
        assert (shown["type"], shown["lag"], shown["partitions"][0]["committed"]) == ("share", 3, 2)
    readers = get_json(groups, "/console/api/topic-readers?topic=mails")
    assert readers["complete"] and readers["topics"]["mails"]["groups"] == ["mails"]
    body = {"group": "mails", "topics": {"mails": [{"partition": 0, "committed": 2, "offset": 4}]}}
    reset = urllib.request.Request(f"http://127.0.0.1:{http_port(groups.port)}/console/api/reset",
                                   json.dumps(body).encode(), {"X-Requested-With": "moldau-console"})
    with urllib.request.urlopen(reset, timeout=TIMEOUT_SECONDS) as response:
        assert json.load(response) == {"partitions": 1}
    assert take(groups, "mails", "-n", 1) == ["4"]


def test_a_queue_is_read_on_after_a_broker_is_killed(groups):
    """Runs last, as it leaves a broker dead."""
    queue(groups, "failover", 6, partitions=3)
    with subprocess.Popen([BINARY, "consume", "failover", "--share", "failover", "-b", groups.address()],
                          stdout=subprocess.PIPE, env=environment(), text=True) as consumer:
        try:
            seen = {consumer.stdout.readline().strip() for _ in range(6)}
            groups.local("kill", 1)
            groups("produce", "failover", "-K", ":", stdin="".join(f"{i}:{i}\n" for i in range(6, 18)))
            while len(seen) < 18:
                line = consumer.stdout.readline()
                assert line, "the consumer has ended"
                seen.add(line.strip())
        finally:
            consumer.terminate()
        assert consumer.wait(TIMEOUT_SECONDS) == OK


def test_the_list_counts_an_assigned_topic_without_commits(groups):
    groups("topic", "create", "done", "waiting")
    groups.produce("waiting", ["a"])
    groups("group", "seek", "behind", "done", "--to", "end")
    join(groups, "behind", "a", "waiting")
    [listed] = [row for row in groups("group", "list", "-o", "json").json if row["group"] == "behind"]
    assert not listed["lag_is_exact"] and not describe(groups, "behind")["lag_is_exact"]
