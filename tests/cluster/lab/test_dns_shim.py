"""The library that delays DNS lookups for `moldau lab run`."""

import os
import pathlib
import struct
import subprocess
import sys

from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

SHIM = pathlib.Path(BINARY).resolve().parent / "libmoldau_dns_shim.so"
HOUR_NS = 3600 * 10**9
REQUESTED_AND_APPLIED = struct.Struct("=2q")
RESOLVE = "import socket, sys; socket.getaddrinfo(sys.argv[1], 1)"


def test_only_names_are_delayed_and_only_until_the_heal(tmp_path):
    delay = tmp_path / "delay"
    delay.write_bytes(REQUESTED_AND_APPLIED.pack(HOUR_NS, 0))
    env = {**os.environ, "LD_PRELOAD": str(SHIM), "DNS_SHIM_FILE": str(delay)}

    def applied():
        return REQUESTED_AND_APPLIED.unpack(delay.read_bytes())[1]

    subprocess.run([sys.executable, "-c", RESOLVE, "127.0.0.1"], env=env, timeout=TIMEOUT_SECONDS, check=True)
    assert applied() == 0
    with subprocess.Popen([sys.executable, "-c", RESOLVE, "localhost"], env=env) as lookup:
        try:
            wait_until(lambda: applied() == HOUR_NS, "the lookup is delayed")
            assert lookup.poll() is None
            with delay.open("r+b") as mapped:
                mapped.write(REQUESTED_AND_APPLIED.pack(0, 0))
            assert lookup.wait(timeout=TIMEOUT_SECONDS) == 0
        finally:
            lookup.kill()
