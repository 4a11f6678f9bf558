package moldau;

import static moldau.Broker.expect;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.RestService;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaString;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecord;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecordBuilder;
import org.apache.flink.formats.avro.registry.confluent.ConfluentRegistryAvroDeserializationSchema;
import org.apache.flink.formats.avro.registry.confluent.ConfluentRegistryAvroSerializationSchema;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Flink's Avro serializer, and Confluent's registry client that Flink's jar contains, with the
 * schemas that ../../serializers.py describes. The jar has no serializer for Protobuf or JSON
 * Schema, so those records are framed here.
 */
final class SchemaCases {
    private static final String URL = System.getenv("MOLDAU_TEST_REGISTRY");
    private static final Path FOLDER = Path.of("tests/clients/schemas");

    static void addTo(Map<String, Suite.Case> cases) {
        if (URL == null) {
            return;
        }
        for (String format : List.of("avro", "protobuf", "json")) {
            cases.put("schema_" + format, broker -> withReferences(broker, format));
        }
        cases.put("schema_avro_serializer", SchemaCases::avroSerializer);
        cases.put("schema_missing", SchemaCases::recordWithoutASchema);
    }

    private static void withReferences(Broker broker, String name) throws Exception {
        JsonNode format = new ObjectMapper().readTree(text("formats.json")).get("formats").get(name);
        String type = format.get("type").asText();
        String extension = format.get("extension").asText();
        String topic = strictTopic(broker, "schema-" + name);
        String subject = topic + "-value";
        RestService registry = restService(broker);
        registry.registerSchema(text("address." + extension), type, List.of(), topic + "-address");
        var references =
            List.of(new SchemaReference(format.get("reference").asText(), topic + "-address", 1));
        String order = text("order." + extension);
        int id = registry.registerSchema(order, type, references, subject).getId();
        expect(registry.lookUpSubjectVersion(order, type, references, subject, false, false).getId(),
               id, "id of the same schema");

        String indexes = type.equals("PROTOBUF") ? "0202" : "";
        byte[] payload = HexFormat.of().parseHex(indexes + format.get("payload").asText());
        send(broker, topic,
             ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).array());
        SchemaString stored = registry.getId(id, subject);
        expect(stored.getSchemaType(), type, "type");
        expect(stored.getReferences(), references, "references");

        JsonNode change = format.get("incompatible");
        String changed = order.replace(change.get(0).asText(), change.get(1).asText());
        RestClientException refused = failure(
            RestClientException.class, () -> registry.registerSchema(changed, type, references, subject));
        expect(refused.getStatus(), 409, "status");
        expect(refused.getMessage().contains("cents"), true, refused.getMessage());
    }

    /** The serializer writes the Address inline, which must count as the schema that refers to it. */
    private static void avroSerializer(Broker broker) throws Exception {
        String topic = strictTopic(broker, "schema-serializer");
        String subject = topic + "-value";
        var registry = new CachedSchemaRegistryClient(URL, 10, settings(broker));
        registry.register(topic + "-address", new AvroSchema(text("address.avsc")));
        var references = List.of(new SchemaReference("shop.Address", topic + "-address", 1));
        var parsed = registry.parseSchema("AVRO", text("order.avsc"), references).orElseThrow();
        int id = registry.register(subject, parsed);

        Schema schema = (Schema) parsed.rawSchema();
        GenericRecord address =
            new GenericRecordBuilder(schema.getField("address").schema()).set("city", "Prague").build();
        GenericRecord order = new GenericRecordBuilder(schema)
            .set("item", "tea").set("cents", 450).set("address", address).build();
        send(broker, topic, ConfluentRegistryAvroSerializationSchema
            .forGeneric(subject, schema, URL, settings(broker)).serialize(order));
        byte[] value = broker.readAll(topic, 1).get(0).value();
        expect(ByteBuffer.wrap(value).getInt(1), id, "id in the record");
        expect(ConfluentRegistryAvroDeserializationSchema
            .forGeneric(schema, URL, settings(broker)).deserialize(value), order, "order");
    }

    private static void recordWithoutASchema(Broker broker) throws Exception {
        String topic = strictTopic(broker, "schema-missing");
        Throwable cause = failure(
            ExecutionException.class, () -> send(broker, topic, "plain text".getBytes())).getCause();
        expect(cause.getClass(), InvalidRecordException.class, "error");
        expect(cause.getMessage().contains("schema registry serializer"), true, cause.getMessage());
    }

    private static String strictTopic(Broker broker, String what) throws Exception {
        String topic = broker.name(what);
        broker.admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)
            .configs(Map.of("value.schema.validation.strict", "true")))).all().get();
        return topic;
    }

    private static long send(Broker broker, String topic, byte[] value) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = broker.producer()) {
            return producer.send(new ProducerRecord<>(topic, value)).get().offset();
        }
    }

    private static Map<String, Object> settings(Broker broker) {
        Map<String, Object> settings = new HashMap<>();
        if (broker.isSecured()) {
            Properties kafka = broker.properties();
            String[] quoted = kafka.getProperty("sasl.jaas.config").split("\"");
            settings.put("basic.auth.credentials.source", "USER_INFO");
            settings.put("basic.auth.user.info", quoted[1] + ":" + quoted[3]);
            for (String key : List.of("ssl.truststore.type", "ssl.truststore.location")) {
                settings.put("schema.registry." + key, kafka.getProperty(key));
            }
        }
        return settings;
    }

    private static RestService restService(Broker broker) {
        RestService service = new RestService(URL);
        // This constructor sets up the service's TLS and credentials.
        new CachedSchemaRegistryClient(service, 10, settings(broker));
        return service;
    }

    private static <E extends Exception> E failure(Class<E> expected, Callable<?> call) {
        try {
            call.call();
        } catch (Exception error) {
            return expected.cast(error);
        }
        throw new AssertionError("no " + expected.getSimpleName());
    }

    private static String text(String file) throws IOException {
        return Files.readString(FOLDER.resolve(file));
    }

    private SchemaCases() {}
}
