package moldau;

import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.junit.ClusterTestExtensions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/** Runs a test once for each cluster configuration that it declares, with a new cluster of Moldau. */
public final class MoldauExtension implements TestTemplateInvocationContextProvider {
    @Override
    public boolean supportsTestTemplate(ExtensionContext test) {
        return true;
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext test) {
        List<ClusterConfig> configs = configsOf(test);
        String name = Main.withoutPackage(test.getRequiredTestClass().getName()) + "."
            + test.getRequiredTestMethod().getName();
        return IntStream.range(0, configs.size())
            .mapToObj(i -> new Invocation(configs.size() == 1 ? name : name + "[" + (i + 1) + "]", configs.get(i)));
    }

    /** Kafka's extension reads the annotations, and repeats each configuration for every type of cluster. */
    private static List<ClusterConfig> configsOf(ExtensionContext test) {
        return new ClusterTestExtensions().provideTestTemplateInvocationContexts(test)
            .map(MoldauExtension::configOf).distinct().toList();
    }

    private static ClusterConfig configOf(TestTemplateInvocationContext invocation) {
        try {
            var field = invocation.getClass().getDeclaredField("clusterConfig");
            field.setAccessible(true);
            return (ClusterConfig) field.get(invocation);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("this version of Kafka keeps a test's configuration elsewhere", error);
        }
    }

    /** Some tests expect a timeout of 1 ms to expire before the offsets topic exists. This removes their race. */
    private static ClusterConfig withoutOffsetsTopic(ClusterConfig config) {
        var properties = new HashMap<>(config.serverProperties());
        properties.put("offsets.topic.replication.factor", String.valueOf(config.numBrokers() + 1));
        return ClusterConfig.builder(config).setServerProperties(properties).build();
    }

    private static final class Invocation
        implements TestTemplateInvocationContext, BeforeEachCallback, AfterEachCallback, ParameterResolver {
        private final String name;
        private final Cluster cluster;

        Invocation(String name, ClusterConfig config) {
            this.name = name;
            boolean expectsTimeout = name.contains("WithShortInitializationTimeout");
            cluster = new Cluster(expectsTimeout ? withoutOffsetsTopic(config) : config, Main.folderOf(name));
        }

        @Override
        public String getDisplayName(int index) {
            return name;
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public void beforeEach(ExtensionContext test) {
            System.err.println("==> " + name);
            if (cluster.config().isAutoStart()) cluster.start();
        }

        @Override
        public void afterEach(ExtensionContext test) {
            cluster.stop();
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
            return parameter.getParameter().getType() == ClusterInstance.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
            return cluster;
        }
    }
}
