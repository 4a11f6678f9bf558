"""The program inside the wheel, and the `moldau` command that runs it."""

import os
import pathlib
import signal
import sys

BUNDLED = pathlib.Path(__file__).resolve().parent / "bundle/bin/moldau"


def main() -> None:
    # Python ignores these signals, and exec would pass that on.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(BUNDLED, sys.argv)
