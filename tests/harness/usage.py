"""The memory and CPU time of a process."""

import contextlib
import os
import pathlib
from typing import NamedTuple

CPUS = len(os.sched_getaffinity(0))


class ThreadUsage(NamedTuple):
    name: str  # the kernel keeps its first 15 characters
    cpu_ns: int
    context_switches: int


def memory_bytes(pid: int, field: str) -> int:
    """`field` is VmRSS for the resident size, or VmHWM for its peak since forget_peak()."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii")
    return int(status.split(f"{field}:")[1].split()[0]) * 1024


def forget_peak(pid: int) -> None:
    pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5", encoding="ascii")


def cpu_seconds(pid: int) -> float:
    """User and kernel time of all threads so far."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def threads(pid: int) -> dict[int, ThreadUsage]:
    """The usage of each running thread so far, by thread id."""
    found = {}
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has just exited
            cpu_ns, _, context_switches = map(int, (task / "schedstat").read_text(encoding="ascii").split())
            name = (task / "comm").read_text(encoding="utf-8").strip()
            found[int(task.name)] = ThreadUsage(name, cpu_ns, context_switches)
    return found
