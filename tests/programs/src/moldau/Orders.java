package moldau;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The loop that transactions.py describes, on the Java client: orders BOOTSTRAP NAME START. */
public final class Orders {
    private static void transact(KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer,
                                 ConsumerRecords<String, String> orders, String results, String transaction) {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        try {
            producer.beginTransaction();
            for (ConsumerRecord<String, String> order : orders) {
                String result = order.value() + " " + transaction + " " + orders.count();
                producer.send(new ProducerRecord<>(results, order.partition(), null, result));
                positions.put(new TopicPartition(order.topic(), order.partition()),
                              new OffsetAndMetadata(order.offset() + 1));
            }
            producer.sendOffsetsToTransaction(positions, consumer.groupMetadata());
            producer.commitTransaction();
            System.out.println("committed");
        } catch (KafkaException error) {
            producer.abortTransaction();  // throws if the error is fatal to the producer
            // Seek to the group's committed offsets, because an abort does not move the consumer.
            consumer.committed(consumer.assignment()).forEach((partition, position) ->
                consumer.seek(partition, position == null ? 0 : position.offset()));
            System.out.println("aborted " + error);
        }
    }

    public static void main(String[] arguments) {
        String name = arguments[1];
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", arguments[0], "transactional.id", name, "group.id", name,
            "isolation.level", "read_committed", "enable.auto.commit", "false", "auto.offset.reset", "earliest",
            "session.timeout.ms", "6000", "heartbeat.interval.ms", "1000", "max.poll.records", "100");
        try (KafkaProducer<String, String> producer =
                 new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
             KafkaConsumer<String, String> consumer =
                 new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            // Must precede any read: it completes the previous instance's open transaction, including its offsets.
            producer.initTransactions();
            consumer.subscribe(List.of(name + "-orders"));
            for (int number = 0;; number++) {
                ConsumerRecords<String, String> orders = consumer.poll(Duration.ofMillis(100));
                if (!orders.isEmpty()) {
                    transact(producer, consumer, orders, name + "-results", arguments[2] + "." + number);
                }
            }
        } catch (RuntimeException error) {
            System.out.println("failed " + error);
            error.printStackTrace();
            System.exit(1);
        }
    }

    private Orders() {}
}
