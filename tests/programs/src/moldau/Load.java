package moldau;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The Java load generator of bench/suite. One process runs all loads, so that its JVM stays warm. Each line of standard
 * input is a load:
 *
 * <pre>
 * BOOTSTRAP TOPIC[,TOPIC...] LEAD_IN_SECONDS SECONDS produce|deliver RECORDS_PER_SECOND [CLIENT_PROPERTIES]
 * BOOTSTRAP TOPIC LEAD_IN_SECONDS SECONDS transact PRODUCERS [CLIENT_PROPERTIES]
 * </pre>
 *
 * <p>"produce" measures the time until a record is acknowledged, and "deliver" until a consumer has it.
 *
 * <p>The program prints "started" when the lead-in begins, and one line of JSON when the load has ended.
 */
public final class Load {
    private static final long MILLISECOND = 1_000_000;
    private static final long CONNECT_TIMEOUT = 15_000 * MILLISECOND;
    private static final long DRAIN_TIMEOUT = 2_000 * MILLISECOND;
    private static final long UNACKNOWLEDGED = Long.MAX_VALUE;
    private static final byte[] VALUE = randomBytes(1024);

    private final String bootstrap;
    private final String[] topics;
    private final double leadInSeconds;
    private final double seconds;
    private final int id = ThreadLocalRandom.current().nextInt();
    private final Properties clientSettings = new Properties();

    private Load(String[] words) throws IOException {
        bootstrap = words[0];
        topics = words[1].split(",");
        leadInSeconds = Double.parseDouble(words[2]);
        seconds = Double.parseDouble(words[3]);
        if (words.length > 6) {
            try (Reader file = Files.newBufferedReader(Path.of(words[6]))) {
                clientSettings.load(file);
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", 7);
            Load load = new Load(words);
            int amount = Integer.parseInt(words[5]);
            System.out.println(switch (words[4]) {
                case "produce" -> load.produce(amount, false);
                case "deliver" -> load.produce(amount, true);
                default -> load.transact(amount);
            });
        }
    }

    /** Open loop: latency counts from when a record was due, so a stall is charged for every record that it delays. */
    private String produce(int rate, boolean isEndToEnd) throws InterruptedException {
        // Every open batch reserves batch.size, so the default buffer is too small for thousands of partitions.
        KafkaProducer<byte[], byte[]> producer = open("buffer.memory", "268435456", "max.block.ms", "2000");
        connect(producer);
        long[] latencies = new long[(int) (rate * (leadInSeconds + seconds))];
        Arrays.fill(latencies, UNACKNOWLEDGED);
        KafkaConsumer<byte[], byte[]> consumer = isEndToEnd ? openAtEnd() : null;
        long start = start();
        long deadline = start + nanoseconds(leadInSeconds + seconds) + DRAIN_TIMEOUT;
        IntConsumer complete =
            index -> latencies[index] = System.nanoTime() - start - nanoseconds((double) index / rate);
        Thread reader = new Thread(() -> consume(consumer, latencies.length, deadline, complete));
        if (isEndToEnd) {
            reader.start();
        }
        for (int i = 0; i < latencies.length && System.nanoTime() < deadline; i++) {
            int index = i;
            long due = start + nanoseconds((double) i / rate);
            // A wake-up for each record would take the brokers' CPU time at high rates.
            for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
                LockSupport.parkNanos(Math.max(early, MILLISECOND / 2));
            }
            producer.send(record(topics[i % topics.length], index), (metadata, error) -> {
                if (error == null && !isEndToEnd) {
                    complete.accept(index);
                }
            });
        }
        producer.close(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        reader.join();
        return summarize(Arrays.copyOfRange(latencies, (int) (rate * leadInSeconds), latencies.length));
    }

    private KafkaConsumer<byte[], byte[]> openAtEnd() {
        KafkaConsumer<byte[], byte[]> consumer =
            new KafkaConsumer<>(settings(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(Arrays.stream(topics).flatMap(topic -> consumer.partitionsFor(topic).stream())
            .map(info -> new TopicPartition(info.topic(), info.partition())).toList());
        consumer.seekToEnd(consumer.assignment());
        consumer.assignment().forEach(consumer::position);
        return consumer;
    }

    /** Reports the index of each record. It skips those that an earlier, overloaded run has left in flight. */
    private void consume(KafkaConsumer<byte[], byte[]> consumer, int count, long deadline, IntConsumer complete) {
        try (consumer) {
            for (int received = 0; received < count && System.nanoTime() < deadline; ) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    ByteBuffer key = ByteBuffer.wrap(record.key());
                    if (key.getInt() == id) {
                        complete.accept(key.getInt());
                        received++;
                    }
                }
            }
        }
    }

    /** Fetches metadata and a producer id before the clock starts. If that times out, so will the load's records. */
    private void connect(KafkaProducer<byte[], byte[]> producer) throws InterruptedException {
        long deadline = System.nanoTime() + CONNECT_TIMEOUT;
        for (int next = 0; next < topics.length && System.nanoTime() < deadline; ) {
            try {
                producer.partitionsFor(topics[next]);
                if (next == topics.length - 1) {
                    producer.send(record(topics[next], 0)).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                }
                next++;
            } catch (KafkaException | ExecutionException | TimeoutException error) {
                System.err.println(topics[next] + ": " + error);
                Thread.sleep(100);
            }
        }
    }

    private static String summarize(long[] latencies) {
        long unacknowledged = Arrays.stream(latencies).filter(latency -> latency == UNACKNOWLEDGED).count();
        if (unacknowledged > 0) {
            return "{\"errors\": " + unacknowledged + "}";
        }
        int half = latencies.length / 2;
        Arrays.sort(latencies, 0, half);
        Arrays.sort(latencies, half, latencies.length);
        long growth = latencies[half + half / 2] - latencies[half / 2];
        Arrays.sort(latencies);
        return String.format(Locale.ROOT, "{\"errors\": 0, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"growth_ms\": %.3f}",
            latencies[half] / 1e6, latencies[(int) (latencies.length * 0.99)] / 1e6, growth / 1e6);
    }

    /** Closed loop: each producer commits transactions of one record on its own thread. */
    private String transact(int count) throws InterruptedException {
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            producers.add(open("transactional.id", "load-" + i));
            producers.get(i).initTransactions();
        }
        long begin = start() + nanoseconds(leadInSeconds);
        AtomicLong commits = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        for (KafkaProducer<byte[], byte[]> producer : producers) {
            threads.add(new Thread(() -> commits.addAndGet(commit(producer, begin, begin + nanoseconds(seconds)))));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        return String.format(Locale.ROOT, "{\"transactions_per_s\": %.1f}", commits.get() / seconds);
    }

    /** Returns the number of commits between begin and end. */
    private long commit(KafkaProducer<byte[], byte[]> producer, long begin, long end) {
        try (producer) {
            for (long commits = 0; ; ) {
                producer.beginTransaction();
                producer.send(record(topics[0], ThreadLocalRandom.current().nextInt()));
                producer.commitTransaction();
                long now = System.nanoTime();
                if (now > end) {
                    return commits;
                }
                commits += now > begin ? 1 : 0;
            }
        }
    }

    private KafkaProducer<byte[], byte[]> open(String... keysAndValues) {
        return new KafkaProducer<>(settings(keysAndValues), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private Properties settings(String... keysAndValues) {
        Properties settings = new Properties();
        settings.putAll(clientSettings);
        settings.put("bootstrap.servers", bootstrap);
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return settings;
    }

    private static long start() {
        System.out.println("started");
        return System.nanoTime();
    }

    /** The keys differ, so their hashes select partitions at random. */
    private ProducerRecord<byte[], byte[]> record(String topic, int index) {
        return new ProducerRecord<>(topic, ByteBuffer.allocate(8).putInt(id).putInt(index).array(), VALUE);
    }

    private static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        ThreadLocalRandom.current().nextBytes(bytes);
        return bytes;
    }

    private static long nanoseconds(double seconds) {
        return (long) (seconds * 1e9);
    }
}
