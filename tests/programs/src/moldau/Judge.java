package moldau;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes a known text for WordCount, and checks its counts.
 *
 * <p>judge BOOTSTRAP SEED LINES SECONDS: the text is written over SECONDS. Prints "ready" once the topics exist, and
 * "counted" once every word has reached its expected count. The caller then stops the word count and writes a line to
 * standard input, and all counts are read again. Exit code 0: all counts are correct; 1: problems were found and
 * printed.
 */
public final class Judge {
    private static final int PARTITIONS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(300);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_PROBLEMS_SHOWN = 20;

    private final String bootstrap;
    private final long seed;
    private final int lines;
    private final double seconds;
    private final Map<String, Long> expected;
    private final long begin = System.nanoTime();

    private Judge(String[] arguments) {
        bootstrap = arguments[0];
        seed = Long.parseLong(arguments[1]);
        lines = Integer.parseInt(arguments[2]);
        seconds = Double.parseDouble(arguments[3]);
        expected = Text.counts(seed, lines);
    }

    public static void main(String[] arguments) throws Exception {
        System.exit(new Judge(arguments).run() ? 0 : 1);
    }

    private boolean run() throws Exception {
        createTopics();
        report("ready");
        Thread writer = new Thread(this::write, "writer");
        writer.setDaemon(true);
        writer.start();
        Set<String> problems;
        try (Reader live = new Reader(bootstrap)) {
            boolean all = watch(live);
            problems = live.problems(expected);
            if (!all) {
                report("nothing was counted for " + TIMEOUT.toSeconds() + " s");
                return reportProblems(problems);
            }
        }
        report("counted");
        awaitEndOfWordCount();
        problems.addAll(openTransactions());
        try (Reader replay = new Reader(bootstrap)) {
            replay.readToEnd();
            problems.addAll(replay.problems(expected));
            report(replay.updates() + " updates of " + expected.size() + " words");
        }
        return reportProblems(problems);
    }

    private void createTopics() throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            List<NewTopic> topics = new ArrayList<>();
            for (String name : List.of(WordCount.LINES, WordCount.COUNTS)) {
                topics.add(new NewTopic(name, Optional.of(PARTITIONS), Optional.of((short) 3)));
            }
            admin.createTopics(topics).all().get();
            while (!admin.listTopics().names().get().containsAll(List.of(WordCount.LINES, WordCount.COUNTS))) {
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
    }

    /** Writes each line exactly once: the producer is idempotent and retries forever. */
    private void write() {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("delivery.timeout.ms", Integer.toString(Integer.MAX_VALUE));
        Text text = new Text(seed);
        try (KafkaProducer<String, String> producer =
                 new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < lines; i++) {
                long due = begin + (long) (i * seconds / lines * 1e9);
                long early = (due - System.nanoTime()) / 1_000_000;
                if (early > 0) {
                    Thread.sleep(early);
                }
                producer.send(new ProducerRecord<>(WordCount.LINES, i % PARTITIONS, null, text.line()),
                              (metadata, error) -> {
                                  if (error != null) {
                                      report("the text can't be written: " + error);
                                      Runtime.getRuntime().halt(2);
                                  }
                              });
            }
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for one update per word of the text. Returns false if no update arrives within TIMEOUT. */
    private boolean watch(Reader live) {
        long all = expected.values().stream().mapToLong(Long::longValue).sum();
        long last = System.nanoTime();
        long first = 0;
        long lastReport = last;
        long longest = 0;
        while (live.updates() < all) {
            int more = live.poll(POLL_INTERVAL);
            long now = System.nanoTime();
            if (more > 0) {
                // The wait for the first update is the program's startup time.
                longest = live.updates() > more ? Math.max(longest, now - last) : 0;
                first = live.updates() > more ? first : now;
                last = now;
            } else if (now - last > TIMEOUT.toNanos()) {
                return false;
            }
            if (now - lastReport > 5e9 || live.updates() >= all) {
                report(String.format("%d of %d words counted, longest wait %.2f s", live.updates(), all,
                                     longest / 1e9));
                lastReport = now;
                longest = 0;
            }
        }
        report(String.format("%.0f words a second", all / ((System.nanoTime() - first) / 1e9)));
        return true;
    }

    private static void awaitEndOfWordCount() throws IOException {
        if (System.in.read() < 0) {
            throw new IOException("nobody says that the word count has ended");
        }
    }

    /** After a clean shutdown of the program, no partition may have an open transaction. */
    private Set<String> openTransactions() {
        Set<String> open = new TreeSet<>();
        try (KafkaConsumer<?, ?> committed = Reader.consumer(bootstrap, "read_committed");
             KafkaConsumer<?, ?> all = Reader.consumer(bootstrap, "read_uncommitted")) {
            Collection<TopicPartition> partitions = new ArrayList<>();
            all.listTopics().keySet().stream()
                .filter(topic -> topic.equals(WordCount.COUNTS) || topic.startsWith(WordCount.APPLICATION))
                .forEach(topic -> partitions.addAll(Reader.partitions(all, topic)));
            Map<TopicPartition, Long> stable = committed.endOffsets(partitions);
            all.endOffsets(partitions).forEach((partition, end) -> {
                if (!stable.get(partition).equals(end)) {
                    open.add(String.format("%s has an open transaction: last stable offset %d, end %d",
                                           partition, stable.get(partition), end));
                }
            });
        }
        return open;
    }

    private boolean reportProblems(Set<String> problems) {
        problems.stream().limit(MAX_PROBLEMS_SHOWN).forEach(problem -> report("WRONG: " + problem));
        report(problems.isEmpty() ? "all counts are right" : problems.size() + " things are wrong");
        return problems.isEmpty();
    }

    private static void report(String text) {
        System.out.println(text);
    }
}
