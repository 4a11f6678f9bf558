"""A network device that delays packets, also where the kernel has no netem. It needs root."""

import collections
import contextlib
import fcntl
import multiprocessing
import os
import pathlib
import select
import struct
import subprocess
import time
from collections.abc import Iterator

DEVICE = "far"
TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x400454CA, 0x1001
# The local table would otherwise deliver these packets before any other rule is read.
DETOUR = """set -e
sysctl -qw net.ipv4.conf.{device}.route_localnet=1 net.ipv4.conf.{device}.accept_local=1 \
    net.ipv4.conf.{device}.rp_filter=0 net.ipv4.conf.all.rp_filter=0
ip route add default dev {device} src 127.0.0.1 table 7
ip rule add preference 10 iif lo ipproto tcp dport {ports} lookup 7
ip rule add preference 11 iif lo ipproto tcp sport {ports} lookup 7
ip rule add preference 20 lookup local
ip rule delete preference 0"""


def _reflect(device: int, delay_seconds: float) -> None:
    packets: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        wait = max(packets[0][0] - time.monotonic(), 0) if packets else None
        if select.select([device], [], [], wait)[0]:
            packet = os.read(device, 65536)
            packets.append((time.monotonic() + delay_seconds, packet))
        while packets and packets[0][0] <= time.monotonic():
            view = memoryview(packets.popleft()[1])
            os.writev(device, [view[:12], view[16:20], view[12:16], view[20:]])


@contextlib.contextmanager
def delaying_device(round_trip_ms: float) -> Iterator[None]:
    """DEVICE returns each packet later, with its addresses swapped. Use it before this process has other threads."""
    with open("/dev/net/tun", "r+b", buffering=0) as device:
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", DEVICE.encode(), IFF_TUN_WITHOUT_HEADER))
        subprocess.run(["ip", "link", "set", DEVICE, "mtu", "60000", "txqueuelen", "5000", "up"], check=True)
        # Only a forked process inherits the device.
        process = multiprocessing.get_context("fork").Process(target=_reflect,
                                                              args=(device.fileno(), round_trip_ms / 2000))
        process.start()
        try:
            yield
        finally:
            process.kill()
            process.join()


def delay_ports(first: int, last: int) -> None:
    """Sends the loopback's TCP traffic from and to these ports through DEVICE. The routes stay changed."""
    addresses = subprocess.check_output(["ip", "-oneline", "address"], text=True).splitlines()
    if others := {line.split()[1] for line in addresses} - {"lo", DEVICE}:
        raise RuntimeError(f"this network also has {', '.join(sorted(others))}; run in a namespace of its own")
    subprocess.run(["sh", "-c", DETOUR.format(device=DEVICE, ports=f"{first}-{last}")], check=True)


def delayed_bytes() -> int:
    lines = pathlib.Path("/proc/net/dev").read_text(encoding="ascii").splitlines()
    return next(int(line.split()[1]) for line in lines if line.split()[0] == f"{DEVICE}:")
