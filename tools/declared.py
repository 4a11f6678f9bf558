"""./dev declared: fails for a header, library, program or Python module that ./dev does not install.

A build or test fails by itself for something that this machine lacks. This check finds what the machine has from
another source. It reads dpkg's database, so it needs no network and compiles nothing.
"""

import argparse
import fnmatch
import functools
import importlib.metadata
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from tools import dependencies
from tools.dependencies import Use

# The groups of packages that a file may rely on; the first pattern that matches counts.
SCOPES = {
    "*.cc": "build",
    "*.h": "build",
    "CMakeLists.txt": "build",
    "bench/*": "build test bench",
    "tests/kubernetes/*": "build test kubernetes",
    "tests/soak/*": "build test soak",
    "tests/cluster/docs/all_pages.py": "build test docs",
    "tools/*": "*",
    "*": "build test",
}
PROGRAM_FOLDERS = ("/usr/bin", "/usr/sbin")
# These programs come from tools/toolchain.sh.
TOOLCHAIN = {"cc", "c++", "gcc", "g++", "cmake", "ccmake", "cpack", "ctest", "python3", "java", "javac", "keytool",
             "mvn", "node", "npm"}
DEBIAN_MODULES = Path("/usr/lib/python3/dist-packages")
distributions = functools.cache(importlib.metadata.packages_distributions)


def output_of(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, input="", check=False)
    if done.returncode:
        sys.exit(f"{command[0]} failed:\n{done.stderr}")
    return done.stdout + done.stderr


def rows(path: Path) -> list[list[str]]:
    return [words for line in path.read_text().splitlines() if (words := line.partition("#")[0].split())]


def canonical(path: str | Path) -> str:
    """dpkg lists some files under /bin and /lib, which are links into /usr."""
    return re.sub(r"^/(?=s?bin/|lib)", "/usr/", os.path.normpath(path))


class Dpkg:
    """The installed packages."""

    def __init__(self) -> None:
        self.minimal = {"apt"}
        self.depends: dict[str, list[str]] = {}
        self.providers: dict[str, list[str]] = {}
        fields = "${db:Status-Status};${Package};${Essential};${Priority};${Provides};${Pre-Depends},${Depends}\n"
        # On a new machine, apt installs the first of several alternatives.
        names = re.compile(r"(?:^|,) ?([\w.+-]+)")
        for line in output_of("dpkg-query", "--show", "--showformat", fields).splitlines():
            status, package, essential, priority, provides, depends = line.split(";")
            if status != "installed":
                continue
            self.depends[package] = names.findall(depends)
            for name in names.findall(provides):
                self.providers.setdefault(name, []).append(package)
            if essential == "yes" or priority == "required":
                self.minimal.add(package)
        self.owners = {canonical(path): listing.stem.partition(":")[0]
                       for listing in Path("/var/lib/dpkg/info").glob("*.list")
                       for path in os.fsdecode(listing.read_bytes()).splitlines()}

    def closure(self, patterns: list[str]) -> set[str]:
        """The packages of a minimal system after installing these."""
        pending = [*self.minimal, *(name for pattern in patterns for name in fnmatch.filter(self.depends, pattern))]
        found = set()
        while pending:
            if (package := pending.pop()) not in found:
                found.add(package)
                providers = self.providers.get(package, [])
                pending += self.depends.get(package, providers if len(providers) == 1 else [])
        return found

    def owner(self, path: Path) -> str | None:
        """Links of update-alternatives belong to no package, so their targets count."""
        return self.owners.get(canonical(path)) or self.owners.get(canonical(path.resolve()))


@functools.cache
def include_folders() -> list[str]:
    return re.findall(r"^ (/\S+)$", output_of("c++", "-E", "-v", "-xc++", "-"), re.MULTILINE)


@functools.cache
def toolchain_folders() -> list[Path]:
    """The folders with the files of the compiler and of CMake."""
    compiler = Path(os.path.normpath(output_of("c++", "-print-libgcc-file-name").strip())).parent
    cmake = re.findall(r'CMAKE_ROOT "(.*)"', output_of("cmake", "--system-information"))
    return [compiler, *map(Path, cmake)]


def is_of_toolchain(path: Path) -> bool:
    return path.name in TOOLCHAIN or any(map(Path(os.path.normpath(path)).is_relative_to, toolchain_folders()))


@functools.cache
def locate(use: Use) -> Path | None:
    """The file that provides it on this machine."""
    candidates = [Path(use.name)]
    if use.kind == "header":
        candidates = [Path(folder, use.name) for folder in include_folders()]
    elif use.kind == "library" and use.name.startswith("-l"):
        candidates = [Path(output_of("c++", f"-print-file-name=lib{use.name[2:]}.{suffix}").strip())
                      for suffix in ("so", "a")]
    elif use.kind == "program":
        candidates = [*(Path(folder, use.name) for folder in PROGRAM_FOLDERS), Path(shutil.which(use.name) or "")]
    elif use.kind == "module":
        # The second part counts in a namespace, such as google.protobuf.
        stems = ["/".join(use.name.split(".")[:length]) for length in (1, 2)]
        candidates = [path for stem in stems for suffix in ("/__init__.py", ".py", ".*.so")
                      for path in DEBIAN_MODULES.glob(stem + suffix)]
    return next((path for path in candidates if path.is_absolute() and path.is_file()), None)


class Project:
    def __init__(self, root: Path) -> None:
        self.root = root
        listed = output_of("git", "-C", root, "ls-files", "--cached", "--others", "--exclude-standard").splitlines()
        self.files = [name for name in listed if (root / name).is_file()]
        self.packages = rows(root / "tools/packages.txt")
        self.exemptions = rows(root / "tools/undeclared.txt")

    def uses(self) -> Iterator[tuple[str, Use]]:
        for name in self.files:
            path = self.root / name
            if path.suffix in (".cc", ".h"):
                found = dependencies.in_cpp(path.read_text())
            elif path.suffix == ".py":
                found = dependencies.in_python(path.read_text())
            elif path.suffix == ".sh" or name in ("dev", ".ci/run"):
                found = dependencies.in_shell(path.read_text())
            else:
                continue
            yield from ((name, use) for use in set(found) if not self.provides(path.parent, use))
        yield from (("CMakeLists.txt", use) for use in self.uses_of_build())

    def uses_of_build(self) -> Iterator[Use]:
        """The libraries, generators and CMake packages that the generated build rules name."""
        with tempfile.TemporaryDirectory() as build:
            output_of("cmake", "-S", self.root, "-B", build, "--preset", "release")
            rules = Path(build, "build.ninja").read_text()
        for word in set(rules.split()):
            if word.startswith(("/", "-l")) and not word.startswith(f"{self.root}/"):
                yield Use("library" if re.search(r"^-l|\.(a|so[.\d]*)$", word) else "file", word)
        for command in set(re.findall(r"^  COMMAND = (.*)", rules, re.MULTILINE)):
            yield from (use for use in dependencies.in_shell(command) if "/" not in use.name)

    def provides(self, folder: Path, use: Use) -> bool:
        """Whether it is part of the project, of Python itself, or of the requirements of the tools or the folder."""
        if use.kind != "module":
            return use.kind == "header" and (self.root / use.name).exists()
        top = use.name.partition(".")[0]
        if top in sys.stdlib_module_names:
            return True
        for base in (self.root, folder, self.root / "python", self.root / "tests", self.root / "tools"):
            if (base / f"{top}.py").exists() or any((base / top).glob("*.py")):
                return True
        wanted = {name.replace("-", "_").lower() for name in [top, *distributions().get(top, [])]}
        return any(row[0].partition("==")[0].replace("-", "_").lower() in wanted
                   for base in (folder, self.root / "tools") for path in base.glob("*requirements.txt")
                   for row in rows(path))

    def exempts(self, file: str, use: Use) -> bool:
        name = use.name.partition(".")[0] if use.kind == "module" else use.name
        return any(fnmatch.fnmatch(file, pattern) and name in names for pattern, *names in self.exemptions)


class Scope:
    """The packages and commands that some groups bring."""

    def __init__(self, groups: str, project: Project, dpkg: Dpkg) -> None:
        declared = [row for group, *row in project.packages if groups == "*" or group in groups.split()]
        self.dpkg = dpkg
        self.groups = "any group" if groups == "*" else "group " + " or ".join(groups.split())
        self.packages = dpkg.closure([row[0] for row in declared])
        # A declared package may not be installed; then only its name and its commands are known.
        self.names = {name for row in declared for name in row}

    def problem(self, use: Use) -> str | None:
        if (f"python3-{use.name.partition('.')[0]}" if use.kind == "module" else use.name) in self.names:
            return None
        path = locate(use)
        if path is None:
            return "is in no requirements file or Debian package" if use.kind == "module" else None
        if is_of_toolchain(path) or (use.kind == "program" and path.is_relative_to(sys.prefix)):
            return None
        owner = self.dpkg.owner(path)
        if owner is None:
            return f"is {path}, which comes from no Debian package"
        return None if owner in self.packages else f"needs {owner}, which is not in {self.groups}"


def problems(project: Project) -> Iterator[str]:
    dpkg = Dpkg()
    scopes = {pattern: Scope(groups, project, dpkg) for pattern, groups in SCOPES.items()}
    for file, use in project.uses():
        scope = next(scope for pattern, scope in scopes.items() if fnmatch.fnmatch(file, pattern))
        if not project.exempts(file, use) and (problem := scope.problem(use)):
            yield f"{file}: {use.kind} {use.name} {problem}"


def main() -> None:
    argparse.ArgumentParser(prog="./dev declared", description=__doc__).parse_args()
    if not shutil.which("dpkg-query"):
        sys.exit("./dev declared reads dpkg's database: run it on Debian")
    if found := sorted(set(problems(Project(Path(__file__).resolve().parents[1])))):
        sys.exit("\n".join([*found, "Add them to tools/packages.txt or tools/requirements.txt, or exempt them in "
                                    "tools/undeclared.txt."]))
    print("all dependencies are declared")


if __name__ == "__main__":
    main()
