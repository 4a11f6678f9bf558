"""The report of a lab run, in a browser and in machine-readable formats."""

import json
import pathlib
import subprocess
import xml.etree.ElementTree

import pytest
from selenium.webdriver.common.action_chains import ActionChains

from tests.cluster.lab.synthetic_run import partition, run
from tests.harness.command import OK, moldau
from tests.harness.paths import BINARY, ROOT
from tests.support.browser import THEMES, Browser

MARKUP = "</style></script><script>document.title='caught'</script><img src=x onerror=alert(1)> \"'&amp; مرحبا 你好 {}"
WHOLE = "0.00 s to 28.10 s"


def report(folder, data):
    """Writes the report of that run into the folder, and returns the folder."""
    subprocess.run([pathlib.Path(BINARY).with_name("lab_report_of"), folder], input=json.dumps(data).encode(),
                   check=True)
    return folder


def page(folder):
    return (folder / "report.html").as_uri()


def visible_range(browser):
    """The part of the run that the time line shows."""
    return browser.find(".zoom output").text


@pytest.mark.parametrize("theme", THEMES)
def test_a_report_begins_with_the_verdict(tmp_path, theme):
    with Browser(theme) as browser:
        browser.open(page(report(tmp_path, run())))
        browser.await_text("Nothing was lost: all 16,836 acknowledged records are there", "lab-5", "kill the leader",
                           "moldau lab run --scenario leader-killed --seed 7")
        assert browser.find("h1").location["y"] < 200
        assert browser.complaints("") == []
        browser.picture(ROOT / f"build/release/reports/lab/{theme}.png")


def hostile():
    """A run with markup in every text field that a user could control."""
    data = run(partitions=[partition(1, MARKUP)], verdict="broken", lost=1, anomaly_count=1, anomalies=[
        {"anomaly": "lost", "meaning": MARKUP, "partition": MARKUP, "offset": 17, "record": MARKUP, "at": 10.1,
         "detail": MARKUP}])
    for name in ("scenario", "text", "command", "cluster", "began", "why"):
        data[name] = MARKUP
    for step in data["steps"]:
        step["text"] = step["detail"] = MARKUP
    for expected in data["expectations"]:
        expected["text"] = expected["measured"] = MARKUP
    for broker in data["brokers"]:
        broker["address"] = broker["rack"] = MARKUP
    data["faults"][0]["fault"] = MARKUP
    return data


def test_user_input_is_escaped(tmp_path):
    with Browser() as browser:
        browser.open(page(report(tmp_path, hostile())))
        browser.await_text("1 of 2,806 acknowledged records was lost.", MARKUP)
        assert browser.run("return [document.scripts.length, document.images.length]") == [1, 0]
        assert browser.run("return document.title").startswith(MARKUP)
        assert browser.complaints("") == []
    suite = xml.etree.ElementTree.parse(tmp_path / "junit.xml").getroot()
    assert [case.get("name") for case in suite.iter("testcase")] == ["no promise is broken", MARKUP, MARKUP]
    assert suite.get("failures") == "1"
    assert json.loads((tmp_path / "report.json").read_text("utf-8"))["partitions"][0]["name"] == MARKUP


def test_the_time_line_zooms_by_mouse_and_keyboard(tmp_path):
    with Browser() as browser:
        browser.open(page(report(tmp_path, run())))
        view = browser.find(".view")
        browser.run("arguments[0].scrollIntoView({block: 'center'})", view)
        assert visible_range(browser) == WHOLE
        view.send_keys("+")
        assert visible_range(browser) != WHOLE
        view.send_keys("0")
        assert visible_range(browser) == WHOLE

        browser.find(".gaps button").click()
        begin, end = (float(part.split()[0]) for part in visible_range(browser).split(" to "))
        assert 8 < begin < 10.02 and 10.37 < end < 12, "the outage with some time around it"
        browser.find("[data-zoom='0']").click()

        mouse = ActionChains(browser.driver)
        mouse.move_to_element_with_offset(view, -200, 0).click_and_hold().move_by_offset(100, 0).release().perform()
        begin, end = (float(part.split()[0]) for part in visible_range(browser).split(" to "))
        assert 5 < begin < end < 14
        browser.find("[data-zoom='0']").click()

        mouse.move_to_element(browser.find(".track .outage")).perform()
        assert browser.find(".tip").text == "lab-1 stood still for 0.35 s, from 10.0 s on: caused by a fault"
        assert browser.complaints("") == []


def test_programs_get_counts_as_whole_numbers(tmp_path):
    path = report(tmp_path, run()) / "report.json"
    result = moldau("lab", "compare", path, path, "-o", "json")
    assert result.code == OK, result
    figures = {row["what"]: row["a"] for row in result.json["figures"]}
    assert figures["lost"] == 0 and figures["acknowledged"] == 16836
    assert isinstance(figures["lost"], int) and isinstance(figures["acknowledged"], int)
    assert figures["longest outage"] == pytest.approx(0.47)
