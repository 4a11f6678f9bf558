#include "cli/lab/faults/bulk.h"

#include <chrono>

#include "cli/client/rdkafka.h"
#include "cli/cluster/topics.h"
#include "cli/lab/checker/imitation.h"
#include "common/config/balancer_options.h"

namespace lab {
namespace {

/// Small enough to go through the journal.
constexpr size_t bulk_value_bytes = 100'000;

struct Burst {
    std::string topic;
    int32_t partitions = 1;
    uint64_t records = 0;
    uint64_t max_in_flight = 0;  // records
};

struct Deliveries {
    uint64_t acknowledged = 0;
    rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
};

base::Result<cli::RdKafka> make_bulk_producer(const cli::Common& clients, Deliveries& deliveries) {
    cli::RdConfig config(clients);
    rd_kafka_conf_set_opaque(config.raw(), &deliveries);
    rd_kafka_conf_set_dr_msg_cb(config.raw(),
                                [](rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
                                    auto& to = *static_cast<Deliveries*>(opaque);
                                    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR)
                                        to.error = message->err;
                                    else ++to.acknowledged;
                                });
    return std::move(config).make(RD_KAFKA_PRODUCER);
}

base::Result<uint64_t> count_stored(rd_kafka_t* client, const Burst& burst) {
    constexpr int timeout_ms = 30'000;
    uint64_t out = 0;
    for (int32_t partition = 0; partition < burst.partitions; ++partition) {
        int64_t start = 0, end = 0;
        const auto error = rd_kafka_query_watermark_offsets(client, burst.topic.c_str(), partition,
                                                            &start, &end, timeout_ms);
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR)
            return cli::rd_failure(error, "can't get the end offsets of " + burst.topic);
        out += static_cast<uint64_t>(end);
    }
    return out;
}

base::Status produce_burst(const cli::Common& clients, const Burst& burst,
                           base::Function<bool()>& interrupted) {
    base::Bytes value(bulk_value_bytes);
    imitate_formats(value, dense_frames);
    Deliveries deliveries;
    ASSIGN_OR_RETURN(const cli::RdKafka client, make_bulk_producer(clients, deliveries));
    const auto partitions = static_cast<uint64_t>(burst.partitions);
    // librdkafka fails a record after five minutes.
    for (uint64_t sent = 0; deliveries.acknowledged < burst.records;) {
        if (interrupted()) return absl::CancelledError("interrupted");
        if (deliveries.error != RD_KAFKA_RESP_ERR_NO_ERROR)
            return absl::OutOfRangeError(base::message(
                cli::rd_failure(deliveries.error, "a record for " + burst.topic + " failed")));
        if (sent == burst.records || sent - deliveries.acknowledged == burst.max_in_flight) {
            constexpr int poll_ms = 50;
            rd_kafka_poll(client.get(), poll_ms);
            continue;
        }
        const auto partition = static_cast<int32_t>(sent++ % partitions);
        // NOLINTBEGIN: librdkafka's variadic interface
        deliveries.error = rd_kafka_producev(
            client.get(), RD_KAFKA_V_TOPIC(burst.topic.c_str()), RD_KAFKA_V_PARTITION(partition),
            RD_KAFKA_V_VALUE(value.data(), value.size()), RD_KAFKA_V_END);
        // NOLINTEND
    }
    ASSIGN_OR_RETURN(const uint64_t stored, count_stored(client.get(), burst));
    if (stored == burst.records) return base::ok();
    return absl::OutOfRangeError(std::to_string(burst.records) + " records were sent to " +
                                 burst.topic + ", and " + std::to_string(stored) + " are stored");
}

base::Status send_burst(const cli::Common& clients, const Burst& burst,
                        base::Function<bool()>& interrupted) {
    const auto connect = [&] {
        constexpr std::chrono::seconds timeout{60};
        return cli::KafkaClient::connect(clients, std::chrono::steady_clock::now() + timeout);
    };
    ASSIGN_OR_RETURN(cli::KafkaClient before, connect());
    // The producer is not idempotent, so a leader change could duplicate its batches in flight.
    const cli::NewTopic topic{.name = burst.topic,
                              .partitions = burst.partitions,
                              .configs = {{config::balancer_mode, "off"}}};
    RETURN_IF_ERROR(cli::create_topic(before, topic, true).status());
    RETURN_IF_ERROR(before.retry([&] { return cli::check_topic_ready(before, topic.name); }));
    RETURN_IF_ERROR(produce_burst(clients, burst, interrupted));
    ASSIGN_OR_RETURN(cli::KafkaClient after, connect());
    return cli::find_and_delete_topic(after, topic.name, kafka::Disposal::erase).status();
}

}  // namespace

base::Status send_bulk(const cli::Common& clients, const std::string& topic, uint64_t bytes,
                       base::Function<bool()>& interrupted) {
    const uint64_t records = (bytes + bulk_value_bytes - 1) / bulk_value_bytes;
    return send_burst(clients, {.topic = topic, .records = records, .max_in_flight = records},
                      interrupted);
}

base::Status send_imitations(const cli::Common& clients, const std::string& topic,
                             base::Function<bool()>& interrupted) {
    // 80 MB for a journal of 64 MiB. A sync of more than one record would bypass it.
    return send_burst(clients,
                      {.topic = topic, .partitions = 16, .records = 800, .max_in_flight = 8},
                      interrupted);
}

}  // namespace lab
