"""Runs real Kafka clients against a broker, one suite after the other.

    python3 -m tests.clients.run [--broker moldau|one-address|secured|kafka] [--port P] [--list]
                                 [CLIENT...] [CLIENT:CASE...]

With MOLDAU_TEST_BOOTSTRAP=host:port the suites run against that broker, and none is started.
--broker one-address starts three brokers that clients reach by one address (single.endpoint).
--broker secured starts one with TLS, log-ins and ACLs.
--broker kafka starts Apache Kafka instead: what passes there and fails on Moldau is Moldau's.
Clients are installed into build/clients/ at pinned versions. A client whose registry can't be
reached is skipped by name with the reason; any other trouble in installing it is a failure.
"""

import argparse
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time

from tests.clients import brokers
from tests.harness import ports
from tests.harness.children import kill_after
from tests.harness.paths import ROOT
from tests.support.registries import Skip, go_program, install_step, mark, node_modules, python_environment, up_to_date

HERE = pathlib.Path(__file__).resolve().parent
BUILD = ROOT / "build" / "clients"
SUITE_SECONDS = 600


def suite_module(folder):
    """The interpreter's arguments that run a suite, from the root of the repository."""
    return ["-m", f"tests.clients.{folder}.suite"]


class DebianPython:
    """A suite that needs only /usr/bin/python3 and the Debian packages of tools/packages.txt."""

    def __init__(self, folder, needs):
        self.suite = suite_module(folder)
        self.needs = needs

    def install(self):
        if self.needs.startswith("/"):
            present = pathlib.Path(self.needs).exists()
        else:
            present = subprocess.run(["/usr/bin/python3", "-c", f"import {self.needs}"],
                                     capture_output=True, check=False).returncode == 0
        if not present:
            raise RuntimeError(f"{self.needs} is missing: ./dev test installs Debian's package")

    def command(self):
        return ["/usr/bin/python3", *self.suite]

    environment = {}


class VenvPython:
    """A suite with a virtual environment of its own, from the folder's requirements.txt."""

    def __init__(self, folder):
        self.suite = suite_module(folder)
        self.requirements = HERE / folder / "requirements.txt"
        self.venv = BUILD / folder

    def install(self):
        python_environment(self.venv, self.requirements)

    def command(self):
        return [str(self.venv / "bin/python"), *self.suite]

    environment = {}


class Node:
    """kafkajs, by npm ci from the folder's lock file."""

    folder = BUILD / "kafkajs"
    environment = {"NODE_PATH": str(folder / "node_modules")}

    def install(self):
        node_modules(self.folder, HERE / "kafkajs")

    def command(self):
        return ["node", str(HERE / "kafkajs" / "suite.js")]


class Java:
    """Jars and classes by Maven from java/pom.xml, and what to run with them."""

    folder = BUILD / "java"
    environment = {}

    def __init__(self, command):
        self.argv = command

    def install(self):
        inputs = [HERE / "java" / "pom.xml", *sorted((HERE / "java" / "src").rglob("*.java"))]
        if up_to_date(self.folder, *inputs):
            return
        shutil.rmtree(self.folder, ignore_errors=True)
        install_step(["mvn", "-q", "-B", "-f", str(inputs[0]), "compile", f"-Dout={self.folder}"])
        mark(self.folder, *inputs)

    def command(self):
        return self.argv


class Go:
    """A library of go/go.mod; one program drives all three."""

    def __init__(self, library: str) -> None:
        self.environment = {"MOLDAU_TEST_LIBRARY": library}

    def install(self) -> None:
        self.environment["MOLDAU_TEST_DRIVER"] = str(go_program(HERE / "go" / "driver"))

    def command(self) -> list[str]:
        return [sys.executable, *suite_module("go")]


CLIENTS = {
    "kafka-python-2.0.2": DebianPython("kafka_python", "kafka"),
    "kafka-python-3.0.13": VenvPython("kafka_python"),
    "confluent-kafka-1.7.0": DebianPython("confluent_kafka", "confluent_kafka"),
    "confluent-kafka-2.16.2": VenvPython("confluent_kafka"),
    "kcat-1.7.1": DebianPython("kcat", "/usr/bin/kcat"),
    "kafkajs-2.2.4": Node(),
    "aiokafka-0.15.0": VenvPython("aiokafka"),
    "franz-go-1.22.6": Go("franz-go"),
    "sarama-1.63.0": Go("sarama"),
    "kafka-go-0.4.51": Go("kafka-go"),
    # Nothing here runs for long enough to be worth a better compiler.
    "java-4.4.0": Java(["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m", "-cp",
                        f"{Java.folder}/classes:{Java.folder}/lib/*:{Java.folder}/serializers/*", "moldau.Suite"]),
    "kafka-tools-4.4.0": Java([sys.executable, *suite_module("kafka_tools")]),
}


class Count:
    def __init__(self):
        self.passed = 0
        self.failed = []
        self.skipped = []

    def fail(self, name, reason):
        self.failed.append(name)
        print(f"FAILED   {name}: {reason}", flush=True)

    def skip(self, name, reason):
        self.skipped.append(f"{name}: {reason}")
        print(f"skipped  {name}: {reason}", flush=True)

    def line(self, client, line):
        """One line of a suite's output; anything else that it prints is shown as it is."""
        kind, _, rest = line.partition(" ")
        name, _, detail = rest.partition(" ")
        if kind == "ok":
            self.passed += 1
            print(f"ok       {client} {name} ({detail} s)", flush=True)
        elif kind == "FAILED":
            self.fail(f"{client} {name}", detail)
        elif kind == "absent":
            print(f"absent   {client} {name}: {detail}", flush=True)
        elif line:
            print(f"         {line}", flush=True)


def run_suite(count, client, kind, bootstrap, cases, log):
    started = time.monotonic()
    before = count.passed + len(count.failed)
    environment = {**os.environ, **kind.environment, "PYTHONUNBUFFERED": "1",
                   "MOLDAU_TEST_RUN": f"{int(time.time()):x}"}
    with subprocess.Popen([*kind.command(), bootstrap, *cases], cwd=ROOT, stdout=subprocess.PIPE,
                          stderr=log, text=True, env=environment) as suite:
        with kill_after(suite, SUITE_SECONDS):
            for line in suite.stdout:
                count.line(client, line.rstrip("\n"))
        code = suite.wait()
    told = count.passed + len(count.failed) - before
    # Every suite tells its failures itself; ending badly without one is a failure of its own.
    if code < 0 or told == 0:
        count.fail(client, f"ended with code {code} after {told} cases, see {log.name}")
    print(f"         {client}: {told} cases in {time.monotonic() - started:.1f} s", flush=True)


def run_seed_programs(count, clients, make_broker, folder, log):
    """The first example's two programs want localhost:9092, so they get a broker there."""
    wanted = [name for name in clients if name.startswith("kafka-python")]
    if not wanted:
        return
    if not ports.is_free(9092):
        for name in wanted:
            count.skip(f"{name} seed_programs", "port 9092 is taken on this machine")
        return
    for name in wanted:
        broker = make_broker(folder / f"seed-{name}", 9092)
        try:
            broker.start()
        except (AssertionError, RuntimeError) as error:
            count.fail(f"{name} seed_programs", error)
            continue
        try:
            run_suite(count, name, clients[name], "localhost:9092", [], log)
        finally:
            broker.stop()


def chosen(arguments):
    """{client: cases} of what was named on the command line; no cases means all of them."""
    if not arguments:
        return {name: [] for name in CLIENTS}
    wanted = {}
    for argument in arguments:
        prefix, _, case = argument.partition(":")
        names = [name for name in CLIENTS if name == prefix or name.rsplit("-", 1)[0] == prefix]
        if not names:
            sys.exit(f"no client {prefix}; there are {', '.join(CLIENTS)}")
        for name in names:
            wanted.setdefault(name, []).extend([case] if case else [])
    return wanted


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--broker", choices=brokers.KINDS, default="moldau")
    parser.add_argument("--port", type=int, default=ports.free_port(4))
    parser.add_argument("--list", action="store_true")
    parser.add_argument("clients", nargs="*")
    options = parser.parse_args()
    if options.list:
        print("\n".join(CLIENTS))
        return 0

    count = Count()
    wanted = chosen(options.clients)
    ready = {}
    for name in wanted:
        try:
            CLIENTS[name].install()
            ready[name] = CLIENTS[name]
        except Skip as reason:
            count.skip(name, reason)
        except (RuntimeError, OSError, subprocess.TimeoutExpired) as error:
            count.fail(f"{name} install", error)

    with tempfile.TemporaryDirectory(prefix="moldau-clients-") as folder:
        folder = pathlib.Path(folder)
        make = brokers.KINDS[options.broker]
        bootstrap = os.environ.get("MOLDAU_TEST_BOOTSTRAP")
        broker = (brokers.Running(bootstrap) if bootstrap
                  else make(folder / "broker", options.port))
        BUILD.mkdir(parents=True, exist_ok=True)
        with open(BUILD / f"suites-{options.broker}.log", "w", encoding="utf-8") as log:
            if ready:
                run_all(count, ready, wanted, broker, bootstrap or f"127.0.0.1:{options.port}", log)
                # As they stand they don't log in.
                everything = not any(wanted.values()) and not bootstrap and options.broker != "secured"
                if everything or any("seed_programs" in cases for cases in wanted.values()):
                    run_seed_programs(count, ready, make, folder, log)

    for skipped in count.skipped:
        print(f"skipped: {skipped}")
    for failed in count.failed:
        print(f"failed: {failed} (what it printed: {log.name})")
    print(f"{count.passed} passed, {len(count.failed)} failed, {len(count.skipped)} skipped")
    return 1 if count.failed else 0


def run_all(count, ready, wanted, broker, bootstrap, log):
    try:
        broker.start()
    except (AssertionError, RuntimeError, OSError, subprocess.SubprocessError) as error:
        count.fail("broker", f"did not start: {error}")
        return
    try:
        for name, kind in ready.items():
            cases = [case for case in wanted[name] if case != "seed_programs"]
            if cases or not wanted[name]:
                run_suite(count, name, kind, bootstrap, cases, log)
    finally:
        try:
            broker.stop()
        except (AssertionError, subprocess.SubprocessError) as error:
            count.fail("broker", f"did not stop: {error}")


if __name__ == "__main__":
    sys.exit(main())
