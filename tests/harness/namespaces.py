"""Runs a command with its own network and processes, where the system allows it."""

import functools
import os
import subprocess

UNSHARE = ("unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child")
# The shell stays as process 1, and reaps orphans. JVMs name a file after their pid, which is no longer unique.
INIT = """set -e
ip link set lo up
mkdir -p "/tmp/hsperfdata_$0"
mount -n -t tmpfs -o mode=755 none "/tmp/hsperfdata_$0"
"$@"
exit"""


def _prefix() -> tuple[str, ...]:
    user = subprocess.run(["id", "-un"], capture_output=True, text=True, check=False).stdout.strip()
    init = (*UNSHARE, "sh", "-c", INIT, user)
    if os.geteuid() == 0:
        return init
    # Only the set-up runs as the root of a user namespace, so that tests don't take themselves for privileged.
    return ("unshare", "--map-root-user", *init, "unshare", f"--map-user={os.geteuid()}", f"--map-group={os.getegid()}")


@functools.cache
def why_unavailable() -> str:
    """Empty if this process may create namespaces. A default container may not, even as root."""
    probe = subprocess.run([*_prefix(), "true"], capture_output=True, text=True, check=False)
    return f"namespaces can't be created here ({probe.stderr.strip()})" if probe.returncode else ""


def isolated() -> tuple[str, ...]:
    """The prefix for a command that has only a loopback interface, and whose processes all end with it."""
    return () if why_unavailable() else _prefix()
