// A failover test with Kafka's Java client. With moldau on the PATH, run: mvn test

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class FailoverTest {
    @TempDir Path dir;
    Process moldau;
    String bootstrapServers;
    URI api;

    @Test
    @Timeout(60)
    void anOrderIsStoredOnceIfItsLeaderDiesBeforeTheResponse() throws Exception {
        run("aim kill after Produce topic=orders");
        // With enable.idempotence=false, the test fails.
        Map<String, Object> producerConfig = Map.of("bootstrap.servers", bootstrapServers, "enable.idempotence", true);
        try (var producer = new KafkaProducer<>(producerConfig, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", 0, "ann", "tea")).get();
            producer.send(new ProducerRecord<>("orders", 0, "ann", "cup")).get();
        }
        run("disarm"); // fails unless the rule has hit

        var stored = new ArrayList<String>();
        Map<String, Object> consumerConfig = Map.of("bootstrap.servers", bootstrapServers, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(consumerConfig, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            while (!stored.contains("cup")) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> stored.add(record.value()));
            }
        }
        assertEquals(List.of("tea", "cup"), stored);
    }

    @BeforeEach
    void startCluster() throws Exception {
        moldau = new ProcessBuilder("moldau", "local", "start", "--dir", dir.toString(), "--port", "0",
                "--api-port", "0", "-o", "json").redirectError(ProcessBuilder.Redirect.INHERIT).start();
        JsonNode status = new ObjectMapper().createParser(moldau.getInputStream()).readValueAsTree();
        bootstrapServers = String.join(",", status.findValuesAsText("address"));
        api = URI.create(status.get(0).get("api").asText());
    }

    @AfterEach
    void stopCluster() throws Exception {
        moldau.toHandle().destroy(); // unlike Process.destroy(), this leaves its output open while it stops
        moldau.waitFor();
    }

    /** Runs a command of `moldau local`, such as "kill 1". */
    void run(String command) throws Exception {
        var request = HttpRequest.newBuilder(api).POST(HttpRequest.BodyPublishers.ofString(command)).build();
        var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
    }
}
