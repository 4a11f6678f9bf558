"""One broker of a release of Apache Kafka before 4.0, with ZooKeeper."""

import pathlib

from tests.harness.apache_kafka import FILES, KAFKA_JARS, SINGLE_NODE, install_jars
from tests.harness.nodes import Nodes

BROKER, ZOOKEEPER = 0, 1


def install_zookeeper_kafka(release: str) -> pathlib.Path:
    """Downloads the jars of this release unless they are there, and returns their folder."""
    return install_jars(KAFKA_JARS.with_name("lib-" + release.replace(".", "-")), FILES / "zookeeper-pom.xml",
                        f"-Dkafka.version={release}")


class ZooKeeperKafka(Nodes):
    """Node 0 is the broker, and node 1 is ZooKeeper."""

    name = "Apache Kafka with ZooKeeper"

    def __init__(self, libraries: pathlib.Path, folder: pathlib.Path, first_port: int) -> None:
        super().__init__(folder, first_port, ids=(BROKER, ZOOKEEPER))
        self.libraries = libraries

    def command(self, node: int) -> list[str]:
        main = "kafka.Kafka" if node == BROKER else "org.apache.zookeeper.server.ZooKeeperServerMain"
        return ["java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", f"{self.libraries}/*", main,
                str(self.properties(node))]

    def addresses(self) -> str:
        return self.address(BROKER)

    def default_properties(self, node: int) -> str:
        data = self.home(node) / "data"
        if node == ZOOKEEPER:
            return (f"dataDir={data}\nclientPortAddress={self.host(node)}\nclientPort={self.port(node)}\n"
                    "admin.enableServer=false\nforceSync=no\n")
        return (f"broker.id={node}\nlisteners=PLAINTEXT://{self.address(node)}\nlog.dirs={data}\n"
                f"zookeeper.connect={self.address(ZOOKEEPER)}\nzookeeper.connection.timeout.ms=120000\n{SINGLE_NODE}")
