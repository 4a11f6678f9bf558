"""Renders pages in Debian's Chromium, headless."""

import json
import os
import shutil
import time
from urllib.parse import urlsplit

import pytest
from selenium import webdriver
from selenium.webdriver.chrome.service import Service

from tests.harness.waiting import TIMEOUT_SECONDS

# Without background connections to other hosts.
CHROMIUM_FLAGS = ("--disable-gpu", "--disable-quic", "--no-first-run",
                  "--disable-background-networking", "--disable-component-update", "--disable-sync",
                  "--disable-dev-shm-usage", "--hide-scrollbars")
# The color scheme and window size of each theme.
THEMES = {"light": ("light", 1280, 900), "dark": ("dark", 1280, 900), "narrow": ("light", 390, 844)}


class Browser:
    """A context manager that quits the browser on exit."""

    def __init__(self, theme="light"):
        # Not the script on PATH: the driver would kill only that, and leave the browser running.
        program = shutil.which("chromium-headless-shell", path="/usr/lib/chromium")
        driver = shutil.which("chromedriver")
        if not program or not driver:
            pytest.skip("Debian's packages chromium-headless-shell and chromium-driver are missing")
        scheme, self.width, self.height = THEMES[theme]
        options = webdriver.ChromeOptions()
        options.binary_location = program
        root = ("--no-sandbox",) if os.geteuid() == 0 else ()
        for argument in (*CHROMIUM_FLAGS, *root, f"--window-size={self.width},{self.height}"):
            options.add_argument(argument)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL", "performance": "ALL"})
        self.driver = webdriver.Chrome(service=Service(driver), options=options)
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia",
                                    {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": self.width, "height": self.height, "deviceScaleFactor": 1, "mobile": theme == "narrow"})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.driver.quit()

    def open(self, address):
        self.driver.get(address)

    def run(self, script, *arguments):
        """Runs the script in the page and returns its result."""
        return self.driver.execute_script(script, *arguments)

    def text(self):
        return self.run("return document.body.innerText")

    def await_text(self, *parts):
        """Waits until the page's text contains all `parts`, and returns the text."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while True:
            text = self.text()
            missing = [part for part in parts if part not in text]
            if not missing:
                return text
            assert time.monotonic() < deadline, f"{missing} did not come: {text}"
            time.sleep(0.1)

    def find(self, selector):
        return self.driver.find_element("css selector", selector)

    def picture(self, path):
        """Saves a screenshot of the whole page."""
        path.parent.mkdir(parents=True, exist_ok=True)
        height = self.run("return document.documentElement.scrollHeight")
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": self.width, "height": min(height, 4000), "deviceScaleFactor": 1, "mobile": self.width < 500})
        self.driver.save_screenshot(str(path))

    def complaints(self, host):
        """Lists the browser's console messages, requests to hosts other than `host`, and horizontal overflow."""
        out = [entry["message"] for entry in self.driver.get_log("browser")]
        for entry in self.driver.get_log("performance"):
            event = json.loads(entry["message"])["message"]
            if event["method"] != "Network.requestWillBeSent":
                continue
            url = urlsplit(event["params"]["request"]["url"])
            if url.scheme not in ("data", "blob") and url.netloc != host:
                out.append(f"asked {url.geturl()}")
        width = self.run("return document.documentElement.scrollWidth")
        if width > self.width:
            out.append(f"the page is {width} pixels wide")
        return out
