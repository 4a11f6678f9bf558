"""Subjects and decoded messages in the console."""

import base64
import http.client
import json
from collections.abc import Iterator
from typing import Any

import pytest
from selenium.webdriver.support.select import Select

from tests.cluster.security.rights_rows import SUBJECT_ROUTES
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import http_port
from tests.support.browser import Browser
from tests.support.schema_registry import avro_record, registry_of

SETTINGS: list[str] = []
MARKUP = "<img src=x>/100%"


def fill(cluster: Cluster) -> None:
    registry = registry_of(cluster)
    for fields in (["item"], ["item", "coupon"], ["item", "note"]):
        registry.register("orders-value", avro_record("Order", *fields))
    registry.register(MARKUP, json.dumps({"type": "string", "description": MARKUP}), "JSON")
    cluster("topic", "create", "orders", "-p", 1)
    cluster.produce("orders", ['{"item": "green tea"}', json.dumps({"note": "x" * 5000 + " the end"})],
                    "--value-schema", "latest")


def api(cluster: Cluster, path: str, user: str | None = None) -> tuple[int, Any]:
    connection = http.client.HTTPConnection("127.0.0.1", http_port(cluster.port), timeout=60)
    login = {"Authorization": "Basic " + base64.b64encode(f"{user}:a secret".encode()).decode()} if user else {}
    try:
        connection.request("GET", f"/console/api/{path}", headers=login)
        response = connection.getresponse()
        return response.status, json.loads(response.read())
    finally:
        connection.close()


@pytest.fixture(scope="module")
def filled(broker: Cluster) -> Cluster:
    fill(broker)
    return broker


@pytest.mark.parametrize("theme", ["light", "narrow"])
def test_pages(filled: Cluster, theme: str) -> None:
    host = f"localhost:{http_port(filled.port)}"
    pictures = ROOT / "build/release/reports/console"
    with Browser(theme) as browser:
        browser.open(f"http://{host}/console/#/schemas")
        browser.await_text("orders-value", MARKUP, "JSON Schema")
        browser.picture(pictures / f"{theme}-schemas.png")
        browser.find("tbody a").click()
        browser.await_text(f'"description": "{MARKUP}"')

        browser.open(f"http://{host}/console/#/subject/orders-value")
        browser.await_text("Changes from version 2 to 3", "BACKWARD")
        assert "coupon" in browser.find("del").text and "note" in browser.find("ins").text
        browser.picture(pictures / f"{theme}-subject.png")
        Select(browser.find("[name=against]")).select_by_value("1")
        browser.find("form button").click()
        assert "coupon" not in browser.await_text("Changes from version 1 to 3")

        browser.open(f"http://{host}/console/#/topic/orders")
        browser.await_text('{"item":"green tea","note":""}', "schema 3; open to decode", "console.write=true")
        browser.find(".messages summary").click()
        browser.await_text('x the end"', "Decoded with schema 3.")
        browser.picture(pictures / f"{theme}-decoded.png")
        assert browser.complaints(host) == []


def test_a_search_matches_what_is_shown(filled: Cluster) -> None:
    state = {"type": "enum", "name": "State", "symbols": ["PAID", "FAILED"]}
    registry_of(filled).register("states-key", '"long"')
    registry_of(filled).register("states-value", json.dumps(state))
    filled("topic", "create", "states", "-p", 1)
    filled.produce("states", ["\0\0\0\1\1an unknown schema"])
    filled.produce("states", ['4711:"PAID"', '1299:"FAILED"'], "-K:", "--key-schema=latest", "--value-schema=latest")

    def found(query: str, start: int = 0) -> list[int]:
        (part,) = api(filled, f"scan?topic=states&ranges=0:{start}:3&{query}")[1]["ranges"]
        assert part["next"] > start
        return [m["offset"] for m in part["messages"]] + (found(query, part["next"]) if part["next"] < 3 else [])

    assert found("search=failed") == found("search=129") == found("key=1299") == [2]
    assert found("search=4711&in=value") == found("key=129") == []
    assert found("search=unknown") == [0]


def test_subjects_are_searched_and_paged(filled: Cluster) -> None:
    registry, names = registry_of(filled), [f"paged-{i:02}" for i in range(52)]
    for name in names:
        registry.register(name, '"int"')
    registry.call("DELETE", "/subjects/paged-51")
    first = api(filled, "subjects?find=PAGED")[1]
    rest = api(filled, f"subjects?find=PAGED&after={first['next']}&deleted=show")[1]
    assert [row["subject"] for row in first["subjects"] + rest["subjects"]] == names and rest["next"] is None
    assert [row["deleted"] for row in rest["subjects"]] == [False, True]
    assert api(filled, "subject?subject=paged-51")[1]["versions"] == [{"version": 1, "deleted": True}]
    assert api(filled, "subject?subject=none")[0] == http.HTTPStatus.NOT_FOUND


@pytest.fixture
def with_acls(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("acls") / "cluster", secure=True)
    cluster.start()
    yield cluster
    cluster.close()


def test_the_users_rights_apply(with_acls: Cluster) -> None:
    assert {"subjects", "subject"} == SUBJECT_ROUTES
    fill(with_acls)
    for user, operation in (("reader", "read"), ("lister", "describe"), ("outsider", None)):
        with_acls("user", "create", user, stdin="a secret\n")
        with_acls("acl", "allow", user, "--operation", "read", "--topic", "orders")
        if operation:
            with_acls("acl", "allow", user, "--operation", operation, "--subject", "orders-value")

    def seen_by(user: str) -> tuple[Any, ...]:
        (message,) = api(with_acls, "scan?topic=orders&ranges=0:0:1", user)[1]["ranges"][0]["messages"]
        rows = api(with_acls, "subjects", user)[1]["subjects"]
        return ([(row["subject"], row["latest"] is not None) for row in rows],
                api(with_acls, "subject?subject=orders-value", user)[0], "json" in message["value_schema"])

    assert seen_by("reader") == ([("orders-value", True)], 200, True)
    assert seen_by("lister") == ([("orders-value", False)], 403, False)
    assert seen_by("outsider") == ([], 403, False)
    for user, matches in ("reader", 1), ("outsider", 0):
        (part,) = api(with_acls, "scan?topic=orders&ranges=0:0:1&search=item", user)[1]["ranges"]
        assert len(part["messages"]) == matches
    assert api(with_acls, "subject?subject=orders-value", "reader")[1]["compatibility"] is None
