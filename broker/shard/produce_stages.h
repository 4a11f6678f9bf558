#pragma once
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/histogram.h"

namespace broker::metrics {

/// When a batch reached each point of its way.
struct ProduceTimes {
    using Time = std::chrono::steady_clock::time_point;

    Time began = {};
    Time append_began = {};
    Time appended = {};
    Time synced = {};  // unset if it did not wait for this broker's disk; max() if it failed first
    Time committed = {};
    Time returned = {};  // to the shard of its connection
    bool waited_for_replicas = false;
};

/// How long batches spent in each stage, in microseconds. A stage counts only the batches that
/// passed through it. Pure.
class ProduceStages {
  public:
    static constexpr std::array<std::string_view, 5> names = {"queue", "append", "sync",
                                                              "followers", "response"};

    void add(const ProduceTimes&);
    void add(const ProduceStages& other);
    /// `stage`: an index of `names`.
    const base::Histogram& of(size_t stage) const { return stages_.at(stage); }

  private:
    enum Stage : uint8_t { queue, append, sync, followers, response };

    void add(Stage, ProduceTimes::Time from, ProduceTimes::Time to);

    std::array<base::Histogram, names.size()> stages_{base::Histogram(3), base::Histogram(3),
                                                      base::Histogram(3), base::Histogram(3),
                                                      base::Histogram(3)};
};

}  // namespace broker::metrics
