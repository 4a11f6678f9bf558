"""The roles on aiokafka: aio_kafka.py BOOTSTRAP. All clients share one event loop, which the roles' threads call."""

import asyncio
import sys
from collections.abc import Coroutine
from typing import Any

import aiokafka
import roles
from roles import Role

LOOP = asyncio.new_event_loop()


def call(coroutine: Coroutine[Any, Any, Any]) -> Any:
    return asyncio.run_coroutine_threadsafe(coroutine, LOOP).result()


class Producer:
    def __init__(self, role: Role) -> None:
        self.role = role
        call(self.start())

    async def start(self) -> None:
        self.client = aiokafka.AIOKafkaProducer(
            bootstrap_servers=sys.argv[1], client_id=self.role.id, acks=self.role.acks,
            enable_idempotence=self.role.idempotent, transactional_id=self.role.transactional_id)
        await self.client.start()

    def send(self, value: bytes) -> None:
        if self.role.transactional_id:
            call(self.client.begin_transaction())
        call(self.client.send_and_wait(self.role.topic, value))
        if self.role.transactional_id:
            call(self.client.commit_transaction())

    def close(self) -> None:
        call(self.client.stop())


class Listener(aiokafka.ConsumerRebalanceListener):
    def __init__(self, role: Role) -> None:
        self.role = role

    def on_partitions_assigned(self, assigned: object) -> None:
        self.role.report("assigned")

    def on_partitions_revoked(self, revoked: object) -> None:
        pass


async def start_consumer(role: Role) -> aiokafka.AIOKafkaConsumer:
    in_group = role.kind == "group"
    client = aiokafka.AIOKafkaConsumer(bootstrap_servers=sys.argv[1], client_id=role.id,
                                       auto_offset_reset="earliest", group_id=role.id if in_group else None)
    if in_group:
        client.subscribe([role.topic], listener=Listener(role))
    else:
        client.assign([aiokafka.TopicPartition(role.topic, 0)])
    await client.start()
    return client


def consume(role: Role) -> None:
    client = call(start_consumer(role))
    roles.repeat(role, lambda: role.received(call(client.getone()).value))


if __name__ == "__main__":
    roles.spawn(LOOP.run_forever)
    roles.main(Producer, consume)
