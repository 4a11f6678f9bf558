import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Turns each order into an invoice. It looks careful, but loses and doubles invoices when something fails.
 *
 * <pre>moldau lab test --input orders --output invoices -- java -cp "libs/*" FaultyBilling.java</pre>
 */
public class FaultyBilling {
    public static void main(String[] arguments) {
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", brokers, "acks", "all", "enable.idempotence", false),
                new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", brokers, "group.id", "billing", "enable.auto.commit", false),
                new StringDeserializer(), new StringDeserializer());

        consumer.subscribe(List.of("orders"));
        while (true) {
            var orders = consumer.poll(Duration.ofMillis(100));
            if (orders.isEmpty()) continue;
            for (var order : orders) producer.send(new ProducerRecord<>("invoices", order.key(), order.value()));
            producer.flush();
            consumer.commitSync();
        }
    }
}
