#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "moldau/cluster.h"
#include "moldau/error.h"
#include "moldau/record.h"

namespace client {
struct ShareDelivery;
class ShareReader;
}  // namespace client

namespace moldau {

/// A record that is locked for one ShareConsumer. Its views are valid as long as it or a copy of it
/// exists.
struct ShareRecord : Record {
    std::string_view topic;
    int32_t partition = -1;
    int32_t delivery_count = 0;  // 1: the first delivery
    /// Owns the memory of the views.
    std::shared_ptr<const client::ShareDelivery> delivery;
};

enum class AcknowledgeType : uint8_t {
    accept = 1,   // processed
    release = 2,  // deliver it again, up to the group's share.delivery.count.limit
    reject = 3,   // never deliver it again; it goes to the group's dead-letter topic, if any
    renew = 4,    // still being processed: restart its lock, and acknowledge it again later
};

/// The outcome of one acknowledge().
struct AcknowledgeResult {
    std::string topic;
    int32_t partition = -1;
    int64_t offset = -1;
    AcknowledgeType type = AcknowledgeType::accept;
    /// Empty if the acknowledgement took effect. With network_exception or request_timed_out it may
    /// have. Otherwise the record is delivered again, as if it had been released.
    std::optional<Error> error = {};
};

struct ShareConsumerOptions {
    /// The share group; required. Its configs determine where it starts in a partition
    /// (share.auto.offset.reset, by default at the end), and how records are retried.
    std::string group = {};
    /// Max records per poll(). All of them must be acknowledged within lock_timeout().
    int32_t max_poll_records = 500;
};

/// Reads topics as a queue (KIP-932). The members of a share group, which may use any Kafka client,
/// read the same partitions, and each record is locked for one of them at a time:
///
///     moldau::ShareConsumer consumer(cluster, {.group = "mailers"});
///     consumer.subscribe({"mails"});
///     while (true) {
///         for (const auto& mail : consumer.poll())
///             consumer.acknowledge(mail, send(mail) ? moldau::AcknowledgeType::accept
///                                                   : moldau::AcknowledgeType::release);
///         consumer.commit();
///     }
///
/// A record that is not acknowledged is delivered again once its lock expires or its consumer
/// closes. Not thread-safe: use it from one thread at a time. It starts no thread.
class ShareConsumer {
  public:
    /// Throws if an option is invalid.
    ShareConsumer(const Cluster&, const ShareConsumerOptions&);
    /// Calls close().
    ~ShareConsumer();
    ShareConsumer(const ShareConsumer&) = delete;
    ShareConsumer& operator=(const ShareConsumer&) = delete;

    /// Sets the topics to read; the next poll() joins the group. A topic that does not exist is
    /// read once it is created. Ends an earlier subscription as close() does.
    void subscribe(const std::vector<std::string>& topics);

    /// Sends pending acknowledgements, and returns records as soon as any are available, or none
    /// once `timeout` has elapsed. Throws if the group or a topic can't be read, which releases
    /// this consumer's records; the next call joins again.
    std::vector<ShareRecord> poll(std::chrono::milliseconds timeout = std::chrono::seconds(1));

    /// Sets the outcome of a record, which the next commit(), poll() or close() sends. Until then,
    /// another call for the same record replaces it.
    void acknowledge(const ShareRecord&, AcknowledgeType = AcknowledgeType::accept);

    /// Sends pending acknowledgements, waits up to `timeout` until they are stored, and returns the
    /// result of each. Before them come the failures, up to 10,000, of those that poll() has sent
    /// since the last commit(). Reports failures only in its result.
    std::vector<AcknowledgeResult> commit(
        std::chrono::milliseconds timeout = std::chrono::seconds(30));

    /// How long a record stays locked after its delivery or renewal. Empty before the first record.
    std::optional<std::chrono::milliseconds> lock_timeout() const;

    /// Sends pending acknowledgements, releases all other records, and leaves the group. Waits up
    /// to three seconds. To learn the results, call commit() first.
    void close();

  private:
    std::unique_ptr<client::ShareReader> reader_;
};

}  // namespace moldau
