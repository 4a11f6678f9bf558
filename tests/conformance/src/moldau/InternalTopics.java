package moldau;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.CreateTopicsResult.TopicMetadataAndConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/** Many tests begin by creating a coordinator's topic. Moldau rejects that, and creates it on FindCoordinator. */
final class InternalTopics {
    private static final Map<String, CoordinatorType> COORDINATORS = Map.of(
        Topic.GROUP_METADATA_TOPIC_NAME, CoordinatorType.GROUP,
        Topic.TRANSACTION_STATE_TOPIC_NAME, CoordinatorType.TRANSACTION,
        Topic.SHARE_GROUP_STATE_TOPIC_NAME, CoordinatorType.SHARE);
    /** Valid for each type: share coordinators require GROUP:TOPIC_ID:PARTITION. */
    private static final String ANY_KEY = "any:AAAAAAAAAAEAAAAAAAAAAQ:0";

    private InternalTopics() {}

    /** Returns an admin client that sends FindCoordinator instead of such a request. */
    static Admin creatableBy(Admin admin, Cluster cluster) {
        return (Admin) Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class},
            (proxy, method, arguments) -> {
                if (method.getName().equals("createTopics") && arguments[0] instanceof Collection<?> topics
                    && topics.size() == 1 && topics.iterator().next() instanceof NewTopic topic
                    && COORDINATORS.containsKey(topic.name())) {
                    var created = KafkaFuture.completedFuture(create(topic.name(), cluster));
                    return new CreateTopicsResult(Map.of(topic.name(), created)) {};
                }
                try {
                    return method.invoke(admin, arguments);
                } catch (InvocationTargetException error) {
                    throw error.getCause();
                }
            });
    }

    private static TopicMetadataAndConfig create(String topic, Cluster cluster) throws IOException {
        var request = new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
            .setKeyType(COORDINATORS.get(topic).id()).setCoordinatorKeys(List.of(ANY_KEY))).build();
        Node broker = cluster.runningBroker();
        cluster.await(topic + " has a coordinator", () ->
            broker.<FindCoordinatorResponse>send(request).coordinators().get(0).errorCode() == 0
            && broker.metadata().data().topics().find(topic) != null);
        var created = broker.metadata().data().topics().find(topic);
        return new TopicMetadataAndConfig(created.topicId(), created.partitions().size(),
            created.partitions().get(0).replicaNodes().size(), new Config(List.of()));
    }
}
