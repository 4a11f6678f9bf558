#pragma once
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/lab/cluster/leaders.h"

namespace lab {

/// Polls every broker for Metadata several times a second. Each has its own thread, so a broker
/// that hangs does not hide the others' responses. It works with any cluster that speaks Kafka's
/// protocol.
class Watch {
  public:
    using Broker = kafka::MetadataResponse::MetadataResponseBroker;

    /// Watches `topic`, which has `partitions` partitions, on all `brokers`.
    Watch(const cli::Access&, const std::vector<Broker>& brokers, const std::string& topic,
          size_t partitions);
    ~Watch();
    Watch(const Watch&) = delete;

    /// Watches another cluster from now on, whose leader epochs are unrelated.
    void move_to(const std::vector<Broker>& brokers);

    /// The current state of each partition.
    std::vector<PartitionState> now() const;

    struct Change {
        int64_t at_ns = 0;  // on the monotonic clock
        PartitionState state;
    };
    /// Each partition's changes, in order.
    std::vector<std::vector<Change>> changes() const;
    /// Each partition's states after `at_ns`, in order.
    std::vector<std::vector<PartitionState>> since(int64_t at_ns) const;
    /// The first time after `after_ns` at which a partition had lost one of these brokers, if any.
    /// `before` has the partitions' states at `after_ns`.
    std::optional<int64_t> missed_at(const std::vector<int32_t>& brokers,
                                     const std::vector<PartitionState>& before,
                                     int64_t after_ns) const;
    /// The time since which a broker has responded to every request. Returns nullopt if it is not
    /// responding, or its last response is not later than `also_after_ns`.
    std::optional<int64_t> responding_since(int32_t broker, int64_t also_after_ns = 0) const;

  private:
    struct Response {
        int64_t since_ns = 0, at_ns = 0;  // the first response since a failure, and the latest
        std::vector<PartitionState> partitions;
    };

    void start_polling(const std::vector<Broker>&);
    void stop_polling();
    void poll(const Broker&);
    void on_response(int32_t broker, const kafka::MetadataResponse&);
    void forget(int32_t broker);
    void record_changes();  // requires the mutex

    const cli::Access access_;
    const std::string topic_;
    std::atomic<bool> end_{false};
    mutable std::mutex mutex_;               // guards the members below
    std::map<int32_t, Response> responses_;  // only of brokers that are responding
    std::vector<std::vector<Change>> changes_;
    std::vector<std::thread> threads_;
};

}  // namespace lab
