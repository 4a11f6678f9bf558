package moldau;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A transactional load for bench/transactions/transactions.py.
 *
 * <p>transactions BOOTSTRAP TOPIC PRODUCERS RATE COMMIT_MS: each producer runs on its own thread. RATE is the total of
 * transactions per second, or 0 for no limit. COMMIT_MS is how long a transaction sends records; 0 means one record per
 * transaction, and -1 no transactions. For each line of standard input the program prints, as JSON, the statistics
 * since the previous line; the first is printed once every producer is ready. It exits at the end of its input.
 */
public final class Transactions {
    private static final int RECORD_BYTES = 1024;
    private final String bootstrap;
    private final String topic;
    private final int producers;
    private final double rate;
    private final int commitMs;
    private final CountDownLatch ready;
    private volatile boolean ended;
    private Window window;

    /** The statistics between two lines of input. */
    private static final class Window {
        final long begin = System.nanoTime();
        final List<Long> commits = new ArrayList<>();
        final long[] commitsByProducer;
        long records;
        long errors;

        Window(int producers) {
            commitsByProducer = new long[producers];
        }

        String json() {
            double seconds = (System.nanoTime() - begin) / 1e9;
            long[] sorted = commits.stream().mapToLong(Long::longValue).sorted().toArray();
            return String.format(
                Locale.ROOT,
                "{\"transactions_s\": %.1f, \"records_s\": %.1f, \"errors\": %d, \"p50_ms\": %.3f, "
                    + "\"p99_ms\": %.3f, \"max_ms\": %.3f, \"fewest\": %d}",
                sorted.length / seconds, records / seconds, errors, percentile(sorted, 0.5), percentile(sorted, 0.99),
                percentile(sorted, 1), Arrays.stream(commitsByProducer).min().orElse(0));
        }

        private static double percentile(long[] sorted, double share) {
            return sorted.length == 0 ? 0 : sorted[(int) Math.min(sorted.length - 1, sorted.length * share)] / 1e6;
        }
    }

    private Transactions(String[] arguments) {
        bootstrap = arguments[0];
        topic = arguments[1];
        producers = Integer.parseInt(arguments[2]);
        rate = Double.parseDouble(arguments[3]);
        commitMs = Integer.parseInt(arguments[4]);
        ready = new CountDownLatch(producers);
        window = new Window(producers);
    }

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new Transactions(arguments).run();
    }

    private void run() throws InterruptedException, IOException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < producers; i++) {
            int number = i;
            threads.add(new Thread(() -> produce(number), "producer-" + number));
        }
        threads.forEach(Thread::start);
        ready.await();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        while (input.readLine() != null) {
            System.out.println(next().json());
        }
        ended = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private synchronized Window next() {
        Window last = window;
        window = new Window(producers);
        return last;
    }

    private void produce(int number) {
        KafkaProducer<byte[], byte[]> producer = open(number);
        ready.countDown();
        long due = System.nanoTime() + (rate > 0 ? (long) (number / rate * 1e9) : 0);
        while (!ended) {
            if (commitMs < 0) {
                send(producer);
                continue;
            }
            if (rate > 0) {
                due += (long) (producers / rate * 1e9);
                sleepUntil(due);
            }
            try {
                transaction(producer, number);
            } catch (KafkaException error) {
                error.printStackTrace();
                failed();
                // As in an application, a new producer with the same id completes the open transaction.
                producer.close();
                producer = open(number);
            }
        }
        producer.close();
    }

    private KafkaProducer<byte[], byte[]> open(int number) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("max.block.ms", "120000");  // 50 producers are slow to start on a busy machine
        if (commitMs >= 0) {
            settings.put("transactional.id", topic + "-" + number);
        }
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        producer.partitionsFor(topic);
        if (commitMs >= 0) {
            producer.initTransactions();
        }
        return producer;
    }

    private void transaction(KafkaProducer<byte[], byte[]> producer, int number) {
        long began = System.nanoTime();
        producer.beginTransaction();
        do {
            send(producer);
        } while (System.nanoTime() < began + commitMs * 1_000_000L);
        long commitStart = System.nanoTime();
        producer.commitTransaction();
        committed(number, System.nanoTime() - commitStart);
    }

    private void send(KafkaProducer<byte[], byte[]> producer) {
        producer.send(new ProducerRecord<>(topic, new byte[RECORD_BYTES]), (metadata, error) -> {
            if (error == null) {
                acknowledged();
            } else {
                failed();
            }
        });
    }

    private synchronized void committed(int number, long nanoseconds) {
        window.commits.add(nanoseconds);
        window.commitsByProducer[number]++;
    }

    private synchronized void acknowledged() {
        window.records++;
    }

    private synchronized void failed() {
        window.errors++;
    }

    private static void sleepUntil(long due) {
        try {
            Thread.sleep(Math.max(0, (due - System.nanoTime()) / 1_000_000));
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }
}
