"""Builds the JUnit, Go and Node tests of examples/failover below build/, so that they run without a network."""

import pathlib
import shutil
from collections.abc import Callable

from tests.support import registries
from tests.support.lab_program import EXAMPLES

BUILD = registries.BUILD / "example-tests"
Command = list[str | pathlib.Path]


def junit() -> Command:
    source, folder = EXAMPLES / "junit", BUILD / "junit"
    inputs = [source / "pom.xml", *sorted(source.glob("src/**/*.java"))]
    maven: Command = ["mvn", "-q", "-B", "-f", folder / "pom.xml"]
    with registries.turn_for(folder):
        if not registries.up_to_date(folder, *inputs):
            shutil.rmtree(folder, ignore_errors=True)
            shutil.copytree(source, folder, ignore=shutil.ignore_patterns("target"))
            # No test has this tag. Unlike with -DskipTests, Maven downloads what runs them.
            registries.install_step([*maven, "test", "-Dgroups=no-such-tag"])
            registries.mark(folder, *inputs)
    return [*maven, "--offline", "surefire:test", "-DfailIfNoTests", "-DargLine=-XX:TieredStopAtLevel=1"]


def go() -> Command:
    program = BUILD / "go" / "program"
    registries.install_step([registries.go_toolchain() / "go", "test", "-c", "-vet=off", *registries.GO_FLAGS,
                             "-o", program], cwd=EXAMPLES / "go", environment=registries.GO_ENVIRONMENT)
    return [program]


def node() -> Command:
    registries.node_modules(BUILD / "node", EXAMPLES / "node")
    return ["env", f"NODE_PATH={BUILD}/node/node_modules", "node", "--test", EXAMPLES / "node/failover.test.js"]


# Each returns the command that runs its test, or raises registries.Skip.
INSTALLERS: dict[str, Callable[[], Command]] = {"JUnit": junit, "Go": go, "Node": node}
