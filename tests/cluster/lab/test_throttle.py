"""The lab's slow network, in a network namespace."""

import json

from tests.harness.command import OK, moldau
from tests.harness.namespaces import UNSHARE
from tests.support.skips import require_namespaces

# Records the counters before the lab removes the queue.
TC = """#!/bin/sh
[ "$2" != del ] || /sbin/tc -json -statistics qdisc show dev lo root >>counters.json
exec /sbin/tc "$@"
"""


def test_a_slow_network_delays_packets_but_drops_none(tmp_path):
    """Lost packets slow down a single follower, which then leaves the ISR."""
    require_namespaces()
    (tmp_path / "scenario.lab").write_text("slow the network of all to 4 MB/s\nsend a bulk of 8 MB\nheal\n", "ascii")
    (tmp_path / "tc").write_text(TC, "utf-8")
    (tmp_path / "tc").chmod(0o755)
    isolated = ["unshare", "--map-root-user", *UNSHARE, "sh", "-c", 'ip link set lo up && PATH="$PWD:$PATH" "$@"', "sh"]
    result = moldau("lab", "run", "--scenario", "scenario.lab", "--rate", 100,
                    under=isolated, cwd=tmp_path, seconds=300)
    assert result.code == OK, result
    queue, = json.loads((tmp_path / "counters.json").read_text("utf-8"))
    assert queue["overlimits"] > 0
    assert queue["drops"] == 0
