package moldau;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * group-reader BOOTSTRAP TOPIC GROUP COUNT: reads that many records as a member of the group, prints the offset and
 * leader epoch of each, and commits them with that epoch.
 */
public final class GroupReader {
    public static void main(String[] arguments) {
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "group.id", arguments[2],
            "auto.offset.reset", "earliest", "enable.auto.commit", "false", "max.poll.records", "1");
        try (KafkaConsumer<String, String> consumer =
                 new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(arguments[1]));
            for (int left = Integer.parseInt(arguments[3]); left > 0;) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    System.out.println(record.offset() + " " + record.leaderEpoch().orElse(-1));
                    left--;
                }
            }
            consumer.commitSync();
        }
    }

    private GroupReader() {}
}
