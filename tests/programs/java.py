"""Compiles the Java programs of this folder once, and runs each as a separate process."""

import pathlib
import shutil
import subprocess
from collections.abc import Sequence

from tests.harness.children import spawn
from tests.harness.paths import ROOT
from tests.support.registries import install_step, mark, up_to_date

HERE = pathlib.Path(__file__).resolve().parent
BUILD = ROOT / "build" / "programs"
# A small heap and a fast start, because the tests share two cores with the brokers.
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


def launch(log: pathlib.Path, program: Sequence[object], **streams: int) -> subprocess.Popen[str]:
    """Starts any program, with its standard error appended to `log`. It is killed when this process exits."""
    with log.open("ab") as log_file:
        return spawn(program, stderr=log_file, text=True,
                                **streams)


def start(log: pathlib.Path, main: str, *arguments: object, jvm: Sequence[str] = JVM,
          **streams: int) -> subprocess.Popen[str]:
    return launch(log, command(main, *arguments, jvm=jvm), **streams)
