"""For ./dev fresh: follows the README while the given command, such as `./dev run`, serves a cluster."""

import pathlib
import shlex
import sys
import tempfile

from tests.cluster.docs.pages import ENDLESS, Step, given, run, steps_of, waiting_for


def readme_steps() -> list[Step]:
    """Includes the commands that need a local cluster. The page marks them "not run" for tests with other brokers."""
    return [step._replace(runs=not step.text.startswith("./dev")) for step in steps_of("README.md")]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        start = shlex.join([*sys.argv[1:], "--dir", f"{folder}/.moldau"])
        run([*given(f"{start}  # {ENDLESS}"), *waiting_for("printed ready", "moldau cluster status"),
             *readme_steps()], pathlib.Path(folder))
