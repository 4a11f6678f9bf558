package moldau;

import static moldau.Broker.expect;
import static moldau.Broker.read;
import static moldau.Broker.until;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;

/** Transactions as specified by KIP-890, and how the admin client inspects and aborts them. */
final class TransactionCases {
    private static final Duration QUIET = Duration.ofSeconds(1);
    private static final String[] COMMITTED = {"isolation.level", "read_committed"};

    static void addTo(Map<String, Suite.Case> cases) {
        cases.put("transaction_commit", TransactionCases::commit);
        cases.put("transaction_abort", TransactionCases::abort);
        cases.put("transaction_fencing", TransactionCases::fencing);
        cases.put("transaction_offsets", TransactionCases::offsets);
        cases.put("transaction_timeout", TransactionCases::timeout);
        cases.put("admin_transactions", TransactionCases::admin);
    }

    private static KafkaProducer<byte[], byte[]> producer(Broker broker, String id, String... more) {
        String[] settings = new String[more.length + 2];
        settings[0] = "transactional.id";
        settings[1] = id;
        System.arraycopy(more, 0, settings, 2, more.length);
        KafkaProducer<byte[], byte[]> producer = broker.producer(settings);
        producer.initTransactions();
        return producer;
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, int partition,
                             String... values) {
        for (String value : values) {
            producer.send(new ProducerRecord<>(topic, partition, null, value.getBytes()));
        }
        producer.flush();
    }

    private static KafkaConsumer<byte[], byte[]> reader(Broker broker, String topic, int partitions,
                                                        String... settings) {
        KafkaConsumer<byte[], byte[]> consumer = broker.consumer(settings);
        consumer.assign(IntStream.range(0, partitions)
                            .mapToObj(i -> new TopicPartition(topic, i)).collect(Collectors.toList()));
        return consumer;
    }

    private static List<String> values(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream().map(record -> new String(record.value())).collect(Collectors.toList());
    }

    private static void commit(Broker broker) throws Exception {
        String topic = broker.topic("transaction", 3);
        try (KafkaProducer<byte[], byte[]> producer = producer(broker, broker.name("commit-id"));
             KafkaConsumer<byte[], byte[]> committed = reader(broker, topic, 3, COMMITTED);
             KafkaConsumer<byte[], byte[]> uncommitted = reader(broker, topic, 3)) {
            for (int round = 0; round < 5; round++) {
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    send(producer, topic, partition, "one", "two");
                }
                expect(read(uncommitted, 6).size(), 6, "uncommitted records");
                if (round == 0) {
                    expect(committed.poll(QUIET).count(), 0, "committed records before the commit");
                }
                producer.commitTransaction();
                expect(read(committed, 6).size(), 6, "committed records");
            }
            // Each partition ends with a marker: 5 × (2 records and 1 marker).
            Set<TopicPartition> all = committed.assignment();
            until("the last stable offset is the end", 20, () ->
                committed.endOffsets(all).values().stream().allMatch(end -> end == 15));
        }
    }

    private static void abort(Broker broker) throws Exception {
        String topic = broker.topic("aborted", 1);
        try (KafkaProducer<byte[], byte[]> producer = producer(broker, broker.name("abort-id"));
             KafkaConsumer<byte[], byte[]> committed = reader(broker, topic, 1, COMMITTED)) {
            for (int round = 0; round < 5; round++) {
                producer.beginTransaction();
                send(producer, topic, 0, "aborted");
                producer.abortTransaction();
                producer.beginTransaction();
                send(producer, topic, 0, "committed " + round);
                producer.commitTransaction();
            }
            expect(values(read(committed, 5)),
                   List.of("committed 0", "committed 1", "committed 2", "committed 3", "committed 4"),
                   "committed records");
            // Empty transactions.
            producer.beginTransaction();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.abortTransaction();
        }
    }

    private static void expectFenced(Runnable call) {
        try {
            call.run();
        } catch (ProducerFencedException | InvalidProducerEpochException error) {
            return;
        } catch (KafkaException error) {
            expect(error.getCause() instanceof ProducerFencedException
                       || error.getCause() instanceof InvalidProducerEpochException, true,
                   "is fenced (" + error + ", " + error.getCause() + ")");
            return;
        }
        throw new AssertionError("a fenced producer could go on");
    }

    private static void fencing(Broker broker) throws Exception {
        String topic = broker.topic("fenced", 1);
        String id = broker.name("fenced-id");
        try (KafkaProducer<byte[], byte[]> first = producer(broker, id)) {
            first.beginTransaction();
            send(first, topic, 0, "of the first");
            try (KafkaProducer<byte[], byte[]> second = producer(broker, id)) {
                expectFenced(first::commitTransaction);
                second.beginTransaction();
                send(second, topic, 0, "of the second");
                second.commitTransaction();
                try (KafkaConsumer<byte[], byte[]> committed = reader(broker, topic, 1, COMMITTED)) {
                    expect(values(read(committed, 1)), List.of("of the second"), "committed records");
                }
                broker.admin.fenceProducers(List.of(id)).all().get();
                second.beginTransaction();
                expectFenced(() -> {
                    send(second, topic, 0, "after fencing");
                    second.commitTransaction();
                });
            }
        }
    }

    private static void offsets(Broker broker) throws Exception {
        String topic = broker.topic("positions", 1);
        String group = broker.name("positions-group");
        TopicPartition partition = new TopicPartition(topic, 0);
        broker.fill(topic, 10);
        try (KafkaProducer<byte[], byte[]> producer = producer(broker, broker.name("positions-id"));
             KafkaConsumer<byte[], byte[]> consumer =
                 broker.consumer("group.id", group, "isolation.level", "read_committed")) {
            consumer.subscribe(List.of(topic));
            read(consumer, 10);
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(2)));
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(7)),
                                              consumer.groupMetadata());
            producer.abortTransaction();
            expect(consumer.committed(Set.of(partition)).get(partition).offset(), 2L,
                   "position after the abort");
            producer.beginTransaction();
            send(producer, topic, 0, "taken further");
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(5, "note")),
                                              consumer.groupMetadata());
            producer.commitTransaction();
            // A read_committed consumer waits until the committed offset is stable.
            OffsetAndMetadata committed = consumer.committed(Set.of(partition)).get(partition);
            expect(committed.offset(), 5L, "position after the commit");
            expect(committed.metadata(), "note", "metadata after the commit");
        }
    }

    /** An abandoned transaction blocks consumers only until it times out. */
    private static void timeout(Broker broker) throws Exception {
        String topic = broker.topic("timeout", 1);
        try (KafkaProducer<byte[], byte[]> producer =
                 producer(broker, broker.name("timeout-id"), "transaction.timeout.ms", "1000");
             KafkaConsumer<byte[], byte[]> committed = reader(broker, topic, 1, COMMITTED)) {
            producer.beginTransaction();
            send(producer, topic, 0, "left open");
            try (KafkaProducer<byte[], byte[]> other = broker.producer()) {
                other.send(new ProducerRecord<>(topic, 0, null, "behind it".getBytes())).get();
            }
            expect(values(read(committed, 1)), List.of("behind it"), "committed records");
            // The exception depends on Kafka's version: either fenced or invalid state.
            try {
                producer.commitTransaction();
            } catch (KafkaException error) {
                return;
            }
            throw new AssertionError("a transaction that was aborted could be committed");
        }
    }

    private static void admin(Broker broker) throws Exception {
        Admin admin = broker.admin;
        String topic = broker.topic("seen", 1);
        String id = broker.name("seen-id");
        TopicPartition partition = new TopicPartition(topic, 0);
        try (KafkaProducer<byte[], byte[]> producer = producer(broker, id);
             KafkaConsumer<byte[], byte[]> committed = reader(broker, topic, 1, COMMITTED)) {
            producer.beginTransaction();
            send(producer, topic, 0, "open");
            TransactionListing listed = admin.listTransactions().all().get().stream()
                .filter(listing -> listing.transactionalId().equals(id)).findFirst().orElseThrow();
            expect(listed.state(), TransactionState.ONGOING, "state as listed");
            TransactionDescription described =
                admin.describeTransactions(List.of(id)).all().get().get(id);
            expect(described.state(), TransactionState.ONGOING, "state as described");
            expect(described.topicPartitions(), Set.of(partition), "partitions");
            expect(described.producerId(), listed.producerId(), "producer id");
            ProducerState state = admin.describeProducers(List.of(partition)).partitionResult(partition)
                .get().activeProducers().get(0);
            expect(state.currentTransactionStartOffset().getAsLong(), 0L, "start of the transaction");
            admin.abortTransaction(new AbortTransactionSpec(
                partition, state.producerId(), (short) state.producerEpoch(),
                state.coordinatorEpoch().orElse(0))).all().get();
            try (KafkaProducer<byte[], byte[]> other = broker.producer()) {
                other.send(new ProducerRecord<>(topic, 0, null, "behind it".getBytes())).get();
            }
            expect(values(read(committed, 1)), List.of("behind it"), "committed records");
        }
    }

    private TransactionCases() {}
}
