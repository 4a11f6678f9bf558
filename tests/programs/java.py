"""The Java programs of this folder: compiled once, each run as a process of its own."""

import pathlib
import shutil
import subprocess
import sys
from collections.abc import Sequence

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(1, str(HERE.parent / "clients"))

from registries import install_step, mark, up_to_date  # noqa: E402

BUILD = ROOT / "build" / "programs"
# Small and soon there, as tests share two cores with the brokers.
JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-Xmx256m",
       "-Dorg.slf4j.simpleLogger.showDateTime=true", "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS"]


def install(source: pathlib.Path = HERE, build: pathlib.Path = BUILD) -> None:
    """Builds the Maven project in source. Raises registries.Skip where Maven Central can't be reached."""
    inputs = [source / "pom.xml", *sorted(source.glob("src/**/*.java")), *sorted(source.glob("resources/**/*.*"))]
    if up_to_date(build, *inputs):
        return
    shutil.rmtree(build, ignore_errors=True)
    install_step(["mvn", "-q", "-B", "-f", str(inputs[0]), "compile", f"-Dout={build}"])
    mark(build, *inputs)


def command(main: str, *arguments: object, jvm: Sequence[str] = JVM, build: pathlib.Path = BUILD) -> list[object]:
    return ["java", *jvm, "-cp", f"{build}/classes:{build}/lib/*", main, *arguments]


def launch(log: pathlib.Path, program: Sequence[object], **how: int) -> subprocess.Popen[str]:
    """Java or not: it ends with this process at the latest, and what it logs goes to the file."""
    with log.open("ab") as told:
        return subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *map(str, program)], stderr=told, text=True, **how)


def start(log: pathlib.Path, main: str, *arguments: object, jvm: Sequence[str] = JVM,
          **how: int) -> subprocess.Popen[str]:
    return launch(log, command(main, *arguments, jvm=jvm), **how)
