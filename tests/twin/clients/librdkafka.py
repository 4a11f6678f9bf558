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


def open_consumer(role: Role) -> confluent_kafka.Consumer:
    in_group = role.kind != "consumer"
    client = confluent_kafka.Consumer(
        {**settings(role), "group.id": role.id, "auto.offset.reset": "earliest", "enable.auto.commit": in_group,
         "group.protocol": "consumer" if role.kind == "kip848-group" else "classic"})
    if in_group:
        client.subscribe([role.topic], on_assign=lambda *_: role.report("assigned"))
    else:
        client.assign([confluent_kafka.TopicPartition(role.topic, 0, confluent_kafka.OFFSET_BEGINNING)])
    return client


def consume(role: Role) -> None:
    shares = role.kind == "share-group"
    client = confluent_kafka.ShareConsumer({**settings(role), "group.id": role.id}) if shares else open_consumer(role)
    if shares:
        client.subscribe([role.topic])

    def poll() -> None:
        polled = client.poll(POLL_SECONDS)
        for message in polled if shares else [] if polled is None else [polled]:
            if message.error():
                raise confluent_kafka.KafkaException(message.error())
            role.received(message.value())
    roles.repeat(role, poll)


if __name__ == "__main__":
    roles.main(Producer, consume)
