#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>

#include "common/base/time.h"

namespace replication {

/// How a broker compacts its logs.
struct CleaningOptions {
    bool on = false;
    uint64_t map_bytes = 64 << 20;                            // for the keys of one pass
    double bytes_per_s = std::numeric_limits<double>::max();  // read and written
    std::chrono::milliseconds backoff{15'000};                // while nothing is due

    bool operator==(const CleaningOptions&) const = default;
};

struct CleaningStats {
    size_t uncleanable = 0;     // partitions that are damaged, or failed to be compacted
    int64_t dirty_percent = 0;  // the maximum over all logs
    base::InstantMs since_last_run = 0;
};

}  // namespace replication
