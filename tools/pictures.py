"""Captures pictures for docs/pictures/: the reports of `lab run` and `lab test`, and the console with a broker down.

    python3 -m tools.pictures

All come from real runs, which take minutes. Needs build/release/moldau, the packages that ./dev test installs, and
Debian's fonts-inter.
"""

import base64
import pathlib
import tempfile
from typing import Any

from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import free_port, http_port
from tests.support.browser import Browser
from tests.support.lab_program import BROKEN, lab_test

PICTURES = ROOT / "docs" / "pictures"
WIDTH = 1000  # keeps the text legible when GitHub scales the picture down
MARGIN = 24


def capture(name: str, address: str, texts: list[str], last: str) -> None:
    """Captures the page down to the last `last` element, in both color schemes, once it shows `texts`."""
    for scheme in ("light", "dark"):
        with Browser(scheme) as browser:
            browser.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
                "width": WIDTH, "height": 900, "deviceScaleFactor": 2, "mobile": False})
            browser.open(address)
            browser.await_text(*texts)
            # Inter resembles the system fonts of most readers.
            bottom = browser.run("document.documentElement.style.setProperty('--text', 'Inter, sans-serif');"
                                 "return [...document.querySelectorAll(arguments[0])].pop()"
                                 ".getBoundingClientRect().bottom", last)
            picture: dict[str, Any] = browser.driver.execute_cdp_cmd("Page.captureScreenshot", {
                "format": "webp", "quality": 80, "captureBeyondViewport": True,
                "clip": {"x": 0, "y": 0, "width": WIDTH, "height": bottom + MARGIN, "scale": 1}})
        path = PICTURES / f"{name}-{scheme}.webp"
        path.write_bytes(base64.b64decode(picture["data"]))
        print(f"{path.relative_to(ROOT)}: {path.stat().st_size / 1000:.0f} kB")


def capture_report(folder: pathlib.Path) -> None:
    result = moldau("lab", "run", "--report", folder)
    assert result.code == OK, result
    capture("report", (folder / "report.html").as_uri(), ["Nothing was lost"], ".legend")


def capture_program_report(folder: pathlib.Path) -> None:
    result, _ = lab_test(folder, ["python3", "examples/failover/billing_faulty.py"])
    assert result.code == BROKEN, result
    capture("program-report", (folder / "report/report.html").as_uri(), ["enable.idempotence"],
            "article.panel:nth-of-type(2)")


def capture_console(folder: pathlib.Path) -> None:
    cluster = Cluster(folder, brokers=3, port=free_port(3, start=9092))  # the usual port, if it is free
    try:
        cluster.start()
        for topic in ("orders", "payments"):
            cluster("topic", "create", topic, "-p", 6, "-r", 3)
            cluster.produce(topic, [f"{topic} {number}" for number in range(1000)])
        cluster.local("kill", 2)
        capture("console", f"http://127.0.0.1:{http_port(cluster.port)}/console/",
                ["Broker 2 is out of service.", "moldau broker decommission ID"], "main > *")
    finally:
        cluster.close()


def main() -> None:
    PICTURES.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        capture_report(pathlib.Path(folder, "report"))
        capture_program_report(pathlib.Path(folder))
        capture_console(pathlib.Path(folder, "cluster"))


if __name__ == "__main__":
    main()
