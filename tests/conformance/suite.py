"""Finds the cluster tests in Apache Kafka's jars, and runs them against Moldau through the adapter in src/."""

import contextlib
import pathlib
import shutil
import subprocess
import tempfile
import time
import zipfile
from collections.abc import Callable, Sequence

from tests.harness import namespaces, ports
from tests.harness.children import spawn
from tests.harness.command import environment
from tests.harness.paths import ROOT
from tests.programs import java

BUILD = ROOT / "build" / "conformance"
JARS = ("kafka_2.13", "kafka-server", "kafka-tools")
# ClusterTest, ClusterTests, ClusterTestDefaults and ClusterTemplate.
ANNOTATION = b"Lorg/apache/kafka/common/test/api/ClusterTe"
JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-Xmx512m", "-XX:-UsePerfData",
       "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dorg.slf4j.simpleLogger.showDateTime=true",
       "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS")
PROGRESS_SECONDS = 15
STALL_SECONDS = 600

# By a test's name (CLASS.METHOD, with [N] if it has several configurations): why it failed, or nothing.
Results = dict[str, str]


def install() -> None:
    java.install(pathlib.Path(__file__).resolve().parent, BUILD)


def classes() -> dict[str, str]:
    """The full name of each class with cluster tests, by its name within its package."""
    found = {}
    for artifact in JARS:
        with zipfile.ZipFile(next(BUILD.glob(f"lib/{artifact}-[0-9]*-test.jar"))) as jar:
            for entry in jar.namelist():
                if entry.endswith("Test.class") and ANNOTATION in jar.read(entry):
                    path = pathlib.PurePosixPath(entry.removesuffix(".class"))
                    found[path.name] = ".".join(path.parts)
    return dict(sorted(found.items()))


def run(selection: Sequence[str], program: str, output: pathlib.Path, jobs: int = 1,
        progress: Callable[[str], None] = print) -> Results:
    """Runs classes, or single tests as CLASS#METHOD, in `jobs` JVMs. Each has its own network, and takes the next class
    when it has finished one: starting a JVM costs more than most classes.

    `output` gets a folder for each class, in which each failed test leaves its stack trace and the nodes' logs."""
    shutil.rmtree(output, ignore_errors=True)
    output.mkdir(parents=True)
    with tempfile.TemporaryDirectory(prefix="moldau-") as scratch, (output / "jvm.log").open("ab") as log:
        # Mockito would attach its agent by pid, which the JVMs of several namespaces have in common.
        jvm = [*JVM, f"-javaagent:{next(BUILD.glob('lib/mockito-core-*.jar'))}", f"-Djava.io.tmpdir={scratch}",
               f"-Dmoldau.program={program}", f"-Dmoldau.output={output}",
               f"-Dmoldau.first.port={ports.FIRST_PORT}", f"-Dmoldau.port.count={ports.PORT_COUNT}"]
        command = [*namespaces.isolated(), *java.command("moldau.Main", *selection, jvm=jvm, build=BUILD)]
        processes = [spawn(command, cwd=scratch, env=environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
                     for _ in range(jobs)]
        _wait(processes, output, len({argument.partition("#")[0] for argument in selection}), progress)
    results = _read_results(output)
    for test, failure in results.items():
        if not failure:
            shutil.rmtree(output / test.replace(".", "/"), ignore_errors=True)
    if any(exit_codes := [process.returncode for process in processes]):
        results["The JVMs"] = f"exit codes {exit_codes}; unfinished classes: {_unfinished(output)}"
    return results


def _wait(processes: Sequence[subprocess.Popen[bytes]], output: pathlib.Path, class_count: int,
          progress: Callable[[str], None]) -> None:
    """Kills the JVMs once no test has ended for a long time."""
    test_count, last_result = 0, time.monotonic()
    for process in processes:
        while not _exits_within(process, PROGRESS_SECONDS):
            if (count := len(_read_results(output))) > test_count:
                test_count, last_result = count, time.monotonic()
            elif time.monotonic() - last_result > STALL_SECONDS:
                process.kill()
            progress(f"{len(list(output.glob('*/done')))}/{class_count} classes, {count} tests; "
                     f"running {_unfinished(output)}")


def _exits_within(process: subprocess.Popen[bytes], seconds: float) -> bool:
    with contextlib.suppress(subprocess.TimeoutExpired):
        process.wait(seconds)
    return process.returncode is not None


def _unfinished(output: pathlib.Path) -> str:
    return ", ".join(sorted(file.parent.name for file in output.glob("*/results")
                            if not file.with_name("done").exists()))


def _read_results(output: pathlib.Path) -> Results:
    lines = [line for file in output.glob("*/results")
             for line in file.read_text(encoding="utf-8", errors="replace").split("\n")[:-1]]
    return {name: failure for name, _, failure in (line.partition("\t") for line in lines)}
