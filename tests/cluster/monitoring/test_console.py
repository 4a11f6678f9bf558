"""The console in a browser, and its access control."""

import base64
import http.client
import json
from types import SimpleNamespace
from urllib.parse import urlencode

import kafka
import pytest
from selenium.webdriver.common.keys import Keys

from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import http_port
from tests.harness.waiting import wait_until
from tests.support.browser import THEMES, Browser
from tests.support.login import Login

MARKUP = "<img src=x onerror=alert(1)> \"'&amp; مرحبا 你好"


@pytest.fixture(scope="module")
def console(tmp_path_factory):
    """Three brokers with a topic, a group and messages whose names and contents are markup."""
    cluster = Cluster(tmp_path_factory.mktemp("console") / "cluster", brokers=3)
    cluster.start("--set", "console.write=true", "--set", "balancer.enable=false")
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
    "": ["All is well.", "Brokers in service", "Broker 2", "Only broker 0", "Consumer lag", "Disk used"],
    "topics": ["orders", "in sync", "1 internal topic is hidden"],
    "topic/orders": ["12345678901234567890", MARKUP, "no value", "00 01 02"],
    "topic/orders/partitions": ["Partition", "in sync"],
    "topic/orders/configuration": ["Only what is set"],
    "groups": [MARKUP, "Stable"],
    "links": ["This cluster copies no other."],
    "timeline": ["The last hour", "Broker 1"],
    "controllers": ["active controller", "voter"],
    "security": ["authorizer.class.name"],
    "broker/1": ["node.id", "configuration file"],
}


@pytest.mark.parametrize("theme", THEMES)
def test_each_page_shows_what_it_should_and_nothing_else(console, theme):
    with Browser(theme) as browser:
        for page, expected in PAGES.items():
            browser.open(url(console, page))
            browser.await_text(*expected)
            assert browser.run("return document.activeElement.tagName") == "H1"
            assert not browser.run("return document.querySelectorAll('img[src=x]').length")
            assert browser.complaints(console.at) == [], page
            browser.picture(ROOT / f"build/release/reports/console/{theme}-{page.replace('/', '-') or 'overview'}.png")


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
        browser.await_text("Part of the name", "classic")
        browser.find("main td a").send_keys(Keys.ENTER)
        browser.await_text("Lag: ", "Read by", "<b>")
        assert browser.run("return document.title").startswith(MARKUP)


def submit(browser, opener, **values):
    """Opens the dialog with that title, types the values and presses its main button."""
    wait_until(lambda: browser.run("""
        const button = [...document.querySelectorAll('main:not([aria-busy]) button')]
            .find((b) => b.ariaLabel === arguments[0]);
        button?.click();
        return Boolean(button)""", opener), f"there is a button '{opener}'")
    for name, value in values.items():
        if name == "operation":
            browser.find(f"dialog [value={value}]").click()
        else:
            browser.find(f"dialog [name={name}]").clear()
            browser.find(f"dialog [name={name}]").send_keys(value)
    browser.find("dialog button.main").click()


def change(browser, opener, **values):
    submit(browser, opener, **values)
    wait_until(lambda: browser.run("return !document.querySelector('dialog')"), f"'{opener}' succeeds")


def get(cluster, path):
    status, body = request(cluster, "GET", f"api/{path}")
    assert status == 200, body
    return json.loads(body)


def test_a_topic_is_created_configured_and_found(console):
    def retention():
        configs = get(console, "configs?topic=Payments")["configs"]
        return next((c["value"], c["source"]) for c in configs if c["name"] == "retention.ms")

    with Browser() as browser:
        browser.open(url(console, "topics"))
        submit(browser, "Create a topic", topic="orders")
        browser.await_text("already exists")
        browser.find("dialog .close").click()
        change(browser, "Create a topic", topic="Payments", partitions="2", configs="retention.ms = 7200000\n")
        assert retention() == ("7200000", "this topic")
        browser.await_text("Payments", "Messages/s")
        browser.open(url(console, "topic/Payments/configuration"))
        change(browser, "Change retention.ms", value="3600000")
        browser.await_text("3600000")
        browser.find("[aria-label='Change retention.ms']").click()
        browser.await_text("removes messages for good", "topic alter Payments --set retention.ms=VALUE --dry-run")
        browser.find("dialog fieldset button:not(.main)").click()
        wait_until(lambda: retention()[1] == "default", "the default is restored")
        browser.open(url(console, "topic/Payments/partitions"))
        change(browser, "Add partitions", partitions="3")
        browser.open(url(console, "topics?find=pAYM"))
        assert "orders" not in browser.await_text("Part of the name", "Payments")
        assert get(console, "topics?topic=Payments")["topics"][0]["partitions"] == 3
        browser.open(url(console, "topics?internal=show"))
        browser.await_text("__consumer_offsets")


def test_topics_have_a_size_a_rate_and_readers(console):
    console("topic", "create", "clicks", "-p", 3, "-r", 3)
    console.produce("clicks", ["x" * 1000] * 30)
    assert get(console, "topic-ends?topic=clicks")["topics"] == {"clicks": 30}
    assert 30_000 < get(console, "topic-sizes?topic=clicks")["topics"]["clicks"] < 60_000, "one replica counts"
    readers = get(console, "topic-readers")
    assert readers["complete"]
    assert (readers["topics"]["orders"]["groups"], readers["topics"]["clicks"]["groups"]) == ([MARKUP], [])
    with Browser() as browser:
        def rate():
            return browser.run("return document.querySelector('main td:nth-child(6)')?.innerText")

        browser.open(url(console, "topics?find=clicks"))
        wait_until(lambda: rate() == "0", "the topic is idle")
        console.produce("clicks", ["x"] * 30)
        wait_until(lambda: rate()[-1].isdigit() and rate() != "0", "it has a rate")
        browser.open(url(console, "topics"))
        browser.await_text(MARKUP, "kB")


def test_every_broker_has_the_history_of_a_group(console):
    """Only one of the brokers coordinates the group."""
    path = f"group-chart?{urlencode({'group': MARKUP})}"
    lag = get(console, f"group?{urlencode({'group': MARKUP})}")["lag"]
    for broker in range(3):
        other = SimpleNamespace(at=f"127.0.0.1:{http_port(console.port + broker)}")
        wait_until(lambda at=other: [p["lag"] for p in get(at, path)["points"][-1:]] == [lag], "the lag is sampled")
        assert get(other, "charts")["lag_covers_cluster"]


def test_a_chart_has_gaps_where_it_has_no_values(console):
    lags = {15: 1, 14: 2, 13: None, 12: 3, 11: 4, 2: 5, 1: 6}
    others = ["bytes_in", "bytes_out", "produce_p50_us",
              *(f"{name}_p99_us" for name in ("produce", "queue", "append", "sync", "followers", "response"))]
    points = [{"ago_ms": 60_000 * minutes, "lag": lag, **dict.fromkeys(others)} for minutes, lag in lags.items()]
    with Browser() as browser:
        browser.open(url(console, "security"))
        path, text = browser.run("""return import('./charts.js').then(({brokerCharts}) => {
            const chart = brokerCharts(arguments[0]).lastChild;
            return [chart.querySelector('path').getAttribute('d'), chart.textContent] })""",
            {"broker": 7, "interval_ms": 60_000, "lag_covers_cluster": False, "points": points})
    assert [part.count("L") for part in path.split("M")[1:]] == [1, 1, 1]
    assert "with a replica on broker 7" in text
    assert path.startswith("M0 ") and "15 min ago" in text


def test_the_load_shows_unknown_values_as_unknown_and_names_as_text(console):
    broker = {"broker": 7, "state": "away", "replicas": 3, "leaders": 0, "bytes": None, "bytes_in_per_second": None,
              "bytes_out_per_second": None, "disk_total_bytes": None, "disk_free_bytes": None}
    stall = {"topic": MARKUP, "partition": 0, "broker": 7, "constraint": "no-room", "message": MARKUP}
    status = {"state": "stalled", "detail": MARKUP, "brokers": [broker], "moves": [], "move_count": 0,
              "planned_count": 0, "remaining_bytes": None, "stalls": [stall], "stall_count": 120}
    with Browser() as browser:
        browser.open(url(console))
        text, images = browser.run("""return import('./balance.js').then(({ balancePanel }) => {
            const panel = balancePanel(arguments[0]);
            return [panel.textContent, panel.querySelectorAll('img').length] })""", status)
    assert (text.count("unknown"), text.count(MARKUP), images) == (4, 3, 0)
    assert "1 of 120" in text


def test_a_lost_broker_is_reported(console):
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


def green(browser):
    """Counts the elements in the color that means healthy."""
    return browser.run("""
        const probe = document.body.appendChild(Object.assign(document.createElement('i'), {className: 'badge good'}));
        const good = getComputedStyle(probe).color;
        probe.remove();
        return [...document.querySelectorAll('main *')].map((one) => getComputedStyle(one))
            .filter((style) => [style.color, style.borderLeftColor].includes(good)).length""")


def test_nothing_is_green_without_a_majority_or_without_the_broker(console):
    banner = "Pages show the last known state."
    with Browser() as browser:
        browser.open(url(console, "topics"))
        browser.await_text("in sync")
        assert green(browser) > 0
        for broker in (1, 2):
            console.local("pause", broker, "--machine")
        try:
            browser.await_text(banner)
            assert green(browser) == 0
            browser.open(url(console))
            text = browser.await_text(banner, "No controller is active.", "brokers and partitions is unknown")
            assert "Nothing is refused" not in text and " of 3" not in text and green(browser) == 0
            browser.open(url(console, "controllers"))
            browser.await_text("Start a majority of the voters: node 0")
        finally:
            for broker in (1, 2):
                console.local("resume", broker)
        browser.open(url(console))
        assert banner not in browser.await_text("All is well.")
        browser.driver.set_network_conditions(offline=True, latency=0, throughput=0)
        assert "All is well." not in browser.await_text("No contact with the broker since")
        assert green(browser) == 0
        browser.driver.delete_network_conditions()
        browser.await_text("All is well.")


def request(cluster, method, path, body=None, **headers):
    """Returns the response's status and body."""
    connection = http.client.HTTPConnection(cluster.at, timeout=60)
    try:
        connection.request(method, f"/console/{path}", body, {name.replace("_", "-"): v for name, v in headers.items()})
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def test_other_sites_neither_read_nor_write(console):
    message = json.dumps({"topic": "orders", "value": base64.b64encode(b"forged").decode()})
    required_header = {"X_Requested_With": "moldau-console"}
    assert request(console, "POST", "api/produce", message)[0] == 403
    assert request(console, "POST", "api/produce", message, Origin="http://evil.example", **required_header)[0] == 403
    assert request(console, "POST", "api/topics", message, **required_header)[0] == 405
    assert request(console, "GET", "api/topics", Host="evil.example")[0] == 403
    assert request(console, "GET", "api/topics")[0] == 200
    assert "forged" not in console.consume("orders")
    assert request(console, "POST", "api/produce", "{", **required_header)[0] == 400
    assert request(console, "POST", "api/produce", "x" * (1 << 20 | 1), **required_header)[0] == 413


WRITES = ("produce", "copy", "reset", "create-topic", "configure-topic", "add-partitions", "set-password",
          "delete-password", "create-acl", "delete-acl")


@pytest.mark.parametrize("route", WRITES)
def test_every_change_is_guarded(console, route):
    required_header = {"X_Requested_With": "moldau-console"}
    rebound = {"Host": "evil.example:9644", "Origin": "http://evil.example:9644"}
    for headers, reason in (({}, "X-Requested-With"),
                            ({**required_header, "Origin": "http://evil.example"}, "may not write"),
                            ({**required_header, "Origin": "null"}, "may not write"),
                            ({**required_header, **rebound}, "console.hosts")):
        status, body = request(console, "POST", f"api/{route}", "{}", **headers)
        assert status == 403 and reason in body, headers
    for method in ("GET", "OPTIONS"):
        assert request(console, method, f"api/{route}?topic=forged", **required_header)[0] == 405
    status, body = request(console, "POST", f"api/{route}", "{}", **required_header)
    needs_login = "password" in route or "acl" in route
    assert (status, "authorizer.class.name" in body) == ((403, True) if needs_login else (400, False))


@pytest.mark.parametrize(("fields", "reason"), [
    ({"topic": "a b"}, "a b"), ({"topic": "x" * 100_000}, ""), ({"partitions": 0}, "partitions must be"),
    ({"replicas": 65_537}, "replicas must be"), ({"replicas": 4}, "eplication factor"),
    ({"configs": {"retention.ms": 5}}, "must be a string"), ({"configs": {"retention.sm": "5"}}, "retention.sm")])
def test_a_bad_topic_is_refused_with_the_reason(console, fields, reason):
    body = json.dumps({"topic": "bad", **fields})
    status, response = request(console, "POST", "api/create-topic", body, X_Requested_With="moldau-console")
    assert status == 400 and reason in response


def test_without_console_write_it_only_reads(running):
    running.at = f"127.0.0.1:{http_port(running.port)}"
    for route in WRITES:
        assert request(running, "POST", f"api/{route}", "{}", X_Requested_With="moldau-console")[0] == 405
    assert json.loads(request(running, "GET", "api/visitor")[1])["write"] is False


@pytest.fixture(scope="module")
def secured(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", secure=True)
    cluster.start("--set", "console.write=true")
    cluster.at = f"127.0.0.1:{http_port(cluster.port)}"
    yield cluster
    cluster.close()


def basic(user, password):
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


def logged_in(cluster, user, password):
    def call(path, method="GET", body=None):
        return request(cluster, method, f"api/{path}", body, Authorization=basic(user, password),
                       X_Requested_With="moldau-console")
    return call


def test_users_see_only_what_their_acls_allow(secured):
    cluster = secured
    for topic in ("orders", "secrets"):
        cluster("topic", "create", topic)
        cluster("produce", topic, stdin="hello\n")
    cluster("user", "create", "ann", stdin="ann's secret\n")
    cluster("acl", "allow", "ann", "--operation", "read", "--topic", "orders")
    assert request(cluster, "GET", "")[0] == 401
    call = logged_in(cluster, "ann", "ann's secret")
    wait_until(lambda: call("visitor")[0] == 200, "the broker knows her")
    assert [t["topic"] for t in json.loads(call("topics")[1])["topics"]] == ["orders"]
    for route in ("topic-ends", "topic-readers"):
        assert list(json.loads(call(route)[1])["topics"]) == ["orders"]
    assert len(json.loads(call("messages?topic=orders&partition=0")[1])["messages"]) == 1
    for refused in ("overview", "timeline", "controllers", "configs?topic=orders", "charts", "group-chart?group=g",
                    "topic-sizes", "users", "acls", "messages?topic=secrets&partition=0"):
        assert call(refused)[0] == 403, refused
    status, reason = call("produce", "POST", json.dumps({"topic": "orders", "value": ""}))
    assert status == 409 and "authorization" in reason.lower()
    # Without the right to write, an existing topic or partition is indistinguishable from a missing one.
    for target in ({"topic": "secrets"}, {"topic": "secrets", "partition": 7}, {"topic": "secreta"}):
        response = call("produce", "POST", json.dumps({**target, "value": ""}))
        assert response == (status, reason.replace("orders", target["topic"])), target
    cluster("acl", "allow", "ann", "--operation", "write", "--topic", "*")
    wait_until(lambda: call("produce", "POST", '{"topic": "secrets"}')[0] == 200, "she may write")
    assert call("produce", "POST", '{"topic": "secreta"}')[0] == 404
    assert call("produce", "POST", '{"topic": "secrets", "partition": 7}')[0] == 404


def test_users_and_acls_are_changed_with_the_rights_of_the_user(secured):
    admin = Login(secured.folder / "client.properties")
    acl = {"principal": "User:bob", "host": "*", "permission": "ALLOW", "operation": "ALL",
           "resource_type": "TOPIC", "resource": "invoices", "pattern_type": "LITERAL"}
    credential = {"user": "admin", "mechanism": admin.mechanism, "password": "taken over"}
    with Browser() as browser:
        browser.driver.execute_cdp_cmd("Network.setExtraHTTPHeaders",
                                       {"headers": {"Authorization": basic(admin.user, admin.password)}})
        browser.open(url(secured, "security?find=BOB"))
        change(browser, "Create a user", user="bob", password="first", again="first")
        change(browser, "Change the password of bob", password="zwölf", again="zwölf")
        assert logged_in(secured, "bob", "first")("visitor")[0] == 401
        bob = logged_in(secured, "bob", "zwölf")
        for route, body in (("create-topic", {"topic": "invoices"}), ("create-acl", acl), ("delete-acl", acl),
                            ("set-password", credential), ("delete-password", credential),
                            ("configure-topic", {"topic": "invoices", "configs": {"retention.ms": "1"}}),
                            ("add-partitions", {"topic": "invoices", "partitions": 9})):
            assert bob(route, "POST", json.dumps(body))[0] == 403, route
        change(browser, "Create an ACL", principal="bob", resource="invoices", operation="CREATE")
        browser.await_text("create on topic invoices")
        assert bob("create-topic", "POST", '{"topic": "invoices"}')[0] == 200
        as_admin = logged_in(secured, admin.user, admin.password)
        assert as_admin("delete-acl", "POST", json.dumps({**acl, "operation": "ANY"}))[0] == 400
        assert as_admin("delete-acl", "POST", json.dumps(acl))[0] == 404
        change(browser, "Delete an ACL of User:bob")
        browser.await_text("No ACL was found.")
        change(browser, "Delete the user bob")
        browser.await_text("No user was found.")
        assert bob("visitor")[0] == 401
        assert browser.complaints(secured.at) == []

    def trail():
        events = secured("audit", "-o", "json", "--resource", "topic:invoices").json_lines
        return {(event["principal"], event["operation"], event["outcome"]) for event in events}

    expected = {("User:bob", "CreateTopics", "denied"), ("User:admin", "CreateAcls", "succeeded"),
                ("User:bob", "CreateTopics", "succeeded"), ("User:admin", "DeleteAcls", "succeeded")}
    wait_until(lambda: expected <= trail(), "the audit trail has the changes")
