#pragma once
#include <atomic>
#include <cstdint>
#include <mutex>

#include "cli/lab/checker/history.h"
#include "common/base/histogram.h"

namespace lab::load {

/// Durations in microseconds, with a precision of one sixteenth.
class Histogram : public base::Histogram {
  public:
    Histogram() : base::Histogram(4) {}
    /// The duration that `share` of the samples don't exceed, or -1 if there are none.
    double quantile_ms(double share) const;
};

/// Collects latencies from several threads.
class LatencyCounter {
  public:
    void add(int64_t latency_ns);
    /// Returns the samples since the last call.
    Histogram take();

  private:
    std::mutex mutex_;
    Histogram recent_;
};

/// The producers' live counters for a partition. Other threads read them concurrently.
class Tally {
  public:
    void count_sent(int64_t now_ns);
    /// Returns the length of the stall that this acknowledgement ends, or 0 for another outcome.
    int64_t count_response(Phase, int64_t now_ns);

    uint64_t sent() const { return sent_; }
    uint64_t acknowledged() const { return acknowledged_; }
    uint64_t refused() const { return refused_; }
    uint64_t in_doubt() const { return in_doubt_; }
    /// How long values have been pending without any acknowledgement; 0 if none is pending.
    int64_t stall_ns(int64_t now_ns) const;

  private:
    std::atomic<uint64_t> sent_{0}, acknowledged_{0}, refused_{0}, in_doubt_{0};
    std::atomic<int64_t> pending_{0};
    /// The time of the last acknowledgement, or of a later send while nothing was pending.
    std::atomic<int64_t> progress_ns_{0};
};

}  // namespace lab::load
