"""Removes a cluster's folder in the background, because 90,000 files can take minutes."""

import fcntl
import os
import pathlib
import subprocess
import time


def set_aside(folder: pathlib.Path) -> None:
    """Frees the name. The next remove_in_background() removes the contents."""
    if folder.exists():
        folder.rename(f"{folder}-{time.time_ns()}")


def remove_in_background(folder: pathlib.Path) -> None:
    """The removal outlives this process, and holds a shared lock on the parent folder until it ends."""
    set_aside(folder)
    lock = _lock(folder.parent, fcntl.LOCK_SH)
    subprocess.Popen(["rm", "-rf", *folder.parent.glob(f"{folder.name}-*")], start_new_session=True, pass_fds=[lock])
    os.close(lock)


def wait_for_removals(parent: pathlib.Path) -> None:
    """Includes removals that other programs have started."""
    os.close(_lock(parent, fcntl.LOCK_EX))


def _lock(parent: pathlib.Path, kind: int) -> int:
    lock = os.open(parent, os.O_RDONLY)
    fcntl.flock(lock, kind)
    return lock
