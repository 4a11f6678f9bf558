"""The console in a browser, and who may use it."""

import base64
import http.client
import json

import pytest
from browser import LOOKS, Browser
from conftest import ROOT, Cluster, wait_until
from ports import http_port
from selenium.webdriver.common.keys import Keys

import kafka

MARKUP = "<img src=x onerror=alert(1)> \"'&amp; مرحبا 你好"


@pytest.fixture(scope="module")
def console(tmp_path_factory):
    """Three brokers with a topic, a group and messages whose names and texts are markup."""
    cluster = Cluster(tmp_path_factory.mktemp("console") / "cluster", brokers=3)
    cluster.start("--set", "console.write=true")
    cluster("topic", "create", "orders", "-p", 2, "-r", 3)
    producer = kafka.KafkaProducer(bootstrap_servers=cluster.address())
    values = [(0, b'{"id": 12345678901234567890}'), (0, MARKUP.encode()), (1, b"\x00\x01\x02"), (1, None)]
    for partition, value in values:
        producer.send("orders", value, key=MARKUP.encode(), partition=partition, headers=[(MARKUP, b"<i>")])
    producer.flush()
    consumer = kafka.KafkaConsumer("orders", bootstrap_servers=cluster.address(), group_id=MARKUP, client_id="<b>",
                                   auto_offset_reset="earliest", enable_auto_commit=False)
    next(consumer)
    consumer.commit()
    cluster.at = f"127.0.0.1:{http_port(cluster.port)}"
    yield cluster
    consumer.close(autocommit=False)
    cluster.close()


def url(cluster, page=""):
    return f"http://{cluster.at}/console/#/{page}"


PAGES = {
    "": ["All is well.", "Brokers in service", "Broker 2"],
    "topics": ["orders", "in sync"],
    "topic/orders": ["12345678901234567890", MARKUP, "no value", "00 01 02"],
    "topic/orders/partitions": ["Partition", "in sync"],
    "topic/orders/configuration": ["Only what is set"],
    "groups": [MARKUP, "Stable"],
    "timeline": ["The last hour", "Broker 1"],
    "controllers": ["active controller", "voter"],
    "broker/1": ["node.id", "configuration file"],
}


@pytest.mark.parametrize("look", LOOKS)
def test_each_page_shows_what_it_should_and_nothing_else(console, look):
    with Browser(look) as browser:
        for page, expected in PAGES.items():
            browser.open(url(console, page))
            browser.await_text(*expected)
            assert browser.run("return document.activeElement.tagName") == "H1"
            assert not browser.run("return document.querySelectorAll('img[src=x]').length")
            assert browser.complaints(console.at) == [], page
            browser.picture(ROOT / f"build/release/reports/console/{look}-{page.replace('/', '-') or 'overview'}.png")


def test_a_message_is_written_and_found(console):
    with Browser() as browser:
        browser.open(url(console, "topic/orders"))
        browser.await_text("Write a message")
        browser.find("details summary").click()
        browser.find("form.form input[name=key]").send_keys("a key")
        browser.find("form.form textarea[name=value]").send_keys("<b>new</b>")
        browser.find("form.form button").click()
        browser.await_text("Written to partition", "<b>new</b>")
        browser.find("form[role=search] input[name=key]").send_keys("a key", Keys.ENTER)
        found = wait_until(lambda: browser.run(
            "const all = document.querySelectorAll('.messages summary');"
            "return location.hash.includes('key=') && all.length === 1 && all[0].innerText"), "it is the only one")
        assert "<b>new</b>" in found
        assert browser.complaints(console.at) == []
    assert "<b>new</b>" in console.consume("orders")


def test_the_keyboard_is_enough(console):
    with Browser() as browser:
        browser.open(url(console))
        browser.await_text("All is well.")
        browser.find("#pages a[href='#/groups']").send_keys(Keys.ENTER)
        browser.await_text("Consumer groups")
        browser.find("main td a").send_keys(Keys.ENTER)
        browser.await_text("Lag: ", "Read by", "<b>")
        assert browser.run("return document.title").startswith(MARKUP)


def test_a_lost_broker_is_told_of(console):
    with Browser() as browser:
        browser.open(url(console))
        browser.await_text("All is well.")
        console.local("kill", 2)
        browser.await_text("Broker 2 is out of service.", "moldau broker decommission ID",
                           "Broker 2 is out of service: it does not answer")
        browser.open(url(console, "timeline"))
        browser.await_text("as broker 2 is out of service")
        browser.picture(ROOT / "build/release/reports/console/light-lost-broker.png")
        console.local("start", 2)
        browser.await_text("broker 2 is back in sync")


def request(cluster, method, path, body=None, **headers):
    """Status and answer."""
    connection = http.client.HTTPConnection(cluster.at, timeout=60)
    try:
        connection.request(method, f"/console/{path}", body, {name.replace("_", "-"): v for name, v in headers.items()})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def test_other_sites_neither_read_nor_write(console):
    message = json.dumps({"topic": "orders", "value": base64.b64encode(b"forged").decode()})
    ours = {"X_Requested_With": "moldau-console"}
    assert request(console, "POST", "api/produce", message)[0] == 403
    assert request(console, "POST", "api/produce", message, Origin="http://evil.example", **ours)[0] == 403
    assert request(console, "POST", "api/topics", message, **ours)[0] == 405
    assert request(console, "GET", "api/topics", Host="evil.example")[0] == 403
    assert request(console, "GET", "api/topics")[0] == 200
    assert "forged" not in console.consume("orders")
    assert request(console, "POST", "api/produce", "{", **ours)[0] == 400
    assert request(console, "POST", "api/produce", "x" * (1 << 20 | 1), **ours)[0] == 413


def test_without_console_write_it_only_reads(running):
    running.at = f"127.0.0.1:{http_port(running.port)}"
    assert request(running, "POST", "api/produce", "{}", X_Requested_With="moldau-console")[0] == 405
    assert json.loads(request(running, "GET", "api/visitor")[1])["write"] is False


def test_users_see_what_they_may(tmp_path):
    cluster = Cluster(tmp_path / "secured", secure=True)
    cluster.start("--set", "console.write=true")
    cluster.at = f"127.0.0.1:{http_port(cluster.port)}"
    try:
        for topic in ("orders", "secrets"):
            cluster("topic", "create", topic)
            cluster("produce", topic, stdin="hello\n")
        cluster("user", "create", "ann", stdin="ann's secret\n")
        cluster("acl", "allow", "ann", "--operation", "read", "--topic", "orders")
        assert request(cluster, "GET", "")[0] == 401
        login = base64.b64encode(b"ann:ann's secret").decode()

        def ask(path, method="GET", body=None):
            return request(cluster, method, f"api/{path}", body, Authorization=f"Basic {login}",
                           X_Requested_With="moldau-console")

        wait_until(lambda: ask("visitor")[0] == 200, "the broker knows her")
        assert [t["topic"] for t in json.loads(ask("topics")[1])["topics"]] == ["orders"]
        assert len(json.loads(ask("messages?topic=orders&partition=0")[1])["messages"]) == 1
        for refused in ("overview", "timeline", "controllers", "configs?topic=orders",
                        "messages?topic=secrets&partition=0"):
            assert ask(refused)[0] == 403, refused
        status, why = ask("produce", "POST", json.dumps({"topic": "orders", "value": ""}))
        assert status == 409 and "authorization" in why.lower()
        # Without the right to write, a topic or partition that exists looks like one that does not.
        for target in ({"topic": "secrets"}, {"topic": "secrets", "partition": 7}, {"topic": "secreta"}):
            answer = ask("produce", "POST", json.dumps({**target, "value": ""}))
            assert answer == (status, why.replace("orders", target["topic"])), target
        cluster("acl", "allow", "ann", "--operation", "write", "--topic", "*")
        wait_until(lambda: ask("produce", "POST", '{"topic": "secrets"}')[0] == 200, "she may write")
        assert ask("produce", "POST", '{"topic": "secreta"}')[0] == 404
        assert ask("produce", "POST", '{"topic": "secrets", "partition": 7}')[0] == 404
    finally:
        cluster.close()
