#pragma once
#include <atomic>
#include <cstdint>
#include <mutex>

#include "base/histogram.h"
#include "lab/checker/history.h"

namespace cli::load {

/// How long answers took, in microseconds and exact to a sixteenth.
class Histogram : public base::Histogram {
  public:
    Histogram() : base::Histogram(4) {}
    /// What a share of all took at most; -1: there were none.
    double quantile_ms(double share) const;
};

/// Of acknowledgements, as they come.
class LatencyCounter {
  public:
    void add(int64_t latency_ns);
    /// What came since the last call.
    Histogram take();

  private:
    std::mutex mutex_;
    Histogram lately_;
};

/// What producers see of a partition, as it happens. Other threads look at it meanwhile.
class Tally {
  public:
    void count_sent(int64_t now_ns);
    /// For how long nothing had been acknowledged before; 0 if this is no acknowledgement.
    int64_t count_answer(lab::Phase, int64_t now_ns);

    uint64_t sent() const { return sent_; }
    uint64_t acknowledged() const { return acknowledged_; }
    uint64_t refused() const { return refused_; }
    uint64_t in_doubt() const { return in_doubt_; }
    /// For how long nothing was acknowledged, though something is unanswered; 0: nothing is.
    int64_t still_ns(int64_t now_ns) const;

  private:
    std::atomic<uint64_t> sent_{0}, acknowledged_{0}, refused_{0}, in_doubt_{0};
    std::atomic<int64_t> unanswered_{0};
    /// When something was acknowledged last, or sent after all had been answered.
    std::atomic<int64_t> moved_ns_{0};
};

}  // namespace cli::load
