"""Subjects that come and go, and a topic that validates its records."""

import json
import ssl

from tests.harness.local import Cluster
from tests.soak.client import Client, Violation
from tests.support import calls, wire
from tests.support.batches import batch
from tests.support.login import Login
from tests.support.schema_registry import Registry, basic, framed

TOPIC = "orders"
SUBJECT = f"{TOPIC}-value"
REGISTERED, VALIDATED = "schemas registered", "records validated"


class Schemas(Client):
    counters = (REGISTERED, VALIDATED)
    pause_seconds = 1

    def __init__(self, cluster: Cluster, url: str) -> None:
        super().__init__(cluster)
        login = Login(cluster.folder / "client.properties")
        self.registry = Registry(url, basic(login.user, login.password),
                                 ssl.create_default_context(cafile=login.authority))
        self.schema_id = self.last_id = self.registry.register(SUBJECT, '"long"')
        self.acknowledged: set[int] = set()
        cluster("topic", "create", TOPIC, "--partitions", 1, "-c", "value.schema.validation.strict=true")

    def step(self, turn: int) -> None:
        self._replace_subject(turn)
        with self.connect_to_leader(TOPIC) as connection:
            if calls.produce(connection, TOPIC, batch(b"no schema"))[0] == 0:
                raise Violation(f"the leader of {TOPIC} accepted a record without a schema")
            error, _ = calls.produce(connection, TOPIC, batch(framed(self.schema_id, wire.varint(turn))))
        assert error == 0, f"produce: error {error}"
        self.acknowledged.add(turn)
        self.work[VALIDATED] += 1

    def verify(self) -> None:
        found = set(map(json.loads, self.cluster.consume(TOPIC, "--decode", "value")))
        self.check_none_lost(TOPIC, self.acknowledged - found)

    def _replace_subject(self, turn: int) -> None:
        for subject in set(self.registry.call("GET", "/subjects?deleted=true")) - {SUBJECT}:
            self.registry("DELETE", f"/subjects/{subject}")  # fails if an earlier step got this far
            self.registry.call("DELETE", f"/subjects/{subject}?permanent=true")
        new_id = self.registry.register(f"subject-{turn}", turn + 1)
        if new_id <= self.last_id:
            raise Violation(f"a new schema got the id {new_id} after {self.last_id}")
        self.last_id = new_id
        self.work[REGISTERED] += 1
