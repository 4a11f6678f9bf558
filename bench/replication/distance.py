"""Measures how fast a new replica is filled over a long link, beside plain TCP on that link.

    ./dev bench distance [--quick] [--rounds N] [--round-trip-ms MS]

It needs root. The nodes reach each other through a TUN device that delays every packet, in a network namespace with
the TCP buffers of docs/production.md. Their logs are in memory. A rate is that of the second half of the bytes, after
TCP's slow start; the seconds are those of the whole copy.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

from bench.common import arguments
from bench.common.loads import TOPIC, Load
from bench.common.report import markdown_table, spread
from tests.harness.nodes import Moldau, healthy
from tests.harness.ports import controller_port
from tests.support.delay import DEVICE, delayed_bytes, delaying_device

PORT, PLAIN_PORT = 22790, 22789
NEAR, FAR = "192.0.2.1", "192.0.2.2"  # the device swaps them, so FAR is this machine at a distance
RECORD_BYTES, TCP_BUFFER_BYTES = 100_000, 32 << 20
SET_UP = f"""ip link set lo up && ip address add {NEAR}/24 dev {DEVICE} &&
sysctl -qw net.ipv4.tcp_wmem="4096 16384 {TCP_BUFFER_BYTES}" net.ipv4.tcp_rmem="4096 131072 {TCP_BUFFER_BYTES}" """


class FarNodes(Moldau):
    def controller_address(self, node: int) -> str:
        return f"{FAR}:{controller_port(self.port(node))}"

    def default_properties(self, node: int) -> str:
        clients = f"PLAINTEXT://{self.address(node)}"
        return (f"{super().default_properties(node)}"
                f"listeners={clients},CONTROLLER://0.0.0.0:{controller_port(self.port(node))}\n"
                f"advertised.listeners={clients},CONTROLLER://{self.controller_address(node)}\n")


class Copy(NamedTuple):
    mb_per_s: float
    seconds: float


def time_copy(size: int, copy: Callable[[], None], on_progress: Callable[[int], None] = lambda _: None) -> Copy:
    begin, before = time.monotonic(), delayed_bytes()
    samples = []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        copying = pool.submit(copy)
        while concurrent.futures.wait([copying], 0.05).not_done:
            samples.append((time.monotonic(), delayed_bytes() - before))
            on_progress(samples[-1][1])
        copying.result()
    steady = [(at, copied) for at, copied in samples if size // 2 <= copied < size]
    if len(steady) < 2:
        raise RuntimeError("the bytes have not taken the long link")
    (first_at, first), (last_at, last) = steady[0], steady[-1]
    return Copy((last - first) / 1e6 / (last_at - first_at), time.monotonic() - begin)


@contextlib.contextmanager
def warm_memory(folder: str, size: int) -> Iterator[Callable[[int], None]]:
    """Yields a function that frees used pages just ahead of a copy, given how many bytes that has reached.

    A virtual machine takes so long for the first use of a page that this would limit the replica, and not the link.
    """
    with tempfile.TemporaryFile(dir=folder, buffering=0) as ballast:
        for _ in range(size // RECORD_BYTES):
            ballast.write(bytes(RECORD_BYTES))
        yield lambda copied: os.truncate(ballast.fileno(), max(size - copied - 2 * TCP_BUFFER_BYTES, 0))


def plain_copy(size: int) -> Copy:
    def send() -> None:
        block = bytes(RECORD_BYTES)
        with socket.create_connection((FAR, PLAIN_PORT)) as connection:
            for _ in range(size // RECORD_BYTES):
                connection.sendall(block)

    def receive() -> None:
        buffer = bytearray(1 << 20)
        threading.Thread(target=send).start()
        with server.accept()[0] as connection:
            while connection.recv_into(buffer):
                pass

    with socket.create_server((NEAR, PLAIN_PORT)) as server:
        return time_copy(size, receive)


def replica_copy(options: argparse.Namespace, size: int) -> Copy:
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
        with warm_memory(memory, size) as free_ahead:
            return time_copy(size, lambda: move_to("0,1"), free_ahead)


def main() -> int:
    parser = arguments.base_parser(__doc__)
    parser.add_argument("--rounds", type=int)
    parser.add_argument("--round-trip-ms", type=int, default=70, metavar="MS")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = arguments.read(parser)
    if not options.isolated:
        return subprocess.run(["unshare", "--net", *sys.orig_argv, "--isolated"], check=False).returncode
    size = 500_000_000 if options.quick else 3_000_000_000
    with delaying_device(options.round_trip_ms):
        subprocess.run(["sh", "-c", SET_UP], check=True)
        pairs = [(replica_copy(options, size), plain_copy(size)) for _ in range(options.rounds)]
    rows = [[name, *(spread(column) for column in zip(*copies, strict=True))]
            for name, copies in zip(("a new replica", "plain TCP"), zip(*pairs, strict=True), strict=True)]
    rows.append(["ratio", spread([replica.mb_per_s / plain.mb_per_s for replica, plain in pairs]), ""])
    print(markdown_table([f"{size / 1e9:g} GB at {options.round_trip_ms} ms", "MB/s", "Seconds"], rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
