"""The console's overview of a cluster that works, but not as well as it could."""

from tests.harness.paths import ROOT
from tests.support.browser import Browser


def test_displaced_leaders_and_single_replicas_are_named(three):
    three.start("--set=auto.leader.rebalance.enable=false", "--set=balancer.settle.ms=0")
    three("topic", "create", "orders", "-p", 6)
    three("topic", "create", "lonely", "-p", 1, "-r", 1)
    three.local("restart", 2)
    three("wait", "isr")
    with Browser() as browser:
        browser.open(three.broker()["console"])
        browser.await_text("1 partition has a single replica: lonely-0.", "idle", "moldau partition elect")
        browser.picture(ROOT / "build/release/reports/console/light-displaced.png")
