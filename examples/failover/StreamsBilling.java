import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;

/**
 * Turns each order into exactly one invoice, with Kafka Streams.
 *
 * <pre>moldau lab test --input orders --output invoices -- java -cp "libs/*" StreamsBilling.java</pre>
 */
public class StreamsBilling {
    public static void main(String[] arguments) {
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String())).to("invoices");
        var streams = new KafkaStreams(builder.build(), new StreamsConfig(Map.of(
                "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
                "application.id", "billing",
                "processing.guarantee", "exactly_once_v2")));
        streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.REPLACE_THREAD);
        streams.start();
    }
}
