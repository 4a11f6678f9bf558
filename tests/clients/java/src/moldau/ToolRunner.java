package moldau;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.internals.Exit;

/** Runs Kafka's command-line tools in one JVM. Each line of input is a request in JSON, and gets a response. */
public final class ToolRunner {
    public record Request(String main, String[] arguments, String stdin) {}

    public record Response(int code, String stdout, String stderr) {}

    private static final ByteArrayOutputStream STDOUT = new ByteArrayOutputStream();
    private static final ByteArrayOutputStream STDERR = new ByteArrayOutputStream();

    public static void main(String[] arguments) throws Exception {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintStream responses = System.out;
        System.setOut(capture(STDOUT));
        System.setErr(capture(STDERR));
        ObjectMapper json = new ObjectMapper();
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            responses.writeBytes(json.writeValueAsBytes(run(json.readValue(line, Request.class))));
            responses.println();
        }
        System.exit(0);
    }

    private static PrintStream capture(ByteArrayOutputStream buffer) {
        return new PrintStream(buffer, true, UTF_8) {
            @Override
            public void close() {} // the next tool uses it too
        };
    }

    private static Response run(Request request) throws ReflectiveOperationException {
        STDOUT.reset();
        STDERR.reset();
        System.setIn(new ByteArrayInputStream(request.stdin().getBytes(UTF_8)));
        List<Runnable> shutdownHooks = new ArrayList<>();
        Exit.setShutdownHookAdder((name, hook) -> shutdownHooks.add(hook));
        // A tool may catch the error and exit again. A process would have ended with the first code.
        List<Integer> codes = new ArrayList<>();
        Exit.setExitProcedure((code, message) -> {
            codes.add(code);
            throw new Error("exit " + code);
        });
        try {
            Class.forName(request.main()).getMethod("main", String[].class).invoke(null, (Object) request.arguments());
            codes.add(0);
        } catch (InvocationTargetException error) {
            if (codes.isEmpty()) {
                error.getCause().printStackTrace();
                codes.add(1);
            }
        }
        shutdownHooks.forEach(Runnable::run);
        return new Response(codes.get(0), STDOUT.toString(UTF_8), STDERR.toString(UTF_8));
    }
}
