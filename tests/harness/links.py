"""A network whose links can be cut silently: one namespace for each node, all on one bridge. Needs root."""

import os
import shutil
import subprocess
from collections.abc import Sequence
from typing import Self

from tests.harness import namespaces

SUBNET = "10.231.77"
BRIDGE = "moldau-bench"


def possible() -> bool:
    return os.geteuid() == 0 and bool(shutil.which("iptables")) and not namespaces.why_unavailable()


def _run(*command: str, check: bool = True) -> None:
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    if check and process.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}: {process.stderr.strip()}")


class Network:
    """A cut drops the packets between two nodes. Both still reach the other nodes, and clients reach all."""

    def __init__(self, ids: Sequence[int]) -> None:
        self.ids = ids

    def __enter__(self) -> Self:
        self._remove()  # a killed run leaves its network behind
        _run("ip", "link", "add", BRIDGE, "type", "bridge")
        _run("ip", "address", "add", f"{SUBNET}.254/24", "dev", BRIDGE)
        _run("ip", "link", "set", BRIDGE, "up")
        for node in self.ids:
            name, end = self._name(node), f"{BRIDGE[:10]}-{node}"
            _run("ip", "netns", "add", name)
            _run("ip", "link", "add", end, "type", "veth", "peer", "name", "eth0", "netns", name)
            _run("ip", "link", "set", end, "master", BRIDGE, "up")
            _run("ip", "-n", name, "address", "add", f"{self.address(node)}/24", "dev", "eth0")
            _run("ip", "-n", name, "link", "set", "eth0", "up")
            _run("ip", "-n", name, "link", "set", "lo", "up")
        return self

    def __exit__(self, *_: object) -> None:
        self._remove()

    def _remove(self) -> None:
        for node in self.ids:
            _run("ip", "netns", "delete", self._name(node), check=False)
        _run("ip", "link", "delete", BRIDGE, check=False)

    @staticmethod
    def _name(node: int) -> str:
        return f"{BRIDGE}-{node}"

    @staticmethod
    def address(node: int) -> str:
        return f"{SUBNET}.{node + 1}"

    def inside(self, node: int) -> list[str]:
        """The prefix that runs a command in the node's namespace."""
        return ["ip", "netns", "exec", self._name(node)]

    def cut(self, one: int, other: int) -> None:
        for local, remote in ((one, other), (other, one)):
            for chain, side in (("INPUT", "-s"), ("OUTPUT", "-d")):
                _run(*self.inside(local), "iptables", "-A", chain, side, self.address(remote), "-j", "DROP")

    def heal(self) -> None:
        for node in self.ids:
            _run(*self.inside(node), "iptables", "-F")
