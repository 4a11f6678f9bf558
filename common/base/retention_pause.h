#pragma once
#include <cstdint>

#include "common/base/time.h"

namespace base {

/// A period that does not count towards the age of earlier records and offsets: from a backup to
/// its restore.
struct RetentionPause {
    TimestampMs start_ms = 0;
    TimestampMs end_ms = 0;

    /// The time to measure ages against. The pause stops to matter one retention after its end,
    /// when the earlier records have expired, and before any later one does.
    TimestampMs clock(TimestampMs now, int64_t retention_ms) const {
        return start_ms < end_ms && now - end_ms < retention_ms ? now - (end_ms - start_ms) : now;
    }
    bool operator==(const RetentionPause&) const = default;
};

}  // namespace base
