"""podman in namespaces of its own: no port, image or container of this machine is in its way, and nothing
of it is left behind."""

import concurrent.futures
import contextlib
import ctypes
import os
import pathlib
import shlex
import subprocess
import sys
import time

import pytest

from tests.support.skips import require_namespaces

HERE = pathlib.Path(__file__).resolve().parent

# runc and cgroupfs, as there may be no systemd; limits that need no more than ours.
CONFIG = """[containers]
default_ulimits = ["nofile=16384:16384", "nproc=8192:8192"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "netavark"
network_config_dir = "/run/containers/networks"
"""


class Podman:
    def __init__(self, folder):
        self.config = folder / "containers.conf"
        self.config.write_text(CONFIG, encoding="ascii")
        pathlib.Path("/var/lib/containers").mkdir(parents=True, exist_ok=True)
        self.names = folder / "names"
        self.outer = subprocess.Popen(
            ["unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child",
             sys.executable, str(HERE / "first_process.py"), str(folder)], stdout=subprocess.PIPE, text=True)
        if self.outer.stdout.readline() != "up\n":
            raise OSError("namespaces of its own can't be had")
        children = f"/proc/{self.outer.pid}/task/{self.outer.pid}/children"
        self.inner = int(pathlib.Path(children).read_text(encoding="ascii"))

    def command(self, *arguments):
        return ["nsenter", f"--target={self.inner}", "--net", "--mount", "--pid", "--",
                *map(str, arguments)]

    def environment(self, **more):
        # Without systemd podman can't run health checks by itself, and would refuse containers with one.
        return {**os.environ, "CONTAINERS_CONF": str(self.config), "DISABLE_HC_SYSTEMD": "true", **more}

    def inside(self, *arguments, code=0, seconds=300, **variables):
        """What a program prints that runs where the containers' ports are this machine's."""
        done = subprocess.run(self.command(*arguments), capture_output=True, text=True, check=False,
                              timeout=seconds, env=self.environment(**variables))
        assert done.returncode == code, \
            f"{' '.join(map(str, arguments))}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def __call__(self, *arguments, **how):
        return self.inside("podman", *arguments, **how)

    def client(self, *arguments):
        """A program in that network that goes on. It is no child of nsenter, so signals reach it."""
        return subprocess.Popen(
            ["nsenter", f"--target={self.inner}", "--net", "--", *map(str, arguments)],
            stdout=subprocess.PIPE, text=True)

    @contextlib.contextmanager
    def service(self, socket):
        """Docker's API of this podman, at that path."""
        pid_file = socket.with_suffix(".pid")
        start = f'echo $$ >{shlex.quote(str(pid_file))}; exec podman system service --time=0 "$0"'
        with subprocess.Popen(self.command("sh", "-c", start, f"unix://{socket}"), env=self.environment()) as process:
            try:
                while not socket.exists():
                    assert process.poll() is None, "podman's service has ended"
                    time.sleep(0.05)
                yield
            finally:
                # nsenter passes no signal on.
                if process.poll() is None:
                    self.inside("sh", "-c", 'kill -KILL "$0"', pid_file.read_text(encoding="ascii").strip())

    def testcontainers(self, home, *program, **variables):
        """Runs a program that uses Testcontainers. The real ~/.testcontainers.properties could select another host."""
        socket = home / "podman.sock"
        with self.service(socket):
            return self.inside(*program, HOME=str(home), DOCKER_HOST=f"unix://{socket}",
                               TESTCONTAINERS_RYUK_DISABLED="true", TESTCONTAINERS_CHECKS_DISABLE="true",
                               TESTCONTAINERS_HOST_OVERRIDE="127.0.0.1", TESTCONTAINERS_CONNECTION_MODE="docker_host",
                               **variables)

    def call(self, function, *arguments):
        """The same for a function, whose sockets are then in that network."""
        libc = ctypes.CDLL(None, use_errno=True)

        def enter():
            with open(f"/proc/{self.inner}/ns/net", "rb") as network:
                if libc.setns(network.fileno(), 0) != 0:
                    raise OSError(ctypes.get_errno(), "setns")

        with concurrent.futures.ThreadPoolExecutor(1, initializer=enter) as thread:
            return thread.submit(function, *arguments).result()

    def name(self, address, *names):
        """Has these lead there, for containers of networks without a name server of their own."""
        others = [line for line in self.names.read_text(encoding="ascii").splitlines()
                  if line.split()[0] not in names]
        new = self.names.with_suffix(".new")
        new.write_text("".join(f"{line}\n" for line in [*others, *(f"{n} {address}" for n in names)]),
                       encoding="ascii")
        new.rename(self.names)

    def close(self):
        self.outer.kill()
        self.outer.wait()
        self.outer.stdout.close()


def podman_or_skip(folder):
    """Skips where no container at all can run: any trouble after that is ours."""
    if os.geteuid() != 0:
        pytest.skip("containers in a network of their own need root")
    require_namespaces()
    podman = Podman(folder)
    try:
        podman("network", "create", "probe")
        podman("run", "--rm", "--network", "probe", "--rootfs", "/:O", "/bin/true")
    except AssertionError as error:
        podman.close()
        pytest.skip(f"podman can't run containers here: {str(error).strip().splitlines()[-1]}")
    # A restarted container has a new address. An attempt to connect while it stopped leaves a NAT entry for the old
    # one, which for two minutes would swallow any connection that happens to get the same source port.
    podman.inside("sh", "-c", "echo 1 >/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent")
    return podman
