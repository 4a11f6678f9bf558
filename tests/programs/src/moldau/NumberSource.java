package moldau;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** A source connector that emits the numbers from 0 to "count" - 1, "rate" per second. */
public final class NumberSource extends SourceConnector {
    private Map<String, String> settings;

    @Override
    public void start(Map<String, String> settings) {
        this.settings = settings;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return Numbers.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return List.of(settings);
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> settings) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef()
            .define("topic", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "Where they go")
            .define("count", ConfigDef.Type.INT, ConfigDef.Importance.HIGH, "How many")
            .define("rate", ConfigDef.Type.INT, ConfigDef.Importance.HIGH, "A second");
    }

    @Override
    public void stop() {}

    @Override
    public String version() {
        return "1";
    }

    /** Resumes after the last committed number, which Connect stores. */
    public static final class Numbers extends SourceTask {
        private static final Map<String, String> PARTITION = Map.of("numbers", "all");
        private static final int POLLS_PER_SECOND = 20;
        private String topic;
        private int count;
        private int rate;
        private long next;

        @Override
        public void start(Map<String, String> settings) {
            topic = settings.get("topic");
            count = Integer.parseInt(settings.get("count"));
            rate = Integer.parseInt(settings.get("rate"));
            Map<String, Object> last = context.offsetStorageReader().offset(PARTITION);
            next = last == null ? 0 : (Long) last.get("number") + 1;
        }

        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            Thread.sleep(1000 / POLLS_PER_SECOND);
            List<SourceRecord> records = new ArrayList<>();
            for (int i = 0; i < rate / POLLS_PER_SECOND && next < count; i++, next++) {
                records.add(new SourceRecord(PARTITION, Map.of("number", next), topic, 0, Schema.STRING_SCHEMA,
                                             Long.toString(next)));
            }
            return records.isEmpty() ? null : records;
        }

        @Override
        public void stop() {}

        @Override
        public String version() {
            return "1";
        }
    }
}
