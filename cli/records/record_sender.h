#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "cli/client/rdkafka.h"
#include "cli/records/input.h"

namespace cli {

/// Copies the record into the producer's queue. Its delivery report carries `opaque`.
rd_kafka_resp_err_t rd_produce(const RdKafka& producer, const std::string& topic,
                               const InputRecord&, void* opaque);

/// The outcome of the records that have been sent.
struct Deliveries {
    int64_t produced = 0;
    int64_t failed = 0;
    std::map<int32_t, int64_t> by_partition;
    rd_kafka_resp_err_t first_error = RD_KAFKA_RESP_ERR_NO_ERROR;
    bool first_failure_has_key = false;
    int64_t first_failed_line = 0;
    /// When the last outcome came, or the last throttle ends.
    std::chrono::steady_clock::time_point progress_at;
};

/// Produces to one topic through a bounded queue. It partitions keys as Java's producer does, and
/// leaves the limit on a record's size to the broker.
class RecordSender {
  public:
    static constexpr size_t max_record_bytes = size_t{256} << 20;

    explicit RecordSender(std::string topic) : topic_(std::move(topic)) {}
    RecordSender(const RecordSender&) = delete;
    RecordSender& operator=(const RecordSender&) = delete;

    base::Status open(RdConfig config);
    /// Records wait in the queue for any time, as under a quota. It gives up only if none has an
    /// outcome for `max_stall`.
    base::Status open_with_stall_timeout(RdConfig config, std::chrono::milliseconds max_stall);
    /// An error once it has given up.
    const base::Status& stall() const { return stall_; }
    /// Blocks while the queue is full.
    base::Status send(const InputRecord& record, int64_t line);
    /// Waits until each record is acknowledged or has failed, at the latest after
    /// message.timeout.ms.
    void flush();
    const Deliveries& deliveries() const { return deliveries_; }

  private:
    /// Serves callbacks for a moment. False once the sender has stalled.
    bool wait(std::chrono::steady_clock::time_point since);
    rd_kafka_resp_err_t enqueue(const InputRecord& record, int64_t line);

    std::string topic_;
    std::optional<std::chrono::milliseconds> max_stall_;
    base::Status stall_;
    Deliveries deliveries_;  // outlives the producer, whose callback updates it
    RdKafka producer_;
};

}  // namespace cli
