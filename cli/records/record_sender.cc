#include "cli/records/record_sender.h"

#include <algorithm>

namespace cli {
namespace {

void note_progress(Deliveries& deliveries, int delay_ms) {
    deliveries.progress_at =
        std::max(deliveries.progress_at,
                 std::chrono::steady_clock::now() + std::chrono::milliseconds(delay_ms));
}

void note_throttle(rd_kafka_t* /*producer*/, const char* /*broker*/, int32_t /*id*/,
                   int throttle_ms, void* opaque) {
    note_progress(*static_cast<Deliveries*>(opaque), throttle_ms);
}

void count_delivery(rd_kafka_t* /*producer*/, const rd_kafka_message_t* message, void* opaque) {
    Deliveries& deliveries = *static_cast<Deliveries*>(opaque);
    note_progress(deliveries, 0);
    if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
        ++deliveries.produced;
        ++deliveries.by_partition[message->partition];
    } else if (deliveries.failed++ == 0) {
        deliveries.first_error = message->err;
        deliveries.first_failure_has_key = message->key != nullptr;
        deliveries.first_failed_line = reinterpret_cast<intptr_t>(message->_private);
    }
}

const char* data_or_null(const std::optional<std::string>& bytes) {
    return bytes ? bytes->data() : nullptr;
}

size_t size_or_zero(const std::optional<std::string>& bytes) { return bytes ? bytes->size() : 0; }

}  // namespace

base::Status RecordSender::open(RdConfig config) {
    constexpr size_t max_bytes = max_record_bytes + (1 << 20);  // allows for the framing
    config.set("partitioner", "murmur2_random")
        .set("message.max.bytes", std::to_string(max_bytes))
        .set("queue.buffering.max.kbytes", std::to_string(max_bytes >> 10));
    rd_kafka_conf_set_opaque(config.raw(), &deliveries_);
    rd_kafka_conf_set_dr_msg_cb(config.raw(), count_delivery);
    ASSIGN_OR_RETURN(producer_, std::move(config).make(RD_KAFKA_PRODUCER));
    return base::ok();
}

base::Status RecordSender::open_with_stall_timeout(RdConfig config,
                                                   std::chrono::milliseconds max_stall) {
    max_stall_ = max_stall;
    config.set("message.timeout.ms", "0");
    rd_kafka_conf_set_throttle_cb(config.raw(), note_throttle);
    return open(std::move(config));
}

bool RecordSender::wait(std::chrono::steady_clock::time_point since) {
    constexpr int pause_ms = 100;
    rd_kafka_poll(producer_.get(), pause_ms);
    const auto idle = std::chrono::steady_clock::now() - std::max(since, deliveries_.progress_at);
    if (max_stall_ && idle > *max_stall_)
        stall_ = absl::DeadlineExceededError("no record was acknowledged within --timeout");
    return stall_.ok();
}

base::Status RecordSender::send(const InputRecord& record, int64_t line) {
    rd_kafka_resp_err_t error = enqueue(record, line);
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL)
        for (const auto since = std::chrono::steady_clock::now();
             error == RD_KAFKA_RESP_ERR__QUEUE_FULL && wait(since);)
            error = enqueue(record, line);
    rd_kafka_poll(producer_.get(), 0);
    RETURN_IF_ERROR(stall_);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR ? base::ok() : rd_failure(error, "can't send it");
}

void RecordSender::flush() {
    const auto since = std::chrono::steady_clock::now();
    while (max_stall_ && rd_kafka_outq_len(producer_.get()) > 0)
        if (!wait(since)) return;
    rd_kafka_flush(producer_.get(), -1);
}

rd_kafka_resp_err_t RecordSender::enqueue(const InputRecord& record, int64_t line) {
    void* const opaque = reinterpret_cast<void*>(line);  // NOLINT(performance-no-int-to-ptr)
    return rd_produce(producer_, topic_, record, opaque);
}

rd_kafka_resp_err_t rd_produce(const RdKafka& producer, const std::string& topic,
                               const InputRecord& record, void* opaque) {
    RdHeaders headers(record.headers.empty() ? nullptr
                                             : rd_kafka_headers_new(record.headers.size()));
    for (const auto& [name, value] : record.headers)
        rd_kafka_header_add(headers.get(), name.data(), static_cast<ssize_t>(name.size()),
                            data_or_null(value), static_cast<ssize_t>(size_or_zero(value)));
    const int32_t partition = record.partition.value_or(RD_KAFKA_PARTITION_UA);
    const int64_t timestamp = record.timestamp.value_or(0);  // 0: now
    char* const value = const_cast<char*>(data_or_null(record.value));
    const size_t value_size = size_or_zero(record.value);
    const char* const key = data_or_null(record.key);
    const size_t key_size = size_or_zero(record.key);
    const rd_kafka_resp_err_t error = rd_kafka_producev(
        producer.get(), RD_KAFKA_V_TOPIC(topic.c_str()), RD_KAFKA_V_PARTITION(partition),
        RD_KAFKA_V_TIMESTAMP(timestamp), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
        RD_KAFKA_V_VALUE(value, value_size), RD_KAFKA_V_KEY(key, key_size),
        RD_KAFKA_V_HEADERS(headers.get()), RD_KAFKA_V_OPAQUE(opaque), RD_KAFKA_V_END);
    // The message owns them now.
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) static_cast<void>(headers.release());
    return error;
}

}  // namespace cli
