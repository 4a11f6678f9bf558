"""Writes to a second secured cluster, which the cluster under test copies through a link."""

from tests.harness.command import OK
from tests.harness.local import Cluster
from tests.soak.client import Client, Violation
from tests.support import calls, wire
from tests.support.batches import batch
from tests.support.login import Login

LINK, TOPIC, PARTITIONS = "source", "linked", 3
WRITTEN = "records written to the link's source"


class Link(Client):
    counters = (WRITTEN,)
    pause_seconds = 0.2

    def __init__(self, cluster: Cluster, source: Cluster) -> None:
        super().__init__(cluster)
        self.properties = source.folder / "client.properties"
        self.producer = wire.Client(source.port, login=Login(self.properties))
        source("topic", "create", TOPIC, "--partitions", PARTITIONS)
        # With the source's schemas, this cluster's registry would be read-only.
        cluster("link", "create", LINK, "--source", source.address(), "--source-config", self.properties,
                "--topic", TOPIC, "--set", "schemas.topic=")

    def step(self, turn: int) -> None:
        values = [f"{turn}-{number}".encode() for number in range(5)]
        error, _ = calls.produce(self.producer, TOPIC, batch(*values), turn % PARTITIONS)
        assert error == 0, f"produce: error {error}"
        self.work[WRITTEN] += len(values)

    def verify(self) -> None:
        self.cluster("link", "status", LINK, "--wait")
        result = self.cluster.run("link", "verify", LINK, "--full", "--source-config", self.properties, "-o", "json")
        if result.code != OK or sum(topic["equal"] for topic in result.json["topics"]) < self.work[WRITTEN]:
            raise Violation(f"the link's copy differs from the {self.work[WRITTEN]} records of its source: {result}")
