package moldau;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobmaster.JobResult;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * CopyOrders BOOTSTRAP FAIL_EVERY: the two jobs of ../flink.py in one local cluster. Each copies NAME-orders to
 * NAME-results until the process is killed.
 */
public final class CopyOrders {
    private static final int PARALLELISM = 2;
    private static final long CHECKPOINT_INTERVAL_MS = 1000;
    // The sink's default of an hour is above a broker's transaction.max.timeout.ms.
    private static final String TRANSACTION_TIMEOUT_MS = "900000";

    public static void main(String[] arguments) {
        try {
            run(arguments[0], Integer.parseInt(arguments[1]));
        } catch (Exception error) {
            error.printStackTrace();
        }
        System.exit(1);
    }

    private static void run(String bootstrap, int failEvery) throws Exception {
        MiniCluster cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(Configuration.fromMap(Map.of(
                        "rest.bind-address", "localhost",
                        "jobmanager.bind-host", "localhost",
                        "taskmanager.bind-host", "localhost")))
                .withRandomPorts()
                .setNumSlotsPerTaskManager(2 * PARALLELISM)
                .build());
        cluster.start();
        JobResult ended = submit(cluster, job("chained", true, bootstrap, failEvery))
                .applyToEither(submit(cluster, job("unchained", false, bootstrap, failEvery)), result -> result)
                .get();
        System.err.println("a job has ended");
        ended.getSerializedThrowable().ifPresent(Throwable::printStackTrace);
    }

    private static CompletableFuture<JobResult> submit(MiniCluster cluster, JobGraph job) {
        return cluster.submitJob(job).thenCompose(submitted -> cluster.requestJobResult(job.getJobID()));
    }

    private static JobGraph job(String name, boolean chaining, String bootstrap, int failEvery) {
        Configuration configuration = new Configuration()
                .set(PipelineOptions.NAME, name)
                .set(PipelineOptions.OPERATOR_CHAINING, chaining)
                .set(RestartStrategyOptions.RESTART_STRATEGY, "fixed-delay")
                .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_ATTEMPTS, Integer.MAX_VALUE)
                .set(RestartStrategyOptions.RESTART_STRATEGY_FIXED_DELAY_DELAY, Duration.ofMillis(100));
        StreamExecutionEnvironment environment = new StreamExecutionEnvironment(configuration);
        environment.setParallelism(PARALLELISM);
        environment.enableCheckpointing(CHECKPOINT_INTERVAL_MS);
        environment.fromSource(source(name, bootstrap), WatermarkStrategy.noWatermarks(), "orders")
                .map(new FailAfterCheckpoints(name, failEvery))
                .sinkTo(sink(name, bootstrap));
        return environment.getStreamGraph().getJobGraph();
    }

    private static KafkaSource<String> source(String name, String bootstrap) {
        return KafkaSource.<String>builder()
                .setBootstrapServers(bootstrap)
                .setTopics(name + "-orders")
                .setGroupId(name)
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
    }

    private static KafkaSink<String> sink(String name, String bootstrap) {
        return KafkaSink.<String>builder()
                .setBootstrapServers(bootstrap)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(name)
                .setProperty("transaction.timeout.ms", TRANSACTION_TIMEOUT_MS)
                .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder()
                        .setTopic(name + "-results")
                        .setKeySerializationSchema(new SimpleStringSchema())
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build();
    }

    /**
     * Forwards records. Fails its job at the first complete checkpoint after a record, and periodically after that. The
     * sink is committing the checkpoint's transactions at that moment, and must commit them again when restored.
     */
    private static final class FailAfterCheckpoints implements MapFunction<String, String>, CheckpointListener {
        private static final long serialVersionUID = 1;
        // By job. Static, so that it is shared by the subtasks and outlives a restart.
        private static final Map<String, Long> NEXT_FAILURE = new ConcurrentHashMap<>();

        private final String job;
        private final int every;
        private boolean hasRecords;

        FailAfterCheckpoints(String job, int every) {
            this.job = job;
            this.every = every;
            NEXT_FAILURE.put(job, 0L);
        }

        @Override
        public String map(String order) {
            hasRecords = true;
            return order;
        }

        @Override
        public void notifyCheckpointComplete(long checkpoint) {
            long due = NEXT_FAILURE.get(job);
            if (hasRecords && checkpoint >= due && NEXT_FAILURE.replace(job, due, checkpoint + every)) {
                throw new IllegalStateException("planned failure of " + job + " at checkpoint " + checkpoint);
            }
        }
    }
}
