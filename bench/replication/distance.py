"""Measures how fast a new replica is filled over a long link, beside plain TCP on that link.

    ./dev bench distance [--quick] [--rounds N] [--round-trip-ms MS]

It needs root. The nodes reach each other through a TUN device that delays every packet, in a network namespace with
the TCP buffers of docs/production.md. Their logs are in memory.
"""

import argparse
import collections
import fcntl
import multiprocessing
import os
import pathlib
import select
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time

from bench.common import arguments
from bench.common.loads import TOPIC, Load
from bench.common.report import markdown_table, spread
from tests.harness.nodes import Moldau, healthy
from tests.harness.ports import controller_port

PORT, PLAIN_PORT = 22790, 22789
NEAR, FAR, DEVICE = "192.0.2.1", "192.0.2.2", "far"
TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x400454CA, 0x1001
RECORD_BYTES = 100_000
SET_UP = f"""ip link set lo up && ip address add {NEAR}/24 dev {DEVICE} &&
ip link set {DEVICE} mtu 60000 txqueuelen 5000 up &&
sysctl -qw net.ipv4.tcp_wmem="4096 16384 33554432" net.ipv4.tcp_rmem="4096 131072 33554432" """


def reflect(device: int, delay_seconds: float) -> None:
    """Returns each packet later with its addresses swapped, so that FAR is this machine at a distance."""
    packets: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        wait = max(packets[0][0] - time.monotonic(), 0) if packets else None
        if select.select([device], [], [], wait)[0]:
            packet = os.read(device, 65536)
            packets.append((time.monotonic() + delay_seconds, packet))
        while packets and packets[0][0] <= time.monotonic():
            view = memoryview(packets.popleft()[1])
            os.writev(device, [view[:12], view[16:20], view[12:16], view[20:]])


def bytes_over_link() -> int:
    lines = pathlib.Path("/proc/net/dev").read_text(encoding="ascii").splitlines()
    return next(int(line.split()[1]) for line in lines if line.split()[0] == f"{DEVICE}:")


class FarNodes(Moldau):
    def controller_address(self, node: int) -> str:
        return f"{FAR}:{controller_port(self.port(node))}"

    def default_properties(self, node: int) -> str:
        clients = f"PLAINTEXT://{self.address(node)}"
        return (f"{super().default_properties(node)}"
                f"listeners={clients},CONTROLLER://0.0.0.0:{controller_port(self.port(node))}\n"
                f"advertised.listeners={clients},CONTROLLER://{self.controller_address(node)}\n")


def plain_mb_per_s(size: int) -> float:
    def send() -> None:
        block = bytes(RECORD_BYTES)
        with socket.create_connection((FAR, PLAIN_PORT)) as connection:
            for _ in range(size // RECORD_BYTES):
                connection.sendall(block)

    with socket.create_server((NEAR, PLAIN_PORT)) as server:
        begin, buffer = time.monotonic(), bytearray(1 << 20)
        threading.Thread(target=send).start()
        with server.accept()[0] as connection:
            while connection.recv_into(buffer):
                pass
        return size / 1e6 / (time.monotonic() - begin)


def replica_mb_per_s(options: argparse.Namespace, size: int) -> float:
    with tempfile.TemporaryDirectory(dir="/dev/shm", ignore_cleanup_errors=True) as memory, \
            FarNodes(options.build / "moldau", pathlib.Path(memory, "nodes"), PORT) as nodes:
        def move_to(replicas: str) -> None:
            subprocess.run([nodes.binary, "partition", "move", f"{TOPIC}:0", "--to", replicas, "--wait", "-b",
                            nodes.addresses()], check=True, capture_output=True)

        nodes.make()
        nodes.start()
        healthy(nodes)
        load = Load(nodes, options.build, 0)
        load.topic("create", TOPIC, "-p", 1, "-r", 1)
        move_to("0")
        load.load("produce", TOPIC, "-n", size // RECORD_BYTES, "--record-bytes", RECORD_BYTES, "--warmup", 0,
                  "--seconds", 600)
        begin, before = time.monotonic(), bytes_over_link()
        move_to("0,1")
        seconds = time.monotonic() - begin
        if bytes_over_link() - before < size:
            raise RuntimeError("the records have not taken the long link")
        return size / 1e6 / seconds


def main() -> int:
    parser = arguments.base_parser(__doc__)
    parser.add_argument("--rounds", type=int)
    parser.add_argument("--round-trip-ms", type=int, default=70, metavar="MS")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = arguments.read(parser)
    if not options.isolated:
        return subprocess.run(["unshare", "--net", *sys.orig_argv, "--isolated"], check=False).returncode
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", DEVICE.encode(), IFF_TUN_WITHOUT_HEADER))
    subprocess.run(["sh", "-c", SET_UP], check=True)
    multiprocessing.Process(target=reflect, args=(device, options.round_trip_ms / 2000), daemon=True).start()
    size = 200_000_000 if options.quick else 2_000_000_000
    pairs = [(replica_mb_per_s(options, size), plain_mb_per_s(size)) for _ in range(options.rounds)]
    print(markdown_table(["Round trip, ms", "A new replica, MB/s", "Plain TCP, MB/s", "Ratio"],
                         [[str(options.round_trip_ms), *(spread(rates) for rates in zip(*pairs, strict=True)),
                           spread([replica / plain for replica, plain in pairs])]]))
    return 0


if __name__ == "__main__":
    sys.exit(main())
