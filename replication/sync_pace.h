#pragma once
#include <algorithm>
#include <chrono>
#include <cstddef>

namespace replication {

/// Chooses the interval between the starts of a SyncQueue's groups. Each group flushes the disk,
/// and wakes threads on this broker and on its peers. When many partitions sync all the time, fewer
/// and larger groups are faster. When few do, their clients probably wait for each response before
/// they send more, and a pause would only add latency. Pure.
class SyncPace {
  public:
    static constexpr std::chrono::microseconds max_interval{2000};

    void record_group(size_t syncs, std::chrono::microseconds elapsed) {
        const auto counted = static_cast<double>(std::min(syncs, 2 * min_group_size));
        average_size_ += (counted - average_size_) / window;
        average_time_ += (std::min(elapsed, max_interval) - average_time_) / window;
    }
    bool has_large_groups() const { return average_size_ >= min_group_size; }
    /// Leaves the disk idle for about as long as a group takes, so a fast disk is not held back.
    std::chrono::microseconds interval() const {
        if (!has_large_groups()) return {};
        return std::min(2 * average_time_, max_interval);
    }

  private:
    static constexpr int window = 16;  // of the moving averages, in groups
    static constexpr size_t min_group_size = 3;

    double average_size_ = 0;
    std::chrono::microseconds average_time_{};
};

}  // namespace replication
