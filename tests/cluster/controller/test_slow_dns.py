"""Nodes form a cluster although each DNS lookup takes longer than a connection attempt may."""

import pathlib
import socket
import struct
import subprocess
import sys
import threading

from tests.harness.local import Cluster
from tests.harness.namespaces import UNSHARE
from tests.harness.paths import ROOT
from tests.harness.ports import controller_port
from tests.support.cluster_state import ALL, wait_until_healthy
from tests.support.skips import require_namespaces

DELAY_SECONDS = 3.5
HEADER_BYTES = 12
TYPE_A = b"\0\1"
LOOPBACK_RECORD = b"\xc0\x0c" + struct.pack(">HHIH", 1, 1, 30, 4) + socket.inet_aton("127.0.0.1")


def serve_names(server: socket.socket) -> None:
    """Resolves every name to 127.0.0.1, after the delay."""
    while True:
        query, client = server.recvfrom(512)
        section = query[HEADER_BYTES:query.index(0, HEADER_BYTES) + 5]
        records = [LOOPBACK_RECORD] if section[-4:-2] == TYPE_A else []
        header = query[:2] + struct.pack(">5H", 0x8180, 1, len(records), 0, 0)
        threading.Timer(DELAY_SECONDS, server.sendto, [b"".join([header, section, *records]), client]).start()


def form_cluster(folder: pathlib.Path) -> None:
    """Runs in the test's namespaces, whose processes all end with it."""
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))
    threading.Thread(target=serve_names, args=[server], daemon=True).start()
    cluster = Cluster(folder, brokers=3)
    voters = [f"{b}@moldau-{b}.test:{controller_port(cluster.port + b)}" for b in ALL]
    cluster.start("--set", f"controller.quorum.voters={','.join(voters)}")
    wait_until_healthy(cluster)
    assert any("DNS lookup is slow: moldau-" in cluster.log(broker) for broker in ALL)


def test_nodes_find_each_other_and_log_that_dns_is_slow(tmp_path: pathlib.Path) -> None:
    require_namespaces()
    resolv = tmp_path / "resolv.conf"
    resolv.write_text("nameserver 127.0.0.1\n", encoding="utf-8")
    set_up = f'ip link set lo up && mount --bind {resolv} /etc/resolv.conf && "$@"; exit'
    subprocess.run(["unshare", "--map-root-user", *UNSHARE, "sh", "-c", set_up, "sh", sys.executable, "-m",
                    "tests.cluster.controller.test_slow_dns", tmp_path / "cluster"], cwd=ROOT, check=True)


if __name__ == "__main__":
    form_cluster(pathlib.Path(sys.argv[1]))
