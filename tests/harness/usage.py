"""The memory and CPU time of a process."""

import pathlib


def memory_bytes(pid: int, field: str) -> int:
    """`field` is VmRSS for the resident size, or VmHWM for its peak since forget_peak()."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii")
    return int(status.split(f"{field}:")[1].split()[0]) * 1024


def forget_peak(pid: int) -> None:
    pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5", encoding="ascii")
