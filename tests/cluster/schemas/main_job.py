"""confluent-kafka's Avro serializer against a local cluster on the default ports; run by test_main_job.py."""

import json
import subprocess

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient, SchemaRegistryError
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

BROKERS = "localhost:9092,localhost:9093,localhost:9094"
FIRST_URL = "http://localhost:8081"
ALL_URLS = f"{FIRST_URL},http://localhost:8182,http://localhost:8183"
CONTEXT = SerializationContext("orders", MessageField.VALUE)
TIMEOUT_SECONDS = 120

Order = dict[str, str]


def moldau(*arguments: object) -> str:
    return subprocess.run(["moldau", *map(str, arguments)], check=True, text=True, stdout=subprocess.PIPE).stdout


def serialize(url: str, order: Order, **field_properties: str) -> bytes:
    """With a new client, so that nothing comes from a cache."""
    fields = [{"name": name, "type": "string", **field_properties} for name in order]
    schema = json.dumps({"type": "record", "name": "Order", "fields": fields})
    return bytes(AvroSerializer(SchemaRegistryClient({"url": url}), schema)(order, CONTEXT))


def write(url: str, order: Order) -> int:
    """Returns the schema's id."""
    value = serialize(url, order, default="")
    errors = []
    producer = Producer({"bootstrap.servers": BROKERS, "enable.idempotence": True})
    producer.produce("orders", value, on_delivery=lambda error, _: errors.append(error))
    producer.flush(TIMEOUT_SECONDS)
    assert errors == [None], errors
    return int.from_bytes(value[1:5], "big")


def read(url: str, count: int) -> list[Order]:
    deserializer = AvroDeserializer(SchemaRegistryClient({"url": url}))
    consumer = Consumer({"bootstrap.servers": BROKERS, "group.id": "unused", "enable.auto.commit": False})
    consumer.assign([TopicPartition("orders", 0, OFFSET_BEGINNING)])
    messages = consumer.consume(count, TIMEOUT_SECONDS)
    consumer.close()
    return [deserializer(message.value(), CONTEXT) for message in messages]


def refusal(url: str) -> SchemaRegistryError:
    try:
        serialize(url, {"item": "tea", "customer": "ann"})
    except SchemaRegistryError as error:
        return error
    raise AssertionError("a new field without a default was accepted")


def main() -> None:
    moldau("topic", "create", "orders", "--partitions", 1, "--config", "confluent.value.schema.validation=true")
    orders = [{"item": "tea"}]
    ids = [write(FIRST_URL, orders[0])]
    assert read(FIRST_URL, 1) == orders

    leader = json.loads(moldau("topic", "describe", "_schemas", "-o", "json"))[0]["partitions"][0]["leader"]
    for victim in sorted({0, leader}):
        moldau("local", "kill", victim)
        orders.append({"item": "cake", f"note{victim}": "written while a broker was down"})
        ids.append(write(ALL_URLS, orders[-1]))
        moldau("local", "start", victim, "--timeout", TIMEOUT_SECONDS)
        moldau("wait", "isr", "--timeout", TIMEOUT_SECONDS)

    error = refusal(FIRST_URL)
    assert error.http_status_code == 409, error
    assert "Order.customer" in error.error_message and 'give it a "default"' in error.error_message, error
    assert read(FIRST_URL, len(orders)) == orders
    assert ids == list(range(1, len(orders) + 1)), ids
    assert write(FIRST_URL, orders[0]) == ids[0]


if __name__ == "__main__":
    main()
