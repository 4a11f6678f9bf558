"""What tests take from PyPI, npm and the Go module proxy: installed at pinned versions, once, below build/."""

import base64
import contextlib
import fcntl
import hashlib
import io
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import urllib.error
import urllib.request
import zipfile

from tests.harness.paths import ROOT

UNREACHABLE = re.compile(
    r"ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|NewConnectionError|ProxyError"
    r"|Temporary failure in name resolution|Connection to .* timed out|Read timed out"
    r"|Unknown host|Connection refused|Connect timed out|Network is unreachable"
    r"|dial tcp|cannot be reached|status code: (403|407|50[234])", re.IGNORECASE)
BUILD = ROOT / "build"

GO_MODULE = ROOT / "tests/clients/go"
GO_RELEASE = "1.27.5"
# By machine: Go's name for it, and the hash that Go's checksum database has for that toolchain.
GO_TOOLCHAINS = {
    "x86_64": ("amd64", "h1:sPYjVmg/vHAi/rEghTfQ5CSKqd8QbAv6L5gH4KGPkms="),
    "aarch64": ("arm64", "h1:xqtd9UKflCdYzddKKf91/hK230lMTqlPHPimV/aLMlw="),
}
# Test programs mostly wait, so the build is what costs: no optimisation, no debug information, and no garbage
# collection in the compiler while memory lasts.
GO_FLAGS = ["-trimpath", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w"]
GO_ENVIRONMENT = {"CGO_ENABLED": "0", "GOROOT": "", "GOTOOLCHAIN": "local", "GOWORK": "off", "GOGC": "off",
                  "GOMEMLIMIT": "1GiB"}
# Maven exits before the optimizing compiler would pay.
MAVEN_ENVIRONMENT = {"MAVEN_OPTS": f"-XX:TieredStopAtLevel=1 {os.environ.get('MAVEN_OPTS', '')}"}


class Skip(Exception):
    pass


def install_step(command, cwd=None, environment=None):
    """One at a time, also of several processes: Maven's repository on this machine takes no two writers."""
    BUILD.mkdir(exist_ok=True)
    with open(BUILD / "installing.lock", "w", encoding="ascii") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, timeout=900,
                              env={**os.environ, **MAVEN_ENVIRONMENT, **(environment or {})})
    if done.returncode == 0:
        return
    said = (done.stdout + done.stderr).strip()
    found = UNREACHABLE.search(said)
    if found:
        raise Skip(f"its registry can't be reached ({found.group(0)})")
    raise RuntimeError(f"{' '.join(map(str, command))}: exit {done.returncode}\n{said[-2000:]}")


@contextlib.contextmanager
def turn_for(folder):
    """Groups of tests that run side by side share some: who comes second finds it filled."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w", encoding="ascii") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        yield


def up_to_date(folder, *inputs):
    """Whether folder was filled from these very files; mark(folder, ...) says so afterwards."""
    stamp = folder / ".installed-from"
    return stamp.exists() and stamp.read_text() == digest(inputs)


def mark(folder, *inputs):
    (folder / ".installed-from").write_text(digest(inputs))


def digest(inputs):
    return hashlib.sha256(b"".join(path.read_bytes() for path in [ROOT / ".python-version", *inputs])).hexdigest()


def python_environment(folder, requirements):
    """A virtual environment with what a requirements.txt names, and nothing else."""
    with turn_for(folder):
        if up_to_date(folder, requirements):
            return
        shutil.rmtree(folder, ignore_errors=True)
        install_step([sys.executable, "-m", "venv", str(folder)])
        install_step([str(folder / "bin/pip"), "install", "--quiet", "--no-deps",
                      "--only-binary", ":all:", "-r", str(requirements)])
        mark(folder, requirements)


def node_modules(folder, source):
    """What source/package.json and its lock file name, in folder/node_modules."""
    inputs = [source / name for name in ("package.json", "package-lock.json")]
    with turn_for(folder):
        if up_to_date(folder, *inputs):
            return
        folder.mkdir(parents=True, exist_ok=True)
        for path in inputs:
            shutil.copy(path, folder)
        # Peers are what a package can be used with; the tests name all that they need.
        install_step(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts", "--legacy-peer-deps"],
                     cwd=folder)
        mark(folder, *inputs)


def go_program(source: pathlib.Path) -> pathlib.Path:
    """Builds the *.go files of a folder, wherever it is, with the libraries of tests/clients/go/go.mod.

    Returns the program. Go's own cache decides what has to be compiled again."""
    program = BUILD / "go" / "programs" / source.resolve().relative_to(BUILD.parent) / "program"
    install_step([go_toolchain() / "go", "build", *GO_FLAGS, "-o", program, *sorted(source.resolve().glob("*.go"))],
                 cwd=GO_MODULE, environment=GO_ENVIRONMENT)
    return program


def go_toolchain() -> pathlib.Path:
    """The folder with go and gofmt: that of the Go on PATH if it is new enough (Debian 12's is not), or a download."""
    if shutil.which("go"):
        version, _, root = subprocess.run(["go", "env", "GOVERSION", "GOROOT"], capture_output=True, text=True,
                                          cwd="/", check=False).stdout.strip().partition("\n")
        if minor_version(version) >= minor_version(GO_RELEASE):
            return pathlib.Path(root) / "bin"
    folder = BUILD / "go" / GO_RELEASE
    with turn_for(folder):
        if not folder.exists():
            install_go(folder)
    return folder / "bin"


def minor_version(go_version: str) -> int:
    found = re.search(r"1\.(\d+)", go_version)
    return int(found.group(1)) if found else 0


def install_go(folder: pathlib.Path) -> None:
    """Go publishes its releases as versions of the module golang.org/toolchain (https://go.dev/doc/toolchain)."""
    if platform.machine() not in GO_TOOLCHAINS:
        raise RuntimeError(f"no Go toolchain is pinned for {platform.machine()}: put Go {GO_RELEASE} on PATH")
    architecture, expected = GO_TOOLCHAINS[platform.machine()]
    version = f"v0.0.1-go{GO_RELEASE}.linux-{architecture}"
    archive = zipfile.ZipFile(io.BytesIO(from_go_proxy(f"golang.org/toolchain/@v/{version}.zip")))
    actual = go_module_hash(archive)
    if actual != expected:
        raise RuntimeError(f"golang.org/toolchain@{version} has the hash {actual}, not {expected}")
    partial = folder.with_name(f"{folder.name}.partial")
    shutil.rmtree(partial, ignore_errors=True)
    for name in archive.namelist():
        inner = name.removeprefix(f"golang.org/toolchain@{version}/")
        # A module cannot contain other modules, so their go.mod files were renamed; nor has it file modes.
        path = partial / inner.replace("/_go.mod", "/go.mod")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(archive.read(name))
        if inner.startswith(("bin/", "pkg/tool/")):
            path.chmod(0o755)
    partial.rename(folder)


def from_go_proxy(path: str) -> bytes:
    """A file from the first proxy in GOPROXY that has it."""
    entries = re.split("[,|]", os.environ.get("GOPROXY") or "https://proxy.golang.org")
    problems = []
    unreachable = False
    for proxy in (entry.rstrip("/") for entry in entries if entry not in ("direct", "off", "")):
        try:
            with urllib.request.urlopen(f"{proxy if '://' in proxy else f'https://{proxy}'}/{path}",
                                        timeout=120) as response:
                return response.read()
        except OSError as error:
            problems.append(f"{proxy}: {error}")
            unreachable |= not (isinstance(error, urllib.error.HTTPError) and error.code in (404, 410))
    if unreachable:
        raise Skip(f"the Go module proxy can't be reached ({'; '.join(problems)})")
    raise RuntimeError(f"no proxy in GOPROXY has {path}: {'; '.join(problems) or 'it names none'}")


def go_module_hash(archive: zipfile.ZipFile) -> str:
    """As in go.sum: over names and contents, so that it holds however a proxy has packed them."""
    listing = "".join(f"{hashlib.sha256(archive.read(name)).hexdigest()}  {name}\n"
                      for name in sorted(archive.namelist()))
    return "h1:" + base64.b64encode(hashlib.sha256(listing.encode()).digest()).decode()
