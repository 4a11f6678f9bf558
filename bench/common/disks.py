"""File systems that give a node a disk of its own. They need root."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

from bench.common.memory_cap import CGROUPS

SIZE_BYTES = 20 << 30
LIMITS = {"write_iops_device": 3000, "write_bps_device": 125_000_000}  # the baseline of Amazon's gp3


def run(*command: object) -> str:
    return subprocess.check_output(list(map(str, command)), text=True).strip()


def limit(device: str, name: str, value: int) -> None:
    """The kernel's own write-back belongs to the root group. A value of 0 removes the limit."""
    number = os.stat(device).st_rdev
    rule = f"{os.major(number)}:{os.minor(number)} {value}"
    (CGROUPS / f"blkio/blkio.throttle.{name}").write_text(rule, encoding="ascii")


@contextlib.contextmanager
def memory_disk(mount_point: pathlib.Path) -> Iterator[None]:
    """A tmpfs, which shows what is left of a latency without any disk."""
    mount_point.mkdir(parents=True, exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", f"size={SIZE_BYTES}", "tmpfs", mount_point)
    try:
        yield
    finally:
        run("umount", mount_point)


@contextlib.contextmanager
def cloud_disk(mount_point: pathlib.Path) -> Iterator[None]:
    """An XFS on a loop device with the write limits of a small cloud volume. It needs cgroup v1."""
    mount_point.mkdir(parents=True, exist_ok=True)
    image = mount_point.with_suffix(".image")
    with contextlib.ExitStack() as stack:
        with image.open("wb") as file:
            stack.callback(image.unlink)
            file.truncate(SIZE_BYTES)
        device = run("losetup", "--find", "--show", "--direct-io=on", image)
        stack.callback(run, "losetup", "--detach", device)
        run("mkfs.xfs", "-q", device)
        run("mount", device, mount_point)
        stack.callback(run, "umount", mount_point)
        for name, value in LIMITS.items():
            limit(device, name, value)
            stack.callback(limit, device, name, 0)
        yield
