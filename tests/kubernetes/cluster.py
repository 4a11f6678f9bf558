"""tests.kubernetes.cluster FOLDER MOLDAU COMMAND...: runs a command beside a Kubernetes cluster of three machines.

run.sh starts it, in namespaces of its own: what it starts ends with them, and all that is left lies in
FOLDER, which must not be there yet. KUBECONFIG is set for the command, which is in the machines' network and
knows the names that the cluster has.
"""

import os
import pathlib
import subprocess
import sys
import time

from tests.deploy.first_process import look_names_up_by
from tests.deploy.podman import CONFIG
from tests.kubernetes import machines, volumes
from tests.kubernetes.machines import HERE, run
from tests.kubernetes.servers import Servers

MACHINES = range(3)
PATIENCE_SECONDS = 120  # until they are known, and again until they are ready


def make_images(folder, moldau):
    config = folder / "containers.conf"
    config.write_text(CONFIG, encoding="ascii")
    pathlib.Path("/var/lib/containers").mkdir(parents=True, exist_ok=True)
    run("mount", "-t", "tmpfs", "tmpfs", "/var/lib/containers")
    run(HERE / "images.sh", folder / "images", moldau, env={**os.environ, "CONTAINERS_CONF": str(config)})


def know_names(folder):
    """As in a pod of the namespace moldau, so that clients out here find the brokers too."""
    names = folder / "resolv.conf"
    names.write_text(f"nameserver {machines.SERVERS}\n"
                     "search moldau.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n",
                     encoding="ascii")
    look_names_up_by(names)


def start(folder, moldau):
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    machines.connect()
    make_images(folder, moldau)
    servers = Servers(folder / "servers", map(machines.name_of, MACHINES))
    volumes.provide(servers, folder)
    know_names(folder)
    wait_for(servers, [machines.start(number, folder, servers.kubeconfig) for number in MACHINES], folder)
    return servers


def wait_for(servers, processes, folder):
    def known():
        return servers.kubectl("get", "nodes", "--output=name", stdout=subprocess.PIPE).stdout.split()

    deadline = time.monotonic() + PATIENCE_SECONDS
    while len(known()) < len(processes):
        if time.monotonic() > deadline or any(process.poll() is not None for process in processes):
            sys.exit(f"a machine does not start; its logs say why: {folder}/machine-*/*.log")
        time.sleep(0.5)
    servers.kubectl("wait", "--for=condition=Ready", "node", "--all", f"--timeout={PATIENCE_SECONDS}s")


def main():
    folder, moldau, *command = sys.argv[1:]
    folder = pathlib.Path(folder)
    folder.mkdir(parents=True)
    servers = start(folder, moldau)
    sys.exit(subprocess.run(command, env={**os.environ, "KUBECONFIG": str(servers.folder / "kubeconfig")},
                            check=False).returncode)


if __name__ == "__main__":
    main()
