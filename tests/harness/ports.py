"""Free ports on this machine, and the ports that go with a broker's Kafka port."""

import os
import socket

# Tests that have to share a network get disjoint ranges from tests/runner/pool.py. They leave out range 0:
# the stored samples of releases have its addresses, and their nodes would reach another test's cluster.
RANGE_VARIABLE = "TEST_PORT_RANGE"
RANGES, PORT_COUNT = 5, 80
FIRST_PORT = 21610 + PORT_COUNT * int(os.environ.get(RANGE_VARIABLE, "0"))


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
        return True


def free_port(count: int = 1, start: int = FIRST_PORT) -> int:
    """The first of `count` consecutive free ports whose controller and HTTP ports are free too."""
    for first in range(start, start + PORT_COUNT):
        if all(is_free(port) and is_free(controller_port(port)) and is_free(http_port(port))
               for port in range(first, first + count)):
            return first
    raise RuntimeError("no port is free")


def controller_port(port: int) -> int:
    """The gRPC port that `moldau local` gives the broker with this Kafka port."""
    return _offset(port, 10_000)


def http_port(port: int) -> int:
    """The port on which that broker serves health, metrics and the console."""
    return _offset(port, 552)


def _offset(port: int, distance: int) -> int:
    return port + distance if port < 32_768 - distance else port - distance


def refuses(address: str) -> bool:
    """Whether nothing listens at HOST:PORT."""
    host, port = address.split(":")
    try:
        socket.create_connection((host, int(port))).close()
    except ConnectionError as error:  # a listener that is closing resets
        return isinstance(error, ConnectionRefusedError)
    return False
