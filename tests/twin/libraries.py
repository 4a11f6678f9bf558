"""The client libraries: which roles each has, and how its program is installed and started."""

import functools
from collections.abc import Callable
from typing import NamedTuple

from tests.harness.paths import ROOT
from tests.programs import java
from tests.support import registries
from tests.twin.cells import KIP_848, SHARE

SOURCES = ROOT / "tests/twin/clients"
REQUIREMENTS = ROOT / "tests/clients"
INSTALLED = registries.BUILD / "clients"
NEW_PROTOCOLS = (KIP_848, SHARE)


class Library(NamedTuple):
    install: Callable[[], list[object]]  # returns the command, without the bootstrap address
    lacks: tuple[str, ...] = ()  # roles that its API does not support


def java_program() -> list[object]:
    java.install()
    source, classes = SOURCES / "Roles.java", registries.BUILD / "twin/java"
    jars = ":".join(str(jar) for name in ("kafka-clients", "slf4j") for jar in java.BUILD.glob(f"lib/{name}-*.jar"))
    with registries.turn_for(classes):
        if not registries.up_to_date(classes, source):
            registries.install_step(["javac", "-cp", jars, "-d", classes, source])
            registries.mark(classes, source)
    return ["java", *java.JVM, "-cp", f"{classes}:{jars}", "Roles"]


def python_program(package: str, program: str) -> list[object]:
    registries.python_environment(INSTALLED / package, REQUIREMENTS / package / "requirements.txt")
    return [INSTALLED / package / "bin/python", "-B", SOURCES / program]


def kafkajs_program() -> list[object]:
    registries.node_modules(INSTALLED / "kafkajs", REQUIREMENTS / "kafkajs")
    return ["env", f"NODE_PATH={INSTALLED / 'kafkajs/node_modules'}", "node", SOURCES / "kafkajs.js"]


@functools.cache
def go_program() -> object:
    return registries.go_program(SOURCES / "go")


LIBRARIES = {
    "java": Library(java_program),
    "librdkafka": Library(lambda: python_program("confluent_kafka", "librdkafka.py")),
    "kafka-python": Library(lambda: python_program("kafka_python", "kafka_python.py"), lacks=NEW_PROTOCOLS),
    "aiokafka": Library(lambda: python_program("aiokafka", "aio_kafka.py"), lacks=("retries=0", *NEW_PROTOCOLS)),
    "kafkajs": Library(kafkajs_program, lacks=("consumer", "new-consumer", *NEW_PROTOCOLS)),
    "franz-go": Library(lambda: [go_program(), "franz-go"]),
    "sarama": Library(lambda: [go_program(), "sarama"], lacks=NEW_PROTOCOLS),
    "kafka-go": Library(lambda: [go_program(), "kafka-go"], lacks=("idempotent", "transactional", *NEW_PROTOCOLS)),
}
