"""For ./dev fresh: follows the README while the given command, such as `./dev run`, serves a cluster."""

import pathlib
import shlex
import sys
import tempfile

from tests.cluster.docs.pages import ENDLESS, given, run, steps_of, waiting_for

if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        start = shlex.join([*sys.argv[1:], "--dir", f"{folder}/.moldau"])
        run([*given(f"{start}  # {ENDLESS}"), *waiting_for("printed ready", "moldau cluster status"),
             *steps_of("README.md")], pathlib.Path(folder))
