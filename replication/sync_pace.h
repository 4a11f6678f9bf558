#pragma once
#include <algorithm>
#include <atomic>
#include <chrono>

namespace replication {

/// How far apart the groups of a SyncQueue begin. Each wakes threads of this broker, and of others
/// that hear of it. While threads wait for a processor, fewer and larger groups are quicker; while
/// they do not, a pause is only latency. From any thread.
class SyncPace {
  public:
    static constexpr std::chrono::microseconds slowest{1000};

    /// A shard has heard of a group's end so long after it. Of two at once one may not count.
    void heard_after(std::chrono::microseconds delay) {
        const auto usual = usual_.load(std::memory_order_relaxed);
        usual_.store(usual + (std::min(delay, 2 * slowest) - usual) / kRemembered,
                     std::memory_order_relaxed);
    }
    std::chrono::microseconds interval() const {
        return std::min(kDelays * usual_.load(std::memory_order_relaxed), slowest);
    }

  private:
    static constexpr int kRemembered = 16;  // groups, about
    static constexpr int kDelays = 3;       // of an interval: fewer than a record meets anyway

    std::atomic<std::chrono::microseconds> usual_{};
};

}  // namespace replication
