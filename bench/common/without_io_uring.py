"""Runs a command that may not use io_uring, as under the default seccomp profile of Docker and containerd.

    python3 without_io_uring.py PROGRAM [ARGUMENT...]
"""

import errno
import os
import sys

import seccomp

if __name__ == "__main__":
    calls = seccomp.SyscallFilter(seccomp.ALLOW)
    calls.add_rule(seccomp.ERRNO(errno.EPERM), "io_uring_setup")
    calls.load()
    os.execv(sys.argv[1], sys.argv[1:])
