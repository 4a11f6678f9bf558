// Writes or reads the topic purchases with Kafka's Java client. docs/first-program.md explains the settings.
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

static final String TOPIC = "purchases";
static final String BROKERS = System.getenv()
        .getOrDefault("KAFKA_BOOTSTRAP_SERVERS", "localhost:9092,localhost:9093,localhost:9094");

void main(String[] arguments) throws Exception {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    if (arguments.length == 3 && arguments[0].equals("produce")) {
        produce(arguments[1], arguments[2]);
    } else if (arguments.length == 1 && arguments[0].equals("consume")) {
        consume();
    } else {
        System.err.println("usage: Purchases.java produce KEY VALUE | consume");
        System.exit(2);
    }
}

void produce(String key, String value) throws Exception {
    Map<String, Object> settings = Map.of(
            "bootstrap.servers", BROKERS,
            "acks", "all",
            "enable.idempotence", true,
            "request.timeout.ms", 10_000);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        // get() throws if the record was not acknowledged. A busy service passes a callback to send() instead.
        var stored = producer.send(new ProducerRecord<>(TOPIC, key, value)).get();
        IO.println("stored in partition %d at offset %d".formatted(stored.partition(), stored.offset()));
    }
}

void consume() {
    Map<String, Object> settings = Map.of(
            "bootstrap.servers", BROKERS,
            "group.id", "purchases-java",
            "group.protocol", "consumer",
            "auto.offset.reset", "earliest",
            "isolation.level", "read_committed",
            "enable.auto.commit", false,
            "request.timeout.ms", 10_000);
    var closed = new CompletableFuture<Void>();
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        // On Ctrl-C the JVM waits until the consumer has left its group, so that other members take over at once.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            consumer.wakeup();
            closed.join();
        }));
        consumer.subscribe(List.of(TOPIC));
        while (true) {
            var records = consumer.poll(Duration.ofSeconds(1));
            for (var record : records) IO.println(record.key() + " bought " + record.value());
            // The commit follows the work, so a crash repeats records and skips none.
            if (!records.isEmpty()) consumer.commitSync();
        }
    } catch (WakeupException _) {
        // The shutdown hook has ended the loop.
    } finally {
        closed.complete(null);
    }
}
