package moldau;

import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.test.api.ClusterTemplate;
import org.apache.kafka.common.test.api.ClusterTest;
import org.apache.kafka.common.test.api.ClusterTests;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs Kafka's cluster tests. Each argument is a class, or CLASS#METHOD.
 *
 * <p>Several JVMs may get the same arguments: the one that creates a class's folder runs the class. The file "results"
 * there gets a line for each test, with its name and, after a tab, why it failed. The file "done" marks the end.
 */
public final class Main implements TestExecutionListener {
    private static final Path OUTPUT = Path.of(System.getProperty("moldau.output"));

    private final PrintWriter results;

    private Main(PrintWriter results) {
        this.results = results;
    }

    public static void main(String[] arguments) throws IOException {
        List<String> selection = List.of(arguments);
        for (String className : selection.stream().map(name -> name.split("#")[0]).distinct().toList()) {
            Path folder = OUTPUT.resolve(withoutPackage(className));
            if (!folder.toFile().mkdir()) continue;
            try (var results = new PrintWriter(Files.newBufferedWriter(folder.resolve("results")), true);
                 var log = new PrintStream(folder.resolve("jvm.log").toFile())) {
                System.setOut(log);
                System.setErr(log);
                LauncherFactory.create().execute(request(className, selection), new Main(results));
            }
            Files.createFile(folder.resolve("done"));
        }
        System.exit(0); // failed tests leave threads behind
    }

    static String withoutPackage(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    /** For the logs of a test, whose name is CLASS.METHOD. */
    static Path folderOf(String test) {
        return OUTPUT.resolve(test.replace('.', '/'));
    }

    private static LauncherDiscoveryRequest request(String className, List<String> selection) {
        return LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClass(className))
            .filters((PostDiscoveryFilter) test -> FilterResult.includedIf(isSelected(test, selection)))
            // Of the two extensions on the class path, Kafka's own would start Kafka.
            .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
            .configurationParameter("junit.jupiter.extensions.autodetection.include", MoldauExtension.class.getName())
            .build();
    }

    private static boolean isSelected(TestDescriptor test, List<String> selection) {
        if (!(test.getSource().orElse(null) instanceof MethodSource source)) return false;
        Method method = source.getJavaMethod();
        return Stream.of(ClusterTest.class, ClusterTests.class, ClusterTemplate.class)
                .anyMatch(annotation -> isAnnotated(method, annotation))
            && (selection.contains(source.getClassName())
                || selection.contains(source.getClassName() + "#" + method.getName()));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        // A method fails as a whole if its configurations can't be generated.
        String name = test.isContainer() && test.getSource().orElse(null) instanceof MethodSource method
            ? withoutPackage(method.getClassName()) + "." + method.getMethodName() : test.getDisplayName();
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            Throwable failure = result.getThrowable().orElseThrow();
            results.println(name + "\t" + summary(failure));
            try (var trace = new PrintWriter(Files.createDirectories(folderOf(name)).resolve("failure").toFile())) {
                failure.printStackTrace(trace);
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
        } else if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL && test.isTest()) {
            results.println(name + "\t");
        }
    }

    /** The failure and its causes, in one line. */
    private static String summary(Throwable failure) {
        List<String> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause())
            causes.add(cause.getClass().getSimpleName() + ": " + cause.getMessage());
        return String.join("; ", causes).replaceAll("\\s+", " ");
    }
}
