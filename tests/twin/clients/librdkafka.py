"""The roles on confluent-kafka: librdkafka.py BOOTSTRAP."""

import sys

import confluent_kafka
import roles
from roles import Role

POLL_SECONDS = 0.5


def settings(role: Role) -> dict[str, object]:
    return {"bootstrap.servers": sys.argv[1], "client.id": role.id}


class Producer:
    def __init__(self, role: Role) -> None:
        self.role = role
        self.client = confluent_kafka.Producer({
            **settings(role), "acks": role.acks, "enable.idempotence": role.idempotent,
            "batch.size": roles.BATCH_BYTES,
            **({"retries": 0} if role.kind == "retries=0" else {}),
            **({"transactional.id": role.id} if role.transactional_id else {})})
        if role.transactional_id:
            self.client.init_transactions()

    def send(self, value: bytes) -> None:
        if self.role.transactional_id:
            self.client.begin_transaction()
        reports = []
        self.client.produce(self.role.topic, value, on_delivery=lambda error, _: reports.append(error))
        while not reports:
            self.client.poll(POLL_SECONDS)
        if reports[0]:
            raise confluent_kafka.KafkaException(reports[0])
        if self.role.transactional_id:
            self.client.commit_transaction()

    def close(self) -> None:
        self.client.purge()


def consume(role: Role) -> None:
    in_group = role.kind == "group"
    client = confluent_kafka.Consumer(
        {**settings(role), "group.id": role.id, "auto.offset.reset": "earliest", "enable.auto.commit": in_group})
    if in_group:
        client.subscribe([role.topic], on_assign=lambda *_: role.report("assigned"))
    else:
        client.assign([confluent_kafka.TopicPartition(role.topic, 0, confluent_kafka.OFFSET_BEGINNING)])

    def poll() -> None:
        message = client.poll(POLL_SECONDS)
        if message is None:
            return
        if message.error():
            raise confluent_kafka.KafkaException(message.error())
        role.received(message.value())
    roles.repeat(role, poll)


if __name__ == "__main__":
    roles.main(Producer, consume)
