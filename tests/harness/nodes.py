"""Launches nodes as child processes, each from its own server.properties.

Moldau and Apache Kafka (apache_kafka.py) differ only in their command line, so faults and measurements treat both
alike. start() does not wait until a node serves, because benchmarks measure that; healthy() does.
"""

import contextlib
import os
import pathlib
import signal
import subprocess
from collections.abc import Mapping, Sequence
from typing import Any, Protocol, Self

from tests.harness import folders, usage
from tests.harness.children import spawn, watchdog_of
from tests.harness.command import OK, moldau, version_of
from tests.harness.links import Network
from tests.harness.ports import controller_port
from tests.harness.waiting import until, wait_until
from tests.support.login import Login
from tests.support.node_client import Node

ALL = (0, 1, 2)
STOP_SECONDS = 60
# Kafka ignores http.listener. Without it, every node of Moldau would try the same default port.
PROPERTIES = """process.roles=broker,controller
node.id={node}
controller.quorum.voters={voters}
listeners=PLAINTEXT://{host}:{port},CONTROLLER://{host}:{controller_port}
advertised.listeners=PLAINTEXT://{host}:{port}
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
log.dirs={data}
http.listener=
"""


class Security(Protocol):
    """The credentials and settings of a secured cluster."""

    login: Login

    def settings(self, host: str, port: int, controller_port: int) -> str: ...


class Nodes:
    """A cluster's processes, folders and ports. Node N listens on first_port + N.

    As a context manager it kills the nodes and removes their folder at the end."""

    name = ""

    def __init__(self, folder: pathlib.Path, first_port: int, ids: Sequence[int] = ALL,
                 env: Mapping[str, str] | None = None, cwd: pathlib.Path | None = None) -> None:
        self.folder, self.first_port, self.ids = folder, first_port, ids
        self.env, self.cwd = env, cwd
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.last_logs: dict[int, str] = {}  # saved before the folder is removed
        self.network: Network | None = None
        self.security: Security | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.end()
        self.last_logs = {node: self.log(node) for node in self.ids}
        folders.remove_in_background(self.folder)

    def settle(self) -> None:
        """Waits until earlier clusters are removed and the disk is idle, so that neither disturbs a measurement."""
        folders.wait_for_removals(self.folder.parent)
        os.sync()

    def command(self, node: int) -> list[str]:
        raise NotImplementedError

    def version(self) -> str:
        raise NotImplementedError

    # Addresses and files

    def host(self, node: int) -> str:
        return self.network.address(node) if self.network else "127.0.0.1"

    def port(self, node: int) -> int:
        return self.first_port + node

    def address(self, node: int) -> str:
        return f"{self.host(node)}:{self.port(node)}"

    def controller_address(self, node: int) -> str:
        return f"{self.host(node)}:{controller_port(self.port(node))}"

    def addresses(self) -> str:
        """The bootstrap servers for a Kafka client."""
        return ",".join(map(self.address, self.ids))

    def grpc_addresses(self) -> str:
        """The same for Moldau's own clients, which use the controller listeners."""
        return ",".join(map(self.controller_address, self.ids))

    def client(self, node: int) -> Node:
        return Node(self.port(node), self.host(node), self.security and self.security.login)

    def home(self, node: int) -> pathlib.Path:
        return self.folder / f"node-{node}"

    def properties(self, node: int) -> pathlib.Path:
        return self.home(node) / "server.properties"

    def log(self, node: int) -> str:
        """Everything that the node has logged, across restarts."""
        path = self.home(node) / "log"
        return path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""

    # Configuration

    def make(self, settings: str = "") -> None:
        """Replaces the cluster with one that has never run. `settings` are more lines for every node."""
        self.end()
        folders.set_aside(self.folder)
        for node in self.ids:
            self.write_properties(node, self.default_properties(node) + settings)
        self.format()

    def default_properties(self, node: int) -> str:
        """Every node is both broker and controller."""
        host, port = self.host(node), self.port(node)
        voters = ",".join(f"{voter}@{self.controller_address(voter)}" for voter in self.ids)
        text = PROPERTIES.format(node=node, voters=voters, host=host, port=port,
                                 controller_port=controller_port(port), data=self.home(node) / "data")
        return text + (self.security.settings(host, port, controller_port(port)) if self.security else "")

    def write_properties(self, node: int, text: str) -> None:
        self.home(node).mkdir(parents=True, exist_ok=True)
        self.properties(node).write_text(text, encoding="utf-8")

    def add_properties(self, node: int, lines: str) -> None:
        """They take effect at the next start, and override earlier lines."""
        self.write_properties(node, self.properties(node).read_text(encoding="utf-8") + lines)

    def format(self) -> None:
        """Prepares the data directories. Moldau does that itself at its first start."""

    # Processes

    def start(self, *nodes: int) -> None:
        """Starts all nodes if none is named."""
        for node in nodes or self.ids:
            namespace = self.network.inside(node) if self.network else []
            with open(self.home(node) / "log", "ab") as log:
                self.processes[node] = spawn([*namespace, *self.command(node)], stdin=subprocess.DEVNULL, stdout=log,
                                             stderr=log, env=self.env, cwd=self.cwd, start_new_session=True)

    def kill(self, node: int) -> None:
        """Sends SIGKILL, and waits until the process is gone."""
        process = self.processes.pop(node)
        process.kill()
        process.wait()
        until(lambda: watchdog_of(process.pid) is None, f"the watchdog of node {node} has ended")

    def end(self) -> None:
        """Kills all nodes, and keeps their files."""
        for node in list(self.processes):
            self.kill(node)

    def pause(self, node: int) -> None:
        """Freezes the node like a stalled machine: with its watchdog, so its connections stay open."""
        self.pause_process(node)
        os.killpg(self.pid(node), signal.SIGSTOP)

    def pause_process(self, node: int) -> None:
        """Returns once all its threads have stopped."""
        self.processes[node].send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.pid(node), os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def resume(self, node: int) -> None:
        os.killpg(self.pid(node), signal.SIGCONT)

    def stop_one(self, node: int, seconds: float = STOP_SECONDS) -> int:
        """Shuts a node down cleanly, and returns its exit code."""
        self.processes[node].terminate()
        self.processes[node].wait(seconds)
        return self.processes.pop(node).returncode

    def stop(self) -> None:
        """Shuts all nodes down at once, as `moldau local stop` does, and kills those that take too long."""
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(STOP_SECONDS)
        self.end()

    def check(self) -> None:
        """Raises if a node has exited by itself."""
        for node, process in self.processes.items():
            if process.poll() is not None:
                tail = "\n".join(self.log(node).splitlines()[-15:])
                raise RuntimeError(f"{self.name}: node {node} ended with {process.returncode}:\n{tail}")

    def wait_for_log(self, node: int, text: str, times: int = 1) -> None:
        def is_logged() -> bool:
            self.check()
            return self.log(node).count(text) >= times

        wait_until(is_logged, f"node {node} logs {text!r}")

    def pid(self, node: int) -> int:
        return self.processes[node].pid

    def memory_mb(self) -> list[float]:
        """The resident size of each node."""
        return [usage.memory_bytes(self.pid(node), "VmRSS") / 1e6 for node in self.ids]

    def cpu_seconds(self) -> list[float]:
        return [usage.cpu_seconds(self.pid(node)) for node in self.ids]


class Moldau(Nodes):
    name = "Moldau"

    def __init__(self, binary: str | pathlib.Path, folder: pathlib.Path, first_port: int, **options: Any) -> None:
        super().__init__(folder, first_port, **options)
        self.binary = str(binary)

    def command(self, node: int) -> list[str]:
        return [self.binary, "serve", "--config", str(self.properties(node))]

    def version(self) -> str:
        return version_of(self.binary)

    def make(self, settings: str = "") -> None:
        """Turns the balancer off, so that replicas stay where they are, as in Apache Kafka. `settings` may override."""
        # Older releases reject the option.
        has_balancer = moldau("config", "explain", "balancer.enable", program=self.binary).code == OK
        super().make(("balancer.enable=false\n" if has_balancer else "") + settings)


def healthy(nodes: Nodes) -> int:
    """Waits until every node reports all brokers unfenced and the same active controller, and returns its id."""
    quorums: dict[int, tuple[int, int]] = {}

    def agree() -> bool:
        nodes.check()
        for node in nodes.ids:
            with contextlib.closing(nodes.client(node)) as client:
                if client.brokers() != dict.fromkeys(nodes.ids, False):
                    return False
                quorums[node] = client.quorum()
        return len(set(quorums.values())) == 1 and quorums[nodes.ids[0]][0] in nodes.ids

    until(agree, f"{nodes.name}: all nodes in service", pause=0.02)
    return quorums[nodes.ids[0]][0]


def others(node: int) -> list[int]:
    return [other for other in ALL if other != node]
