"""The versions of this machine's packages and tools, on which the results of tests depend."""

import shutil
import subprocess

# These come from elsewhere than Debian (tools/toolchain.sh). Each has the arguments that print its version.
TOOLS = {"c++": "--version", "python3": "--version", "java": "--version", "node": "--version", "go": "version"}


def packages() -> dict[str, str]:
    """Returns the installed Debian packages, or nothing on another system."""
    if not shutil.which("dpkg-query"):
        return {}
    listing = subprocess.run(["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Package} ${Version}\n"],
                             stdout=subprocess.PIPE, text=True, check=True).stdout
    rows = (line.split(" ", 2) for line in listing.splitlines())
    return {name: version for status, name, version in rows if status == "installed"}


def tools() -> dict[str, str]:
    """Returns the first line that each of TOOLS prints as its version, if it is on the PATH."""
    return {name: subprocess.run([name, argument], cwd="/", capture_output=True, text=True,
                                 check=False).stdout.partition("\n")[0]
            for name, argument in TOOLS.items() if shutil.which(name)}
