// Writes the records of __consumer_offsets with Kafka's own classes, every version, as lines of
// "name hex". Run: mvn -q compile dependency:copy-dependencies -DoutputDirectory=target/lib
//                  java -cp target/classes:target/lib/* GroupRecords > ../../groups_records.txt
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.*;

public final class GroupRecords {
    static void line(String name, ByteBuffer b) {
        byte[] bytes = new byte[b.remaining()];
        b.get(bytes);
        System.out.println(name + " " + HexFormat.of().formatHex(bytes));
    }

    static void value(String name, ApiMessage m, int version) {
        line(name + "_v" + version, MessageUtil.toVersionPrefixedByteBuffer((short) version, m));
    }

    static GroupMetadataValue group(int version) {
        var a = new GroupMetadataValue.MemberMetadata()
            .setMemberId("consumer-1-abc").setClientId("consumer-1").setClientHost("/127.0.0.1")
            .setSessionTimeout(45000).setSubscription(new byte[] {0, 1, 2, 3}).setAssignment(new byte[] {9, 8});
        var b = new GroupMetadataValue.MemberMetadata()
            .setMemberId("consumer-2-def").setClientId("consumer-2").setClientHost("/10.0.0.7")
            .setSessionTimeout(10000).setSubscription(new byte[] {}).setAssignment(new byte[] {});
        if (version >= 1) {
            a.setRebalanceTimeout(300000);
            b.setRebalanceTimeout(60000);
        }
        if (version >= 3) b.setGroupInstanceId("static-é");
        return new GroupMetadataValue().setProtocolType("consumer").setGeneration(7).setProtocol("range")
            .setLeader("consumer-1-abc").setCurrentStateTimestamp(version >= 2 ? 1700000000123L : -1L)
            .setMembers(List.of(a, b));
    }

    static void key(String name, ApiMessage m) {
        line(name, MessageUtil.toCoordinatorTypePrefixedByteBuffer(m));
    }

    static void consumerGroup() {
        var topic = new Uuid(0x0123456789abcdefL, 0xfedcba9876543210L);
        key("consumer_epoch_key", new ConsumerGroupMetadataKey().setGroupId("g"));
        value("consumer_epoch", new ConsumerGroupMetadataValue().setEpoch(7).setMetadataHash(-9), 0);
        key("consumer_partitions_key", new ConsumerGroupPartitionMetadataKey().setGroupId("g"));
        value("consumer_partitions", new ConsumerGroupPartitionMetadataValue(), 0);
        key("consumer_member_key", new ConsumerGroupMemberMetadataKey().setGroupId("g").setMemberId("m"));
        var member = new ConsumerGroupMemberMetadataValue().setInstanceId("i").setRackId("r").setClientId("c")
            .setClientHost("/h").setSubscribedTopicNames(List.of("a", "b")).setSubscribedTopicRegex("t.*")
            .setRebalanceTimeoutMs(300000).setServerAssignor("range");
        value("consumer_member", member, 0);
        value("consumer_classic_member", member.setInstanceId(null).setRackId(null).setSubscribedTopicRegex("")
            .setServerAssignor(null).setClassicMemberMetadata(new ConsumerGroupMemberMetadataValue
                .ClassicMemberMetadata().setSessionTimeoutMs(10000).setSupportedProtocols(List.of(
                    new ConsumerGroupMemberMetadataValue.ClassicProtocol().setName("range")
                        .setMetadata(new byte[] {'x'})))), 0);
        key("consumer_target_epoch_key", new ConsumerGroupTargetAssignmentMetadataKey().setGroupId("g"));
        value("consumer_target_epoch", new ConsumerGroupTargetAssignmentMetadataValue().setAssignmentEpoch(6)
            .setAssignmentTimestamp(1700000000123L), 0);
        key("consumer_target_key", new ConsumerGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"));
        value("consumer_target", new ConsumerGroupTargetAssignmentMemberValue().setTopicPartitions(List.of(
            new ConsumerGroupTargetAssignmentMemberValue.TopicPartition().setTopicId(topic)
                .setPartitions(List.of(0, 2)))), 0);
        key("consumer_current_key", new ConsumerGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"));
        var assigned = new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions().setTopicId(topic)
            .setPartitions(List.of(0, 2));
        var revoking = new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions().setTopicId(topic)
            .setPartitions(List.of(1));
        var current = new ConsumerGroupCurrentMemberAssignmentValue().setMemberEpoch(5).setPreviousMemberEpoch(4)
            .setState((byte) 1).setAssignedPartitions(List.of(assigned))
            .setPartitionsPendingRevocation(List.of(revoking));
        value("consumer_current_without_epochs", current, 0);
        assigned.setAssignmentEpochs(List.of(2, 5));
        revoking.setAssignmentEpochs(List.of(3));
        value("consumer_current", current, 0);
        key("consumer_pattern_key", new ConsumerGroupRegularExpressionKey().setGroupId("g")
            .setRegularExpression("t.*"));
        value("consumer_pattern", new ConsumerGroupRegularExpressionValue().setTopics(List.of("t", "t2"))
            .setVersion(12).setTimestamp(1700000000123L), 0);
    }

    public static void main(String[] args) {
        line("offset_key_v0", MessageUtil.toVersionPrefixedByteBuffer((short) 0,
            new LegacyOffsetCommitKey().setGroup("group").setTopic("topic").setPartition(3)));
        line("offset_key_v1", MessageUtil.toCoordinatorTypePrefixedByteBuffer(
            new OffsetCommitKey().setGroup("grüppe").setTopic("topic").setPartition(42)));
        line("group_key_v2", MessageUtil.toCoordinatorTypePrefixedByteBuffer(
            new GroupMetadataKey().setGroup("grüppe")));
        for (int v = 0; v <= 4; v++) {
            var offset = new OffsetCommitValue().setOffset(1234567890123L).setMetadata("note")
                .setCommitTimestamp(1700000000123L);
            if (v >= 3) offset.setLeaderEpoch(5);
            if (v == 1) offset.setExpireTimestamp(1700000600123L);
            if (v == 4) offset.setTopicId(new Uuid(0x0123456789abcdefL, 0xfedcba9876543210L));
            value("offset_value", offset, v);
            value("group_value", group(v), v);
        }
        value("offset_value_no_topic_id", new OffsetCommitValue().setOffset(1).setCommitTimestamp(2), 4);
        value("group_value_empty", new GroupMetadataValue().setProtocolType("consumer").setGeneration(8)
            .setProtocol(null).setLeader(null).setCurrentStateTimestamp(1700000000124L).setMembers(List.of()), 3);
        for (int v = 0; v <= 3; v++) {
            var s = new Subscription(List.of("orders", "paÿments"), ByteBuffer.wrap(new byte[] {1, 2}),
                List.of(new TopicPartition("orders", 1)), 4, java.util.Optional.of("rack"));
            line("subscription_v" + v, ConsumerProtocol.serializeSubscription(s, (short) v));
        }
        consumerGroup();
        for (String id : List.of("", "group", "test_group", "grüppe", "𝄞-clef", "polygenelubricants"))
            System.out.println("partition_of:" + id + " " + id.hashCode() + " "
                + org.apache.kafka.common.utils.Utils.abs(id.hashCode()) % 50);
        shareGroup();
        streamsGroup();
    }

    static void streamsRecord(String name, ApiMessage key, ApiMessage value) {
        key("streams_" + name + "_key", key);
        value("streams_" + name, value, 0);
    }

    static void streamsGroup() {
        streamsRecord("member", new StreamsGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
            new StreamsGroupMemberMetadataValue().setInstanceId("i").setRackId(null).setClientId("c")
                .setClientHost("/h").setRebalanceTimeoutMs(300000).setTopologyEpoch(1).setProcessId("p")
                .setUserEndpoint(new StreamsGroupMemberMetadataValue.Endpoint().setHost("host").setPort(40000))
                .setClientTags(List.of(new StreamsGroupMemberMetadataValue.KeyValue().setKey("zone").setValue("a"))));
        streamsRecord("epoch", new StreamsGroupMetadataKey().setGroupId("g"),
            new StreamsGroupMetadataValue().setEpoch(7).setMetadataHash(-9));
        streamsRecord("target_epoch", new StreamsGroupTargetAssignmentMetadataKey().setGroupId("g"),
            new StreamsGroupTargetAssignmentMetadataValue().setAssignmentEpoch(6)
                .setAssignmentTimestamp(1700000000123L));
        streamsRecord("target", new StreamsGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
            new StreamsGroupTargetAssignmentMemberValue()
                .setActiveTasks(List.of(new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                    .setSubtopologyId("0").setPartitions(List.of(2))))
                .setStandbyTasks(List.of(new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                    .setSubtopologyId("1").setPartitions(List.of(0)))));
        streamsRecord("current", new StreamsGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
            new StreamsGroupCurrentMemberAssignmentValue().setMemberEpoch(5).setPreviousMemberEpoch(4)
                .setState(org.apache.kafka.coordinator.group.streams.MemberState.UNREVOKED_TASKS.value())
                .setActiveTasks(List.of(new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
                    .setSubtopologyId("0").setPartitions(List.of(2)).setAssignmentEpochs(List.of(3))))
                .setStandbyTasksPendingRevocation(List.of(new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
                    .setSubtopologyId("1").setPartitions(List.of(0)).setAssignmentEpochs(List.of(4)))));
        var changelog = new StreamsGroupTopologyValue.TopicInfo().setName("log").setReplicationFactor((short) 3)
            .setTopicConfigs(List.of(new StreamsGroupTopologyValue.TopicConfig().setKey("k").setValue("v")));
        var subtopology = new StreamsGroupTopologyValue.Subtopology().setSubtopologyId("0")
            .setSourceTopics(List.of("t")).setStateChangelogTopics(List.of(changelog))
            .setRepartitionSinkTopics(List.of("out"))
            .setRepartitionSourceTopics(List.of(new StreamsGroupTopologyValue.TopicInfo().setName("in").setPartitions(2)))
            .setCopartitionGroups(List.of(new StreamsGroupTopologyValue.CopartitionGroup()
                .setSourceTopics(List.of((short) 0)).setRepartitionSourceTopics(List.of((short) 0))));
        streamsRecord("topology", new StreamsGroupTopologyKey().setGroupId("g"),
            new StreamsGroupTopologyValue().setEpoch(1).setSubtopologies(List.of(subtopology)));
    }

    static void shareRecord(String name, ApiMessage key, ApiMessage value) {
        line("share_" + name + "_key", MessageUtil.toCoordinatorTypePrefixedByteBuffer(key));
        value("share_" + name, value, 0);
    }

    static void shareGroup() {
        var topic = new Uuid(0x0123456789abcdefL, 0xfedcba9876543210L);
        shareRecord("member", new ShareGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
            new ShareGroupMemberMetadataValue().setRackId(null).setClientId("c").setClientHost("/h")
                .setSubscribedTopicNames(List.of("a", "b")));
        shareRecord("epoch", new ShareGroupMetadataKey().setGroupId("g"),
            new ShareGroupMetadataValue().setEpoch(7).setMetadataHash(-9));
        shareRecord("target_epoch", new ShareGroupTargetAssignmentMetadataKey().setGroupId("g"),
            new ShareGroupTargetAssignmentMetadataValue().setAssignmentEpoch(6).setAssignmentTimestamp(1700000000123L));
        shareRecord("target", new ShareGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
            new ShareGroupTargetAssignmentMemberValue().setTopicPartitions(List.of(
                new ShareGroupTargetAssignmentMemberValue.TopicPartition().setTopicId(topic)
                    .setPartitions(List.of(0, 2)))));
        shareRecord("current", new ShareGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
            new ShareGroupCurrentMemberAssignmentValue().setMemberEpoch(5).setPreviousMemberEpoch(4)
                .setAssignedPartitions(List.of(new ShareGroupCurrentMemberAssignmentValue.TopicPartitions()
                    .setTopicId(topic).setPartitions(List.of(0, 2)))));
        var initializing = new ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo().setTopicId(topic)
            .setTopicName("t").setPartitions(List.of(2));
        shareRecord("state", new ShareGroupStatePartitionMetadataKey().setGroupId("g"),
            new ShareGroupStatePartitionMetadataValue().setInitializingTopics(List.of(initializing))
                .setInitializedTopics(List.of(initializing.duplicate().setPartitions(List.of(0, 1))))
                .setDeletingTopics(List.of(new ShareGroupStatePartitionMetadataValue.TopicInfo()
                    .setTopicId(new Uuid(1, 2)).setTopicName("old"))));
    }
}
