"""The roles on kafka-python: kafka_python.py BOOTSTRAP."""

import sys

import kafka
import roles
from roles import Role

POLL_MS = 1000


class Producer:
    def __init__(self, role: Role) -> None:
        self.role = role
        self.client = kafka.KafkaProducer(
            bootstrap_servers=sys.argv[1], client_id=role.id, acks=role.acks, enable_idempotence=role.idempotent,
            transactional_id=role.transactional_id, **({"retries": 0} if role.kind == "retries=0" else {}))
        if role.transactional_id:
            self.client.init_transactions()

    def send(self, value: bytes) -> None:
        if self.role.transactional_id:
            self.client.begin_transaction()
        self.client.send(self.role.topic, value).get()
        if self.role.transactional_id:
            self.client.commit_transaction()

    def close(self) -> None:
        self.client.close(timeout=0)


class Listener(kafka.ConsumerRebalanceListener):
    def __init__(self, role: Role) -> None:
        self.role = role

    def on_partitions_assigned(self, assigned: object) -> None:
        self.role.report("assigned")

    def on_partitions_revoked(self, revoked: object) -> None:
        pass


def consume(role: Role) -> None:
    in_group = role.kind == "group"
    client = kafka.KafkaConsumer(bootstrap_servers=sys.argv[1], client_id=role.id, auto_offset_reset="earliest",
                                 group_id=role.id if in_group else None)
    if in_group:
        # It may never get an assignment if it joins the group before it knows the partitions.
        client.partitions_for_topic(role.topic)
        client.subscribe([role.topic], listener=Listener(role))
    else:
        client.assign([kafka.TopicPartition(role.topic, 0)])

    def poll() -> None:
        for records in client.poll(POLL_MS).values():
            for record in records:
                role.received(record.value)
    roles.repeat(role, poll)


if __name__ == "__main__":
    roles.main(Producer, consume)
