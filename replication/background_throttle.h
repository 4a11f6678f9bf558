#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "common/base/time.h"
#include "common/io/shard.h"
#include "replication/background_rate.h"

namespace replication {

/// Spaces out the background I/O of a broker, so that it keeps to one BackgroundRate for repair,
/// and to another for all other work.
class BackgroundThrottle {
  public:
    explicit BackgroundThrottle(size_t shard_count) : by_shard_(shard_count) {}

    // On that shard:

    void record_produce(const io::Shard& shard, std::chrono::microseconds latency) {
        by_shard_[shard.index()].add({1, latency.count()});
    }
    /// Call a few times a second. The first shard's call adjusts the rate.
    void tick(const io::Shard&);

    // From any thread:

    /// Counts a step of background work, and returns the earliest time for the caller's next one.
    base::InstantMs spend(uint64_t bytes, base::InstantMs now);
    /// Like spend(), but waits for no other kind of work: a partition is under-replicated
    /// meanwhile, or is being moved.
    base::InstantMs spend_on_catch_up(BackgroundRate::Work, uint64_t bytes, base::InstantMs now);
    /// Nullopt if there is no limit.
    std::optional<int64_t> bytes_per_s(
        BackgroundRate::Work = BackgroundRate::Work::deferrable) const;
    void set_min_bytes_per_s(int64_t);

  private:
    struct alignas(64) Produces {
        int64_t count = 0;
        int64_t total_us = 0;

        void add(const Produces& other) {
            count += other.count;
            total_us += other.total_us;
        }
    };

    void end_interval(base::InstantMs now);
    /// Advances `paid_until_ms` by the time that the bytes take, and returns it. Requires the
    /// mutex.
    static base::InstantMs charge(const BackgroundRate&, double& paid_until_ms, uint64_t bytes,
                                  base::InstantMs now);

    std::vector<Produces> by_shard_;
    mutable std::mutex mutex_;  // guards the rest
    BackgroundRate rate_;
    BackgroundRate repair_rate_{BackgroundRate::Work::repair};
    std::optional<base::InstantMs> interval_began_;
    Produces interval_produces_;
    int64_t interval_bytes_ = 0;
    double paid_until_ms_ = 0;  // for all work but repair
    double move_paid_until_ms_ = 0;
    double repair_paid_until_ms_ = 0;
};

}  // namespace replication
