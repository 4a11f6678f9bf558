"""The built-in scenarios of the failover lab."""

import os
import re

from tests.harness.paths import ROOT

READY = sorted((ROOT / "cli/lab/scenario/ready").glob("*.lab"))
WHOLE = "MOLDAU_WHOLE_SCENARIOS" in os.environ
# Local brokers run these only with MOLDAU_WHOLE_SCENARIOS. tests/cluster/replication/ tests the same faults.
# `overloaded` times its pauses, which a busy machine can stretch into a failover.
LONG = {"controller-disk-hangs", "follower-disk-hangs", "leader-cut-from-followers", "overloaded", "planned-moves"}
LOCAL = [path for path in READY if WHOLE or path.stem not in LONG]
NO_TRANSACTIONS = "`transactions` and `churn` are possible only with brokers that the lab starts"
NO_BUCKET = "`bucket` is possible only with brokers that the lab starts"
# The lab's error for each scenario that it can't run in containers or pods.
REFUSED = {"all-disks-lost": NO_BUCKET,
           "broker-gone-for-good": "destroy is possible only with brokers that the lab starts",
           "bucket-down": NO_BUCKET,
           "cluster-lost": "`standby` is possible only with brokers that the lab starts",
           "controller-disk-hangs": NO_TRANSACTIONS,
           "disk-full": "fill-disk is not possible here, because",
           "follower-disk-hangs": "slow-disk is not possible here, because",
           "leader-cut-from-followers": "there is no broker 3",
           "leader-disk-hangs": "slow-disk is not possible here, because",
           "machine-frozen": "freeze-machine is possible only with brokers that the lab starts",
           "overloaded": "slow-disk is not possible here, because",
           "planned-moves": "drain is possible only with brokers that the lab starts",
           "power-loss": "lose-power is not possible here, because",
           "power-loss-one-stays-dark": "lose-power is not possible here, because",
           "process-frozen": NO_TRANSACTIONS,
           "scale-down": "remove is possible only with brokers that the lab starts",
           "scale-up": "add is possible only with brokers that the lab starts",
           "slow-disk": "slow-disk is not possible here, because",
           "slow-dns": "slow-dns is possible only with brokers that the lab starts",
           "zone-outage": "no broker is in zone b; none has a rack"}


def short(path):
    """Shortens the scenario's load and DNS lookups, unless MOLDAU_WHOLE_SCENARIOS is set. The short form drops the
    expectations on gaps and latency, which a busy machine can miss."""
    text = path.read_text(encoding="utf-8")
    if WHOLE:
        return text
    text = re.sub(r"^load .*$", "load 1s", text, flags=re.MULTILINE)
    # Still longer than a connection attempt may take.
    text = re.sub(r"^(slow the dns of .* to) .*$", r"\1 4s", text, flags=re.MULTILINE)
    return re.sub(r"^expect .*(gap|latency).*$", "", text, flags=re.MULTILINE)
