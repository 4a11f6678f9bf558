"""Empty Debian systems, with build/dist at /dist."""

import contextlib
import pathlib
import tempfile

from tests.artifacts.dist import DIST
from tests.deploy.manifests import output
from tests.harness.paths import ROOT

SYSTEMS = ["debian-12", "debian-13"]
TOOL = ROOT / "tools/root.sh"
OFFLINE = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
FAILOVER = """
moldau local start --detach --timeout 60
moldau topic create greetings
echo hello | moldau produce greetings
moldau local kill 0
moldau consume greetings --exit --timeout 60 | grep -x hello
moldau local stop
"""
# Needs the disk shim and the clock shim.
LAB = """
printf '%s\\n' 'load 1s' 'set ahead the clock of broker 1 by 1h' 'lose power of broker 0' heal \\
    'wait until in sync, at most 60s' 'load 1s' 'expect lost = 0' >faults.lab
moldau lab run --scenario faults.lab
"""
# A short scenario for `moldau lab test`.
PROGRAM_FAULTS = """
printf '%s\\n' 'wait until processed' 'aim close after Produce topic={output}' 'wait until it shows' heal \\
    'wait until processed' 'lose power of broker 0' heal 'wait until processed' >faults.lab
"""


class Root:
    def __init__(self, path):
        self.path = path

    def run(self, script, user="nobody", online=False):
        """Runs a script in a new folder, and returns its output. Its processes end with it."""
        return output(*([] if online else OFFLINE), TOOL, "run", self.path, "--user", user, "--bind", f"{DIST}:/dist",
                      "bash", "-euxo", "pipefail", "-c", f'cd "$(mktemp -d)"\n{script}', timeout=900, input="")

    def install(self, packages):
        self.run("apt-get update -qq\n"
                 f"DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends {packages}",
                 user="root", online=True)


@contextlib.contextmanager
def empty_root(system):
    with tempfile.TemporaryDirectory(prefix="moldau-release.", dir="/var/tmp") as folder:
        output(TOOL, "create", system, folder)
        yield Root(pathlib.Path(folder))
