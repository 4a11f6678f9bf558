"""A temporary cluster, operated through `moldau local`."""

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from typing import Any

from moldau_broker.program import BUNDLED

_DEFAULT_OPTIONS = {"group.initial.rebalance.delay.ms": 0}
_TIMEOUT = "--timeout=60"
# Its input ends when the owner closes the cluster or dies, even by SIGKILL.
_WATCHDOG = """trap '' HUP INT TERM; read -r _; "$0" local stop --dir "$1" --timeout 1ms; rm -rf -- "$1" """


class ClusterError(RuntimeError):
    """The cluster could not start, or an operation on it failed."""


def _find_program() -> str:
    found = str(BUNDLED) if BUNDLED.exists() else shutil.which("moldau")
    if found is None:
        raise ClusterError("this package was installed without the broker, and there is no `moldau` on PATH: "
                           "install the wheel that `./dev release wheel` builds, or add the program to PATH")
    return os.path.abspath(found)


def _settings(flag: str, values: Mapping[str, object]) -> list[str]:
    return [f"{flag}={key}={str(value).lower() if isinstance(value, bool) else value}" for key, value in values.items()]


class AimedFault:
    """A rule that `Cluster.aim()` has armed."""

    def __init__(self, cluster: Cluster, rule_id: int) -> None:
        self._cluster, self._id = cluster, rule_id

    def wait_for_hit(self, timeout: float = 60) -> None:
        """Returns once a request has hit the rule."""
        self._cluster._local("aimed", f"--wait={self._id}", f"--timeout={timeout}")


class Cluster:
    """Starts brokers 0 to `brokers` - 1 on free ports of localhost, and returns once all of them serve.

    `options` are broker options, such as {"num.partitions": 6}. With `secure`, clients need the settings in the file
    `command_config`. Power losses and slow, full or failed disks need `disk_faults`. Each fault is in effect when its
    method returns; the cluster's reaction, such as a leader election, follows later.
    """

    def __init__(self, brokers: int = 3, options: Mapping[str, object] | None = None, secure: bool = False,
                 disk_faults: bool = False) -> None:
        self._program = _find_program()
        self._has_disk_faults = disk_faults
        # Variables meant for the application under test would configure the brokers, or select another cluster.
        self._environment = {name: value for name, value in os.environ.items()
                             if not name.startswith(("KAFKA_", "MOLDAU_")) and name != "CLUSTER_ID"}
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="moldau-")).resolve()
        self._watchdog = subprocess.Popen(
            ["/bin/sh", "-c", _WATCHDOG, self._program, self.directory], bufsize=0, stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env={"PATH": os.defpath}, cwd="/",
            start_new_session=True)
        assert self._watchdog.stdin is not None
        self._lifeline = self._watchdog.stdin
        # A forked child must not keep the cluster alive.
        os.register_at_fork(after_in_child=self._lifeline.close)
        try:
            nodes = self._local("start", "--detach", "--port=0", f"--brokers={brokers}", _TIMEOUT,
                                *(["--secure"] if secure else []), *(["--disk-faults"] if disk_faults else []),
                                *_settings("--set", {**_DEFAULT_OPTIONS, **(options or {})}))
        except BaseException:
            self.close()
            raise
        self.bootstrap_servers = ",".join(node["address"] for node in nodes)
        self.command_config: str | None = nodes[0]["command_config"]
        self.grpc_servers = ",".join(node["grpc"] for node in nodes)
        self.schema_registry_url = ",".join(node["schema_registry"] for node in nodes if node["schema_registry"])

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends all brokers, and deletes their data."""
        self._lifeline.close()
        self._watchdog.wait()

    def kill(self, broker: int) -> None:
        """Ends the broker with SIGKILL."""
        self._local("kill", broker)

    def start(self, broker: int) -> None:
        """Starts a killed or stopped broker with its data and ports, and returns once it serves.

        It times out if cuts or pauses keep the broker from a majority of the controllers."""
        self._local("start", broker, _TIMEOUT)

    def stop(self, broker: int) -> None:
        """Stops the broker cleanly."""
        self._local("stop", broker, _TIMEOUT)

    def restart(self, broker: int) -> None:
        """Stops the broker cleanly, starts it again, and returns once it serves."""
        self._local("restart", broker, _TIMEOUT)

    def wait_until_in_sync(self, timeout: float = 60) -> None:
        """Returns once all replicas are in sync. The cluster can then lose another broker."""
        self._run("wait", "isr", *self._connection(), f"--timeout={timeout}")

    @contextlib.contextmanager
    def aim(self, rule: str) -> Iterator[AimedFault]:
        """Arms a rule such as "close after Produce topic=orders" for a `with` block.

        The end of the block releases the requests that the rule holds, and raises ClusterError if it has hit none."""
        rule_id = self._local("aim", "--", rule)[0]["id"]
        try:
            yield AimedFault(self, rule_id)
        except BaseException:
            with contextlib.suppress(ClusterError):
                self._local("disarm", rule_id)
            raise
        self._local("disarm", rule_id)

    def pause(self, broker: int, machine: bool = False) -> None:
        """Freezes the broker's process. With `machine`, its connections stay open however long that lasts."""
        self._local("pause", broker, *(["--machine"] if machine else []))

    def resume(self, broker: int) -> None:
        self._local("resume", broker)

    def cut(self, broker: int, other: int) -> None:
        """Blocks the traffic between two brokers. Clients still reach both."""
        self._local("cut", broker, other)

    def heal(self, *brokers: int) -> None:
        """Undoes the cut between two brokers; without arguments, all cuts, aimed faults and disk faults."""
        self._local("heal", *brokers)

    def slow_disk(self, broker: int, seconds: float = 1) -> None:
        """Delays each sync of the broker, until heal()."""
        self._break_disk("disk slow", broker, f"--by={round(seconds * 1000)}ms")

    def fill_disk(self, broker: int) -> None:
        """Leaves the broker no free space, until heal()."""
        self._break_disk("disk fill", broker)

    def fail_disk(self, broker: int) -> None:
        """Fails each sync of the broker, until heal(), which also restarts it."""
        self._break_disk("disk fail", broker)

    def lose_disk(self, broker: int) -> None:
        """Kills the broker, and deletes its data."""
        self._local("disk lose", broker)

    def lose_power(self, *brokers: int) -> None:
        """Kills the brokers at once, and discards a random part of what they had not synced."""
        self._break_disk("lose-power", *brokers)

    def create_topic(self, topic: str, partitions: int = 1, configs: Mapping[str, object] | None = None,
                     replication_factor: int | None = None) -> None:
        replicas = [] if replication_factor is None else [f"--replication-factor={replication_factor}"]
        self._topic("create", f"--partitions={partitions}", *replicas, *_settings("--config", configs or {}),
                    "--", topic)

    def leader(self, topic: str, partition: int = 0) -> int:
        """The partition's leader, or -1 if it has none that runs. Just after a cut, this may still be the old one."""
        running = {node["broker"] for node in self.status() if node["state"] == "running"}
        if not running:
            return -1
        for row in self._topic("describe", "--", topic)[0]["partitions"]:
            if row["partition"] == partition:
                return int(row["leader"]) if row["leader"] in running else -1
        raise ClusterError(f"topic {topic} has no partition {partition}")

    def status(self) -> list[dict[str, Any]]:
        """One entry per broker, as in `moldau local status -o json`."""
        return list(self._local("status"))

    def logs(self, lines: int = 100) -> str:
        """The end of the brokers' logs."""
        return self._run("local", "logs", "--dir", self.directory, "--tail", lines)

    def _break_disk(self, verb: str, *arguments: object) -> None:
        if not self._has_disk_faults:
            raise ClusterError("this cluster was started without disk faults. Mark the test with "
                               "@pytest.mark.moldau(disk_faults=True), or pass disk_faults=True to Cluster")
        self._local(verb, *arguments)

    def _local(self, verb: str, *arguments: object) -> Any:
        return json.loads(self._run("local", *verb.split(), "--dir", self.directory, "-o", "json", *arguments))

    def _topic(self, verb: str, *arguments: object) -> Any:
        return json.loads(self._run("topic", verb, *self._connection(), "-o", "json", *arguments))

    def _connection(self) -> list[str]:
        # A broker that is cut off still responds, but with stale metadata.
        node = min(self.status(), key=lambda n: (n["state"] != "running", len(n["cut_from"]), not n["controller"]))
        return ["-b", node["address"], *(["--command-config", self.command_config] if self.command_config else [])]

    def _run(self, *arguments: object) -> str:
        if self._lifeline.closed:
            raise ClusterError("the cluster is closed, or belongs to the parent of this forked process")
        # The command outlives a killed owner and holds the lifeline, so the watchdog misses no broker that is starting.
        with subprocess.Popen([self._program, *map(str, arguments)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, encoding="utf-8", errors="replace", env=self._environment,
                              cwd="/", pass_fds=[self._lifeline.fileno()], start_new_session=True) as command:
            output, errors = command.communicate()
        if command.returncode != 0:
            raise ClusterError(f"`moldau {arguments[0]} {arguments[1]}` failed with exit code {command.returncode}: "
                               f"{errors.strip()}")
        return output
