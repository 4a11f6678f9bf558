"""confluent-kafka's serializers and its client of the schema registry."""

import functools
import pathlib
import subprocess
import tempfile
from collections.abc import Callable
from typing import Any

from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    SchemaRegistryError,
    header_schema_id_serializer,
    topic_record_subject_name_strategy,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

from tests.clients.scenarios import Run, expect, make_topic, read
from tests.clients.security import LOGIN
from tests.clients.serializers import FOLDER, FORMATS, INVALID_RECORD, ORDER, STRICT, URL, Format

Serde = Callable[[Any, SerializationContext], Any]


def new_client(password: str | None = None) -> SchemaRegistryClient:
    """Each has its own cache."""
    settings: dict[str, object] = {"url": URL}
    if LOGIN:
        settings |= {"basic.auth.user.info": f"{LOGIN.user}:{password or LOGIN.password}",
                     "ssl.ca.location": LOGIN.authority}
    return SchemaRegistryClient(settings)


def order_schema(form: Format, topic: str, text: str | None = None) -> Schema:
    """Registers the Address that it refers to."""
    new_client().register_schema(f"{topic}-address", Schema(form.text("address"), form.type))
    return Schema(text or form.text("order"), form.type, [SchemaReference(form.reference, f"{topic}-address", 1)])


@functools.cache
def protobuf_order() -> Any:
    with tempfile.NamedTemporaryFile() as compiled:
        subprocess.run(["protoc", "--include_imports", f"--descriptor_set_out={compiled.name}", "order.proto"],
                       cwd=FOLDER, check=True)
        files = descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(compiled.name).read_bytes())
    return message_factory.GetMessages(files.file)["shop.Order"]


def serializer(form: Format, topic: str, settings: dict[str, object]) -> Serde:
    if form.type == "AVRO":
        return AvroSerializer(new_client(), order_schema(form, topic), conf=settings)
    if form.type == "JSON":
        return JSONSerializer(order_schema(form, topic), new_client(), conf=settings)
    # It registers the imported files itself.
    serialize = ProtobufSerializer(protobuf_order(), new_client(), settings)
    return lambda order, context: serialize(json_format.ParseDict(order, protobuf_order()()), context)


def deserializer(form: Format) -> Serde:
    if form.type == "AVRO":
        return AvroDeserializer(new_client())
    if form.type == "JSON":
        return JSONDeserializer(None, schema_registry_client=new_client())
    deserialize = ProtobufDeserializer(protobuf_order(), schema_registry_client=new_client())
    return lambda data, context: json_format.MessageToDict(deserialize(data, context))


def round_trip(api: Any, topic: str, form: Format, settings: dict[str, object], config: dict[str, str]) -> None:
    make_topic(api, topic, 1, STRICT | config)
    producer = api.producer(codec="zstd")
    # The second serializer must find the schema that the first one has registered.
    for registers in (True, False):
        context = SerializationContext(topic, MessageField.VALUE, [])
        value = serializer(form, topic, settings | {"auto.register.schemas": registers})(ORDER, context)
        producer.send(topic, value, headers=context.headers)
    expect(producer.flush(), [(0, 0), (0, 1)], "acknowledged offsets")
    consumer = api.consumer()
    consumer.assign(topic, [0])
    consumer.seek_to_beginning()
    deserialize = deserializer(form)
    expect([deserialize(record.value, SerializationContext(topic, MessageField.VALUE, list(record.headers)))
            for record in read(consumer, 2)], [ORDER, ORDER], "orders")
    consumer.close()


def refusal(call: Callable[[], object]) -> SchemaRegistryError:
    try:
        call()
    except SchemaRegistryError as error:
        return error
    raise AssertionError("the registry has accepted the request")


def with_references(form: Format, api: Any, run: Run) -> None:
    topic = run.name(f"schema-{form.extension}")
    round_trip(api, topic, form, {}, {})
    changed = order_schema(form, topic, form.incompatible_order())
    expect(new_client().test_compatibility(f"{topic}-value", changed), False, "whether the change is compatible")
    error = refusal(lambda: new_client().register_schema(f"{topic}-value", changed))
    expect((error.http_status_code, "cents" in error.error_message), (409, True), str(error))
    expect(new_client().get_versions(f"{topic}-value"), [1], "versions")


def guid_in_a_header_and_record_name_in_the_subject(form: Format, api: Any, run: Run) -> None:
    strategy = "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"
    round_trip(api, run.name(f"schema-guid-{form.extension}"), form,
               {"schema.id.serializer": header_schema_id_serializer,
                "subject.name.strategy": topic_record_subject_name_strategy},
               {"confluent.value.subject.name.strategy": strategy})


def registered_from_files(form: Format, api: Any, run: Run) -> None:
    """As in production: a pipeline registers the files, and the serializer only looks its schema up."""
    topic = run.name(f"schema-files-{form.extension}")
    make_topic(api, topic, 1, STRICT)
    # The Protobuf serializer expects each import under the subject of its path.
    address = form.reference if form.type == "PROTOBUF" else f"{topic}-address"
    registered = new_client().register_schema_full_response(address, Schema(form.text("address"), form.type))
    order = Schema(form.text("order"), form.type, [SchemaReference(form.reference, address, registered.version)])
    schema_id = new_client().register_schema(f"{topic}-value", order)
    context = SerializationContext(topic, MessageField.VALUE)
    producer = api.producer()
    for settings in ({}, {"normalize.schemas": True}, {"use.latest.version": True}):
        value = serializer(form, topic, settings | {"auto.register.schemas": False})(ORDER, context)
        expect(int.from_bytes(value[1:5], "big"), schema_id, f"id with {settings}")
        expect(deserializer(form)(value, context), ORDER, "order")
        producer.send(topic, value)
    expect(len(producer.flush()), 3, "acknowledged records")


def record_without_a_schema(api: Any, run: Run) -> None:
    topic = run.name("schema-missing")
    make_topic(api, topic, 1, STRICT)
    producer = api.producer()
    producer.send(topic, b"plain text")
    producer.producer.flush(60)
    expect([error.code() for error in producer.errors], [INVALID_RECORD], "errors")


def wrong_password(_api: Any, _run: Run) -> None:
    expect(refusal(new_client("wrong").get_subjects).http_status_code, 401, "status")


CASES: dict[str, Callable[[Any, Run], None]] = {"schema_missing": record_without_a_schema}
for _name, _form in FORMATS.items():
    CASES[f"schema_{_name}"] = functools.partial(with_references, _form)
    CASES[f"schema_{_name}_guid"] = functools.partial(guid_in_a_header_and_record_name_in_the_subject, _form)
    CASES[f"schema_{_name}_files"] = functools.partial(registered_from_files, _form)
if LOGIN:
    CASES["schema_wrong_password"] = wrong_password
