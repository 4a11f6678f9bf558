package moldau;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the committed counts of all words from the beginning; each must be one more than the last. */
final class Reader implements AutoCloseable {
    private final KafkaConsumer<String, Long> consumer;
    private final Map<String, Long> counts = new HashMap<>();
    private final Set<String> problems = new TreeSet<>();
    private long updates;

    Reader(String bootstrap) {
        consumer = consumer(bootstrap, "read_committed");
        List<TopicPartition> partitions = partitions(consumer, WordCount.COUNTS);
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    static KafkaConsumer<String, Long> consumer(String bootstrap, String isolation) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("isolation.level", isolation);
        settings.put("auto.offset.reset", "none");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer());
    }

    static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, String topic) {
        return consumer.partitionsFor(topic).stream()
            .map(info -> new TopicPartition(info.topic(), info.partition())).collect(Collectors.toList());
    }

    /** Returns the number of updates read. */
    int poll(Duration timeout) {
        int before = (int) updates;
        consumer.poll(timeout).forEach(this::apply);
        return (int) updates - before;
    }

    private void apply(ConsumerRecord<String, Long> record) {
        long before = counts.getOrDefault(record.key(), 0L);
        if (record.value() != before + 1) {
            problems.add(String.format("%s is %d after %d, at offset %d of %s-%d", record.key(),
                                       record.value(), before, record.offset(), record.topic(),
                                       record.partition()));
        }
        counts.put(record.key(), record.value());
        updates++;
    }

    void readToEnd() {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        // The position also advances past trailing markers and aborted records.
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            poll(Duration.ofMillis(100));
        }
    }

    long updates() {
        return updates;
    }

    /** The differences from the expected counts; empty if there are none. */
    Set<String> problems(Map<String, Long> expected) {
        Set<String> out = new TreeSet<>(problems);
        Set<String> words = new TreeSet<>(expected.keySet());
        words.addAll(counts.keySet());
        for (String word : words) {
            long counted = counts.getOrDefault(word, 0L);
            long occurrences = expected.getOrDefault(word, 0L);
            if (counted != occurrences) {
                out.add(String.format("%s was counted %d times, and is there %d times", word, counted, occurrences));
            }
        }
        return out;
    }

    @Override
    public void close() {
        consumer.close();
    }
}
