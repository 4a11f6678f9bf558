"""Child processes that cannot outlive their test or benchmark."""

import contextlib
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
