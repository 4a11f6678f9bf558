import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Turns each order into exactly one invoice. After an error it exits, and its supervisor starts it again.
 *
 * <pre>moldau lab test --input orders --output invoices -- java -cp "libs/*" Billing.java</pre>
 */
public class Billing {
    public static void main(String[] arguments) {
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        // Each instance needs its own id, and keeps it over restarts.
        String id = "billing-" + System.getenv().getOrDefault("LAB_INSTANCE", "0");
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", brokers, "transactional.id", id),
                new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", brokers, "group.id", "billing",
                "enable.auto.commit", false, "auto.offset.reset", "earliest", "isolation.level", "read_committed"),
                new StringDeserializer(), new StringDeserializer());

        producer.initTransactions();
        consumer.subscribe(List.of("orders"));
        while (true) {
            var orders = consumer.poll(Duration.ofMillis(100));
            if (orders.isEmpty()) continue;
            producer.beginTransaction();
            for (var order : orders) producer.send(new ProducerRecord<>("invoices", order.key(), order.value()));
            // The brokers refuse the offsets, and so the invoices, if this instance was replaced.
            producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
            producer.commitTransaction();
        }
    }
}
