#pragma once
#include <cstdint>
#include <deque>
#include <limits>
#include <optional>

namespace replication {

/// Finds the highest rate of background I/O that does not slow this broker's produces. Pure. See
/// docs/decisions/0058-background-work-follows-produce-latency.md.
class BackgroundRate {
  public:
    static constexpr int64_t kDefaultMinBytesPerSecond = 4 << 20;

    enum class Work : uint8_t {
        deferrable,  // moves, compaction and the scrub
        repair,      // the catch-up of a replica that has fallen out of the ISR
    };
    explicit BackgroundRate(Work work = Work::deferrable) : work_(work) {
        set_min_bytes_per_s(kDefaultMinBytesPerSecond);
    }

    struct Interval {
        int64_t duration_ms = 0;
        int64_t produces = 0;
        int64_t produce_mean_us = 0;
        int64_t background_bytes = 0;
    };

    void set_min_bytes_per_s(int64_t);
    void update(const Interval&);
    /// Nullopt if there is no limit, because nothing is being produced.
    std::optional<int64_t> bytes_per_s() const;

  private:
    static constexpr int64_t kIdleAfterMs = 2000;

    void add_baseline_sample(int64_t mean_us);
    int64_t baseline_us(size_t percentile) const;
    int64_t tolerated_mean_us(int64_t usual_us, int64_t produces) const;
    bool is_noise(int64_t mean_us) const;
    void slow_down(double used);
    void speed_up(double used);

    const Work work_;
    double min_rate_ = 0;
    double rate_ = 0;
    int slow_intervals_ = 0;  // in a row
    /// The rate grows quickly up to this, and slowly beyond.
    double safe_rate_ = std::numeric_limits<double>::infinity();
    int64_t idle_ms_ = kIdleAfterMs;
    std::deque<int64_t> baseline_us_;  // of recent intervals with little background work
};

}  // namespace replication
