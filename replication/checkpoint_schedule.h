#pragma once
#include <cstdint>
#include <cstdlib>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace replication {

/// Decides when a partition stores a checkpoint: if it has changed, and at most every five seconds.
/// Pure.
class CheckpointSchedule {
  public:
    struct Offsets {
        base::Offset start = -1;
        base::Offset synced = -1;
        base::Offset high_watermark = -1;

        bool operator==(const Offsets&) const = default;
    };
    static constexpr int64_t interval_ms = 5000;

    bool is_due(const Offsets& offsets, base::TimestampMs now) const {
        // The wall clock may also be set back.
        const bool is_recent = stored_at_ >= 0 && std::abs(now - stored_at_) < interval_ms;
        return !is_recent && offsets != stored_;
    }
    void record(const Offsets& stored, base::TimestampMs now) {
        stored_ = stored;
        stored_at_ = now;
    }
    /// The next change is due at once.
    void skip_interval() { stored_at_ = -1; }

  private:
    Offsets stored_;
    base::TimestampMs stored_at_ = -1;
};

}  // namespace replication
