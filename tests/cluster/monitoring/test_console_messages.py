"""Messages and groups in the console, driven in a browser and verified with librdkafka."""

import base64
import http.client
import json
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from selenium.webdriver.support.select import Select

from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import http_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.browser import Browser

HOUR_MS = 3_600_000
BAD_ORDER = {"key": b"order-\xff\x00", "value": '{"customer": "MÜLLER", "total": -1}'.encode() + b" " * 5000,
             "headers": [("trace", b"\x00\xfe"), ("trace", b"again"), ("empty", b""), ("null", None)]}


@pytest.fixture(scope="module")
def console(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("messages") / "cluster", brokers=3)
    cluster.start("--set", "console.write=true", "--set", "balancer.enable=false")
    yield cluster
    cluster.close()


@pytest.fixture(scope="module")
def browser():
    with Browser() as shared:
        yield shared


def produce(cluster, topic, messages, **config):
    """Each message is a dict of arguments for Producer.produce."""
    failures = []
    producer = Producer({"bootstrap.servers": cluster.address(), "enable.idempotence": True, **config})
    for message in messages:
        producer.produce(topic, on_delivery=lambda error, _: error and failures.append(error), **message)
    assert producer.flush(TIMEOUT_SECONDS) == 0 and not failures


def consumer_of(cluster, group):
    return Consumer({"bootstrap.servers": cluster.address(), "group.id": group, "enable.auto.commit": False,
                     "auto.offset.reset": "earliest"})


def first_message(cluster, group, position):
    consumer = consumer_of(cluster, group)
    consumer.assign([position])
    message = consumer.poll(TIMEOUT_SECONDS)
    consumer.close()
    assert message.error() is None
    return message


def commit(cluster, group, topic, offsets):
    consumer = consumer_of(cluster, group)
    consumer.commit(offsets=[TopicPartition(topic, *entry) for entry in enumerate(offsets)], asynchronous=False)
    consumer.close()


def committed(cluster, group, topic, partitions):
    consumer = consumer_of(cluster, group)
    positions = consumer.committed([TopicPartition(topic, index) for index in range(partitions)], TIMEOUT_SECONDS)
    consumer.close()
    return [position.offset for position in positions]


def api(cluster, path, body=None, **headers):
    """Returns the status and the JSON. With a body, the request is a POST."""
    connection = http.client.HTTPConnection("127.0.0.1", http_port(cluster.port), timeout=60)
    try:
        connection.request("POST" if body else "GET", f"/console/api/{path}", body and json.dumps(body),
                           {"X-Requested-With": "moldau-console", **headers})
        response = connection.getresponse()
        text = response.read().decode()
        return response.status, json.loads(text) if text.startswith("{") else text
    finally:
        connection.close()


def create(cluster, topic, partitions, *options):
    cluster("topic", "create", topic, "-p", partitions, *options)
    wait_until(lambda: len(api(cluster, f"offsets?topic={topic}")[1]["offsets"]) == partitions, "all have leaders")


def visit(browser, cluster, page, *texts):
    browser.open("about:blank")
    browser.open(f"http://127.0.0.1:{http_port(cluster.port)}/console/#/{page}")
    return browser.await_text(*texts)


def press(browser, text):
    """Clicks the last button with that text, which is in the dialog if one is open."""
    wait_until(lambda: browser.driver.find_elements("xpath", f"//button[.='{text}']"), text)[-1].click()


def values(browser):
    return browser.run("return [...document.querySelectorAll('.messages summary > :last-child')]"
                       ".map((cell) => cell.textContent)")


def all_pages(browser, button):
    """The values on this page and on all following pages."""
    found = []
    while True:
        wait_until(lambda: not browser.run("return document.querySelector('[aria-busy]')"), "the page is complete")
        found += values(browser)
        if not browser.driver.find_elements("xpath", f"//button[.='{button}' and not(@disabled)]"):
            return found
        press(browser, button)


def download(browser, folder, button):
    browser.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(folder)})
    press(browser, button)
    files = wait_until(lambda: [file for file in folder.glob("*.jsonl") if file.stat().st_size], "it is saved")
    return [json.loads(line) for line in files[0].read_text(encoding="utf-8").splitlines()]


@pytest.fixture(scope="module")
def orders(console):
    """50 partitions with two bad orders: an old one, and one from the last hour at offset 25 of partition 37."""
    create(console, "orders", 50)
    now = int(time.time() * 1000)
    messages = [{"partition": i % 50, "key": f"order-{i}", "value": f'{{"customer": "Miller", "total": {i}}}',
                 "timestamp": now - (2 * HOUR_MS if i < 500 else HOUR_MS // 6) + i} for i in range(2000)]
    for bad in (3, 25 * 50 + 37):
        messages[bad].update(BAD_ORDER)
    produce(console, "orders", messages, **{"compression.type": "lz4"})
    commit(console, "billing", "orders", [25] * 50)
    return messages


def test_the_bad_order_is_found_copied_and_skipped(console, browser, orders, tmp_path):
    create(console, "rejected", 1)
    visit(browser, console, "topic/orders", "Messages 1 to 50")
    browser.find("input[name=search]").send_keys("müller")
    Select(browser.find("select[name=from]")).select_by_visible_text("last hour")
    press(browser, "Show")
    browser.await_text("Matches 1 to 1 of 1", "Searched 1,500 messages")
    browser.find(".messages summary").click()

    press(browser, "Copy to a topic…")
    browser.find("dialog input[name=topic]").send_keys("rejected")
    press(browser, "Copy")
    browser.await_text("Copied to rejected, partition 0, offset 0")
    press(browser, "Close")
    copy = first_message(console, "check", TopicPartition("rejected", 0, 0))
    assert {"key": copy.key(), "value": copy.value(), "headers": copy.headers()} == BAD_ORDER
    assert copy.timestamp()[1] == orders[25 * 50 + 37]["timestamp"]

    press(browser, "Move a group past it…")
    browser.find("dialog input[name=group]").send_keys("billing")
    press(browser, "Preview")
    browser.await_text("orders-37", "skips 1")
    assert committed(console, "billing", "orders", 50) == [25] * 50
    press(browser, "Reset 1 partition")
    browser.await_text("Reset 1 partition of billing")
    press(browser, "Close")
    assert committed(console, "billing", "orders", 50) == [25] * 37 + [26] + [25] * 12
    assert first_message(console, "billing", TopicPartition("orders", 37)).key() == b"order-1337"

    by_command = console("consume", "orders", "-p", 37, "-e", "-o", "json").json_lines
    assert download(browser, tmp_path, "Download") == [by_command[25]]
    console("produce", "rejected", "--input", "json", stdin=next(tmp_path.glob("*.jsonl")).read_text(encoding="utf-8"))
    second_copy = first_message(console, "check", TopicPartition("rejected", 0, 1))
    assert {"key": second_copy.key(), "value": second_copy.value(), "headers": second_copy.headers()} == BAD_ORDER
    browser.driver.execute_cdp_cmd("Browser.grantPermissions",
                                   {"permissions": ["clipboardReadWrite", "clipboardSanitizedWrite"]})
    press(browser, "Copy value")
    browser.await_text("Copied")
    assert browser.run("return navigator.clipboard.readText()") == BAD_ORDER["value"].decode()
    assert browser.complaints(f"127.0.0.1:{http_port(console.port)}") == []


def test_an_open_message_and_a_preview_fit_a_phone(console, orders):
    with Browser("narrow") as phone:
        visit(phone, console, "topic/orders?search=again&in=headers", "Matches 1 to 2 of 2")
        phone.find(".messages summary").click()
        phone.await_text("Header trace", "Copy as JSON")
        assert phone.complaints(f"127.0.0.1:{http_port(console.port)}") == []
        visit(phone, console, "group/billing", "Lag: ")
        press(phone, "Reset offsets…")
        press(phone, "Preview")
        phone.await_text("reads 25 again", "Reset 50 partitions")
        assert phone.run("const box = document.querySelector('dialog'); return box.scrollWidth <= box.clientWidth")
        phone.picture(ROOT / "build/release/reports/console/narrow-reset.png")


def test_pages_have_each_message_once(console, browser, tmp_path):
    create(console, "skewed", 12, "-c", "retention.ms=-1")
    # Most messages are in one partition, some share a timestamp, and the large ones need several fetches.
    messages = [{"partition": 3 if i % 5 else i % 12, "key": "ann" if i % 2 else "bob", "timestamp": 10**12 + i // 3,
                 "value": f"n-{i}", "headers": [("pad", b"x" * (100_000 if i % 4 == 0 else 1))]} for i in range(170)]
    produce(console, "skewed", messages)
    everything = sorted(message["value"] for message in messages)
    for query, button, step in (("", "Older", -1), ("?from=start", "Newer", 1)):
        visit(browser, console, f"topic/skewed{query}", "Messages 1 to 50")
        found = all_pages(browser, button)
        assert sorted(found) == everything
        times = [int(value[2:]) // 3 for value in found[::step]]
        assert times == sorted(times)
    visit(browser, console, "topic/skewed?key=ann", "Matches 1 to 50")
    assert all_pages(browser, "Older")[:2] == ["n-169", "n-167"]
    browser.await_text("Matches 51 to 85 of 85")
    press(browser, "Newer")
    browser.await_text("Matches 1 to 50")
    saved = download(browser, tmp_path, "Download this page")
    assert [line["value"] for line in saved] == values(browser)[::-1]


def test_paging_continues_after_old_messages_were_deleted(console, browser):
    create(console, "trimmed", 1)
    produce(console, "trimmed", [{"value": str(i)} for i in range(300)])
    visit(browser, console, "topic/trimmed", "Messages 1 to 50")
    console("topic", "trim", "trimmed", "--to", 170, "--yes")
    assert all_pages(browser, "Older") == [str(i) for i in range(299, 169, -1)]
    assert "Incomplete" not in browser.text()


def test_only_committed_messages_are_shown_unless_asked(console, browser):
    create(console, "invoices", 2)
    producer = Producer({"bootstrap.servers": console.address(), "transactional.id": "invoicing"})
    producer.init_transactions(TIMEOUT_SECONDS)
    for value, end in (("committed", producer.commit_transaction), ("aborted", producer.abort_transaction),
                       ("open", producer.flush)):
        producer.begin_transaction()
        producer.produce("invoices", value, partition=1)
        producer.flush(TIMEOUT_SECONDS)
        end(TIMEOUT_SECONDS)
    visit(browser, console, "topic/invoices", "Messages 1 to 1 of 1", "Partition 1: newer messages are hidden")
    assert values(browser) == ["committed"]
    browser.find("input[name=uncommitted]").click()
    press(browser, "Show")
    browser.await_text("Messages 1 to 3 of 3")
    assert values(browser) == ["open", "aborted", "committed"]
    producer.abort_transaction(TIMEOUT_SECONDS)


def test_show_reads_again_and_the_live_tail_follows(console, browser):
    create(console, "live", 2)
    visit(browser, console, "topic/live", "No messages.")
    produce(console, "live", [{"value": "first"}])
    press(browser, "Show")
    browser.await_text("Messages 1 to 1 of 1")
    press(browser, "Live tail")
    browser.await_text("Up to date")
    produce(console, "live", [{"value": "second"}])
    wait_until(lambda: values(browser) == ["second", "first"], "the tail has it")
    press(browser, "Pause")
    browser.await_text("Paused")
    produce(console, "live", [{"value": f"burst-{i}", "partition": 0} for i in range(60)])
    press(browser, "Continue")
    browser.await_text("More arrived here than the live tail shows.")
    assert values(browser) == [f"burst-{i}" for i in range(59, 9, -1)] + ["second", "first"]


def test_a_search_is_stopped_and_continued(console, browser):
    create(console, "long", 1)
    produce(console, "long", [{"value": "needle" if i in (5, 2990) else "hay"} for i in range(3000)])
    visit(browser, console, "topic/long", "Messages 1 to 50")
    # Stops at the first match, however fast the broker is.
    browser.run("""new MutationObserver((_, observer) => {
        if (!document.querySelector('.messages mark')) return;
        observer.disconnect();
        document.querySelector('.bar button').click();
    }).observe(document.body, {childList: true, subtree: true});
    location.hash += '?search=NEEDLE';""")
    browser.await_text("Stopped after 256 messages. The list may be incomplete.")
    assert values(browser) == ["needle"]
    press(browser, "Continue")
    browser.await_text("Matches 1 to 2 of 2", "Searched 3,000 messages")


def test_a_reset_commits_what_was_previewed_or_nothing(console):
    create(console, "jobs", 1, "-c", "retention.ms=-1")
    produce(console, "jobs", [{"value": "job", "timestamp": 10**12 + i} for i in range(10)])
    commit(console, "workers", "jobs", [4])
    for target, offset in (("earliest", 0), ("latest", 10), ("offset&offset=7", 7), ("offset&offset=500", 10),
                           (f"time&time={10**12 + 3}", 3), (f"time&time={10**13}", 10)):
        assert api(console, f"reset-preview?group=workers&to={target}")[1]["partitions"][0]["offset"] == offset, target
    assert api(console, "reset-preview?group=workers&to=time")[0] == 400

    def reset(group="workers", now=4, offset=7, **headers):
        body = {"group": group, "topics": {"jobs": [{"partition": 0, "committed": now, "offset": offset}]}}
        return api(console, "reset", body, **headers)

    assert reset(group="wrokers")[0] == 404
    assert reset(offset=11) == (409, {"error": "jobs-0: offset 11 is outside the log, 0 to 10"})
    assert reset(now=3) == (409, {"error": "jobs-0: the group's offset has changed since the preview"})
    assert reset(Origin="http://other.example")[0] == 403
    member = consumer_of(console, "workers")
    member.subscribe(["jobs"])
    assert member.poll(TIMEOUT_SECONDS).offset() == 4
    refusal = (409, {"error": "the group has 1 active member; stop its consumers before resetting its offsets"})
    assert reset() == api(console, "reset-preview?group=workers&to=latest") == refusal
    member.close()
    wait_until(lambda: api(console, "group?group=workers")[1]["member_count"] == 0, "the member has left")
    assert reset() == (200, {"partitions": 1})
    assert committed(console, "workers", "jobs", 1) == [7]


def test_partitions_without_a_committed_offset_make_the_lag_a_lower_bound(console, browser):
    create(console, "begun", 2)
    produce(console, "begun", [{"value": "x", "partition": i} for i in range(2)])
    commit(console, "starters", "begun", [0])
    visit(browser, console, "group/starters", "Lag: at least 1", "no offset for 1 of its partitions")


def test_a_partition_without_a_leader_is_named(console, browser):
    create(console, "fragile", 3, "-r", 1)
    produce(console, "fragile", [{"value": f"in-{i}", "partition": i} for i in range(3)])
    commit(console, "readers", "fragile", [0, 0, 0])
    lost = next(row["partition"] for row in api(console, "partitions?topic=fragile")[1]["partitions"]
                if row["leader"] == 2)
    console.local("kill", 2)
    try:
        wait_until(lambda: [row["error"] for row in api(console, "group?group=readers")[1].get("partitions", [])
                            if row["error"]] == ["no leader"], "the partition is offline")
        assert api(console, "group?group=readers")[1]["lag"] is None
        visit(browser, console, "topic/fragile", f"Partition {lost} could not be read: no leader.", "1 to 2 of 2")
        assert sorted(values(browser)) == [f"in-{i}" for i in range(3) if i != lost]
        visit(browser, console, "groups?find=READ", "readers", "at least 2")
        visit(browser, console, "group/readers", "Lag: at least 2", "unknown: no leader")
        press(browser, "Reset offsets…")
        press(browser, "Preview")
        browser.await_text("not reset: no leader", "Reset 2 partitions")
    finally:
        console.local("start", 2)


def test_a_cluster_without_groups_has_no_such_group(running):
    assert api(running, "group?group=g") == (404, {"error": "there is no such group"})


def test_copy_and_reset_need_the_users_rights(tmp_path):
    cluster = Cluster(tmp_path / "secured", secure=True)
    cluster.start("--set", "console.write=true")
    login = {"Authorization": f"Basic {base64.b64encode(b'ann:a long secret').decode()}"}
    copy = {"topic": "source", "partition": 0, "offset": 0, "to_topic": "target"}
    reset = {"group": "g", "topics": {"source": [{"partition": 0, "committed": 0, "offset": 1}]}}

    def allow(operation, *resource):
        cluster("acl", "allow", "ann", "--operation", operation, *resource)

    try:
        cluster("topic", "create", "source", "target", "-p", 1)
        cluster.produce("source", ["secret"])
        cluster("consume", "source", "-g", "g", "-e")
        cluster("group", "seek", "g", "source", "--to", "beginning")
        cluster("user", "create", "ann", stdin="a long secret\n")
        allow("describe", "--topic", "source")
        allow("write", "--topic", "target")
        allow("read", "--group", "g")
        wait_until(lambda: api(cluster, "group?group=g", **login)[0] == 200, "the broker has the ACLs")
        assert api(cluster, "scan?topic=source&ranges=0:0:1", **login)[0] == 403
        assert api(cluster, "copy", copy, **login)[0] == 403
        assert api(cluster, "copy", {**copy, "topic": "missing"}, **login)[0] == 403
        assert api(cluster, "reset", reset, **login) == (403, {"error": "source-0: TOPIC_AUTHORIZATION_FAILED"})
        allow("read", "--topic", "source")
        wait_until(lambda: api(cluster, "copy", copy, **login)[0] == 200, "she may copy")
        assert api(cluster, "copy", {**copy, "to_topic": "source"}, **login)[0] == 409
        assert api(cluster, "reset", reset, **login)[0] == 200
        assert cluster.consume("target") == ["secret"]
    finally:
        cluster.close()
