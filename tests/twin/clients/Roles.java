import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The roles on the Java client: Roles BOOTSTRAP. ../applications.py describes what it reads and prints. */
public final class Roles implements ConsumerRebalanceListener {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private interface Step {
        void run() throws Exception;
    }

    private final String bootstrap, name, kind, topic, id;
    private final int senders, recordBytes;
    private final boolean transactional, idempotent;
    private final AtomicLong numbers = new AtomicLong();

    private Roles(String bootstrap, String[] words) {
        this.bootstrap = bootstrap;
        name = words[0];
        kind = words[1];
        topic = words[2];
        id = words[3];
        senders = Integer.parseInt(words[4]);
        recordBytes = Integer.parseInt(words[5]);
        transactional = kind.equals("transactional");
        idempotent = transactional || kind.equals("idempotent");
    }

    public static void main(String[] arguments) {
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
            Roles role = new Roles(arguments[0], line.split(" "));
            boolean consumes = role.kind.equals("consumer") || role.kind.endsWith("group");
            Step step = role.kind.equals("share-group") ? role::share : consumes ? role::consume : role::produce;
            new Thread(() -> role.repeat(step)).start();
        });
    }

    private void report(String text) {
        System.out.println(name + " " + text);
    }

    /** Runs the step and reports its error, if any. Returns whether it succeeded. */
    private boolean attempt(Step step) {
        try {
            step.run();
            return true;
        } catch (Exception error) {
            report("error " + error.toString().replaceAll("\\s+", " "));
            return false;
        }
    }

    private void repeat(Step step) {
        while (true) {
            if (!attempt(step)) pause();
        }
    }

    private static void pause() {
        LockSupport.parkNanos(INTERVAL.toNanos());
    }

    private Map<String, Object> settings() {
        return new HashMap<>(Map.of("bootstrap.servers", bootstrap, "client.id", id));
    }

    private void produce() {
        Map<String, Object> settings = settings();
        settings.put("acks", kind.startsWith("acks=") ? kind.substring("acks=".length()) : "all");
        settings.put("enable.idempotence", idempotent);
        if (kind.equals("retries=0")) settings.put("retries", 0);
        if (transactional) settings.put("transactional.id", id);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            if (transactional) producer.initTransactions();
            for (int i = 1; i < senders; i++) new Thread(() -> sendRecords(producer)).start();
            sendRecords(producer);
        } finally {
            producer.close(Duration.ZERO);
        }
        pause();
    }

    /** Returns when the producer must be replaced. */
    private void sendRecords(KafkaProducer<String, String> producer) {
        while (attempt(() -> send(producer)) || !idempotent) pause();
    }

    private void send(KafkaProducer<String, String> producer) throws Exception {
        long number = numbers.getAndIncrement();
        String value = name + " " + number + " ";
        if (transactional) producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value + " ".repeat(Math.max(0, recordBytes - value.length())))).get();
        if (transactional) producer.commitTransaction();
        report("ok " + number);
    }

    private void consume() {
        boolean inGroup = kind.endsWith("group");
        Map<String, Object> settings = settings();
        settings.put("auto.offset.reset", "earliest");
        if (inGroup) settings.put("group.id", id);
        if (kind.equals("kip848-group")) settings.put("group.protocol", "consumer");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        if (inGroup) {
            consumer.subscribe(List.of(topic), this);
        } else {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
        }
        repeat(() -> consumer.poll(INTERVAL).forEach(this::received));
    }

    private void share() {
        Map<String, Object> settings = settings();
        settings.put("group.id", id);
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        repeat(() -> consumer.poll(INTERVAL).forEach(this::received));
    }

    private void received(ConsumerRecord<String, String> record) {
        report("ok " + record.value().split(" ")[1]);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        report("assigned");
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
}
