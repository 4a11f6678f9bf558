#pragma once
#include <algorithm>
#include <cstddef>

#include "common/base/time.h"

namespace broker {

/// Limits the bytes that one producer has in flight (appended, but without a response) to about the
/// bytes completed for it in the last half second. Its backlog therefore takes about that long to
/// replicate, however slow followers or disks are, and the limit doubles with each round trip while
/// they keep up. Pure. See docs/decisions/0026-producers-go-at-the-pace-of-replication.md.
class ProduceWindow {
  public:
    /// Small requests are pipelined from the start. On a slow link every producer adds this much to
    /// the backlog, behind which all others wait.
    static constexpr size_t kMinBytes = 64 << 10;
    /// Bounds the backlog when replication slows down suddenly.
    static constexpr size_t kMaxBytes = 16 << 20;
    /// Completed bytes count in this period and the next.
    static constexpr base::InstantMs kPeriodMs = 250;

    /// Whether another request, of any size, may begin. If not, one is in flight: retry when it
    /// completes.
    bool admits(base::InstantMs now) const {
        const auto period = now / kPeriodMs;
        const size_t recent = completed_in(period) + completed_in(period - 1);
        return in_flight_ < std::min(kMinBytes + recent, kMaxBytes);
    }
    void begin(size_t bytes) { in_flight_ += bytes; }
    void complete(size_t bytes, base::InstantMs now) {
        in_flight_ -= bytes;
        const auto period = now / kPeriodMs;
        previous_ = completed_in(period - 1);
        current_ = completed_in(period) + bytes;
        period_ = period;
    }

  private:
    size_t completed_in(int64_t period) const {
        return period == period_ ? current_ : period == period_ - 1 ? previous_ : 0;
    }

    size_t in_flight_ = 0;
    int64_t period_ = 0;   // of the last completion
    size_t current_ = 0;   // bytes completed in period_
    size_t previous_ = 0;  // and in the one before
};

}  // namespace broker
