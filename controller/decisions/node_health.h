#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/messages/blocked_queue.h"
#include "common/kafka/messages/degradation.h"

namespace controller {

/// The health that nodes have recently reported to the active controller. Not replicated.
class NodeHealth {
  public:
    static constexpr base::InstantMs max_report_age_ms = 10'000;

    /// A broker whose heartbeats have stopped for `max_sync_age_ms` may have any disk by now.
    explicit NodeHealth(base::InstantMs max_sync_age_ms) : max_sync_age_ms_(max_sync_age_ms) {}

    /// With each heartbeat: how long the broker's syncs take; negative if it doesn't know.
    void report_sync_time(base::BrokerId, int32_t sync_ms, base::InstantMs now);
    /// The median of the other brokers; of two in the middle, the slower.
    std::optional<int32_t> peer_sync_ms(base::BrokerId, base::InstantMs now) const;

    /// Replaces the node's earlier report.
    void report(base::BrokerId, std::vector<kafka::Degradation>, base::InstantMs now);
    /// By node id.
    std::vector<kafka::Degradation> degradations(base::InstantMs now) const;

    /// Replaces the broker's earlier report.
    void report_blocked(base::BrokerId, std::vector<kafka::BlockedQueue>, base::InstantMs now);
    /// By group, topic and partition.
    std::vector<kafka::BlockedQueue> blocked_queues(base::InstantMs now) const;

    /// A limit is kept while its broker is down, because that broker still gets replicas.
    void report_memory_limit(base::BrokerId id, int64_t bytes) { memory_limits_[id] = bytes; }
    const std::map<base::BrokerId, int64_t>& memory_limits() const { return memory_limits_; }

  private:
    template <class T>
    struct Report {
        T value;
        base::InstantMs at = 0;
    };
    template <class T>
    using Lists = std::map<base::BrokerId, Report<std::vector<T>>>;

    template <class T>
    static std::vector<T> recent(const Lists<T>&, base::InstantMs now);

    base::InstantMs max_sync_age_ms_;
    std::map<base::BrokerId, Report<int32_t>> sync_times_;
    Lists<kafka::Degradation> degradations_;
    Lists<kafka::BlockedQueue> blocked_queues_;
    std::map<base::BrokerId, int64_t> memory_limits_;
};

}  // namespace controller
