package moldau;

import static moldau.Broker.expect;
import static moldau.Broker.until;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Share groups: acknowledgements, the delivery limit, and a reset of the start offset. */
final class ShareCases {
    static void addTo(Map<String, Suite.Case> cases) {
        for (String mode : List.of("batch_optimized", "record_limit")) {
            cases.put("queue_" + mode, broker -> queue(broker, mode));
        }
    }

    private static void queue(Broker broker, String mode) throws Exception {
        String topic = broker.topic("queue-" + mode, 1);
        String group = topic;
        configure(broker, group, "share.auto.offset.reset", "earliest");
        configure(broker, group, "share.delivery.count.limit", "2");
        broker.fill(topic, 3);
        List<AcknowledgeType> outcomes =
            List.of(AcknowledgeType.ACCEPT, AcknowledgeType.RELEASE, AcknowledgeType.REJECT);
        expect(consume(broker, group, mode, 4, offset -> outcomes.get(offset.intValue())),
               List.of("0:1", "1:1", "1:2", "2:1"), "offsets and delivery counts");

        until("the group is empty", 20, () -> broker.admin.describeShareGroups(List.of(group))
            .all().get().get(group).groupState() == GroupState.EMPTY);
        broker.admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), 1L))
            .all().get();
        expect(consume(broker, group, mode, 2, offset -> AcknowledgeType.ACCEPT),
               List.of("1:1", "2:1"), "deliveries after the reset");
    }

    /** Reads the topic that has the group's name. Returns "OFFSET:DELIVERY_COUNT", sorted. */
    private static List<String> consume(Broker broker, String group, String mode, int count,
                                        Function<Long, AcknowledgeType> outcome) throws Exception {
        List<String> delivered = new ArrayList<>();
        try (KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(
                broker.properties("group.id", group, "share.acknowledgement.mode", "explicit",
                                  "share.acquire.mode", mode, "fetch.max.wait.ms", "100"),
                new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(group));
            until(count + " deliveries", 40, () -> {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                    delivered.add(record.offset() + ":" + record.deliveryCount().orElseThrow());
                    consumer.acknowledge(record, outcome.apply(record.offset()));
                }
                consumer.commitSync().values().forEach(
                    error -> expect(error.orElse(null), null, "error of an acknowledgement"));
                return delivered.size() >= count;
            });
        }
        return delivered.stream().sorted().toList();
    }

    private static void configure(Broker broker, String group, String name, String value)
            throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        broker.admin.incrementalAlterConfigs(Map.of(resource, List.of(
            new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)))).all().get();
        until("the config is set", 10, () -> value.equals(
            broker.admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name).value()));
    }

    private ShareCases() {}
}
