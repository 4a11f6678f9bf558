"""Child processes that cannot outlive their test or benchmark."""

import contextlib
import os
import pathlib
import subprocess
import threading
from collections.abc import Iterator, Sequence
from typing import Any


def spawn(command: Sequence[object], **options: Any) -> subprocess.Popen[Any]:
    """Like subprocess.Popen, but the kernel kills the process when the calling thread exits."""
    return subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *map(str, command)], **options)


@contextlib.contextmanager
def kill_after(process: subprocess.Popen[Any], seconds: float) -> Iterator[None]:
    """Kills the process unless the block ends in time."""
    timer = threading.Timer(seconds, process.kill)
    timer.start()
    try:
        yield
    finally:
        timer.cancel()


def watchdog_of(node_pid: int) -> int | None:
    """The pid of a node's watchdog, as long as that holds the node's files and ports."""
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if os.getpgid(pid) != node_pid:
                continue
            name, fields = pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rsplit(") ", 1)
            if name.endswith("(moldau-watchdog") and fields[0] not in "ZX":
                return pid
    return None
