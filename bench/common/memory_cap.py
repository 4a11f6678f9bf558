"""A control group that limits the memory of the processes started in it, as a container does."""

import contextlib
import os
import pathlib
from collections.abc import Iterator

from tests.harness.waiting import wait_until

CGROUPS = pathlib.Path("/sys/fs/cgroup")


def _own_group() -> tuple[pathlib.Path, bool]:
    """This process's group in the hierarchy that controls memory, and whether that is of cgroup v1."""
    rows = [line.split(":", 2) for line in pathlib.Path("/proc/self/cgroup").read_text(encoding="utf-8").splitlines()]
    paths = {controllers: path.lstrip("/") for _, controllers, path in rows}
    return (CGROUPS / "memory" / paths["memory"], True) if "memory" in paths else (CGROUPS / paths[""], False)


class MemoryCap:
    """Needs root. The group is removed on exit, so its processes must have ended by then."""

    def __init__(self, max_bytes: int) -> None:
        self.own, is_v1 = _own_group()
        # In v2, a group that has processes can't have children with limits.
        self.group = (self.own if is_v1 else self.own.parent) / f"moldau-bench-{os.getpid()}"
        self.limit_file = self.group / ("memory.limit_in_bytes" if is_v1 else "memory.max")
        self.max_bytes = max_bytes

    def __enter__(self) -> MemoryCap:
        self.group.mkdir()
        self.limit_file.write_text(str(self.max_bytes), encoding="ascii")
        return self

    def __exit__(self, *_: object) -> None:
        wait_until(lambda: not (self.group / "cgroup.procs").read_text(encoding="ascii"), f"{self.group} is empty")
        self.group.rmdir()

    def keep_only(self, pid: int) -> None:
        """Releases all other processes of the group."""
        while others := set((self.group / "cgroup.procs").read_text(encoding="ascii").split()) - {str(pid)}:
            with contextlib.suppress(ProcessLookupError):
                (self.own / "cgroup.procs").write_text(others.pop(), encoding="ascii")

    @contextlib.contextmanager
    def applied(self) -> Iterator[None]:
        """Processes that are started meanwhile stay in the group."""
        (self.group / "cgroup.procs").write_text(str(os.getpid()), encoding="ascii")
        try:
            yield
        finally:
            (self.own / "cgroup.procs").write_text(str(os.getpid()), encoding="ascii")
