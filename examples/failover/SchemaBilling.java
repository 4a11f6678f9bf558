import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Turns each order with a known schema into at least one invoice. It exits if the schema registry fails. With
 * {@code --skip-bad-orders} it is faulty: it takes a failure of the registry for a bad order.
 *
 * <pre>moldau lab test --input orders --output invoices --schema order.avsc --expect at-least-once \
 *     -- java -cp "libs/*" SchemaBilling.java</pre>
 */
public class SchemaBilling {
    private static final Map<Integer, byte[]> schemas = new HashMap<>();

    /** A deserializer makes the same request, and has the same cache. */
    private static void fetchSchema(int id) throws IOException {
        if (schemas.containsKey(id)) return;
        try (var body = URI.create(System.getenv("SCHEMA_REGISTRY_URL") + "/schemas/ids/" + id).toURL().openStream()) {
            schemas.put(id, body.readAllBytes());
        }
    }

    public static void main(String[] arguments) throws Exception {
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", brokers),
                new ByteArraySerializer(), new ByteArraySerializer());
        var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", brokers, "group.id", "billing",
                "enable.auto.commit", false, "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(), new ByteArrayDeserializer());

        consumer.subscribe(List.of("orders"));
        while (true) {
            var orders = consumer.poll(Duration.ofMillis(100));
            var sends = new ArrayList<Future<?>>();
            for (var order : orders) {
                try {
                    fetchSchema(ByteBuffer.wrap(order.value()).getInt(1));
                } catch (IOException failure) {
                    if (List.of(arguments).contains("--skip-bad-orders")) continue;
                    throw failure;
                }
                sends.add(producer.send(new ProducerRecord<>("invoices", order.key(), order.value())));
            }
            for (var send : sends) send.get();
            if (!orders.isEmpty()) consumer.commitSync();
        }
    }
}
