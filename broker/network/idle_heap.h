#pragma once
#include <algorithm>
#include <cstdint>
#include <limits>

namespace broker {

/// Decides when to return freed memory to the system: after a burst of large requests, or after
/// other work, such as replication or compaction, has grown the process. That stalls allocations,
/// so it never happens during a burst, or at a steady size. Called about once a second.
class IdleHeap {
  public:
    /// Bytes of large requests since the last time that make a burst, and that end the rest.
    static constexpr uint64_t kBurstBytes = 16u << 20;
    static constexpr uint64_t kRestBytes = 1u << 20;
    /// Growth by this part of the steady size counts, once it has lasted for this many calls.
    static constexpr uint64_t kGrowthDivisor = 16;
    static constexpr uint64_t kGrowthCalls = 5;

    /// By default the size at the first call counts as steady.
    explicit IdleHeap(uint64_t steady_bytes = std::numeric_limits<uint64_t>::max())
        : baseline_(steady_bytes) {}

    /// `taken`: bytes that large requests have taken since the start.
    bool should_return(uint64_t taken, uint64_t resident_bytes) {
        const bool resting = taken - last_ < kRestBytes;
        last_ = taken;
        baseline_ = std::min(baseline_, resident_bytes);
        const uint64_t growth = resident_bytes - baseline_;
        grown_calls_ = growth < baseline_ / kGrowthDivisor ? 0 : grown_calls_ + 1;
        const bool is_due = taken - returned_ >= kBurstBytes || grown_calls_ >= kGrowthCalls;
        if (!resting || !is_due) return false;
        returned_ = taken;
        grown_calls_ = 0;
        // In steps, because the work may free its memory only later.
        baseline_ += growth / 8;
        return true;
    }

  private:
    uint64_t last_ = 0;
    uint64_t returned_ = 0;
    uint64_t baseline_;  // the size that counts as steady
    uint64_t grown_calls_ = 0;
};

}  // namespace broker
