#pragma once
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

/// Decides which part of a log to compact, and when. Pure. The *clean* part is what earlier passes
/// have covered, and the *dirty* part is the rest.
namespace storage::cleaner {

/// A topic's compaction settings.
struct Config {
    double min_dirty_ratio = 0.5;  // min.cleanable.dirty.ratio
    int64_t min_compaction_lag_ms = 0;
    int64_t max_compaction_lag_ms = std::numeric_limits<int64_t>::max();
    int64_t delete_retention_ms = 86'400'000;

    bool operator==(const Config&) const = default;
};

/// The properties of a segment that planning uses.
struct SegmentFacts {
    base::Offset base = 0;
    base::Offset end = 0;
    uint64_t bytes = 0;
    uint64_t index_bytes = 0;
    base::TimestampMs first_timestamp = -1;  // largest timestamp of the first batch
    base::TimestampMs newest = -1;           // largest timestamp
};

struct LogFacts {
    std::vector<SegmentFacts> segments;  // oldest first; the last is active
    base::Offset start = 0;
    base::Offset cleaned = 0;  // everything below is clean; 0: nothing is known
    base::Offset high_watermark = 0;
    /// The last stable offset: no transaction is open below.
    base::Offset stable = 0;
};

/// The dirty part of a log that may be cleaned now.
struct Dirty {
    base::Offset from = 0;
    base::Offset to = 0;  // a segment boundary: only whole segments are cleanable
    uint64_t clean_bytes = 0;
    uint64_t dirty_bytes = 0;
    bool due = false;  // worth a pass

    double ratio() const {
        const uint64_t all = clean_bytes + dirty_bytes;
        return all == 0 ? 0 : static_cast<double>(dirty_bytes) / static_cast<double>(all);
    }
};

/// A log is due if its dirty part exceeds min.cleanable.dirty.ratio, or has records older than
/// max.compaction.lag.ms. Cleaning stops at the active segment, or at the first segment with a
/// record younger than min.compaction.lag.ms.
Dirty find_dirty(const LogFacts&, const Config&, base::TimestampMs now);

/// How large a segment may get.
struct SegmentLimits {
    uint64_t bytes = 0;
    uint64_t index_bytes = 0;
};
/// Adjacent segments, by index, that are copied into one.
struct Group {
    size_t first = 0;
    size_t count = 0;
};
/// Splits the segments that begin below `end` into groups, so that small ones merge. A segment with
/// the log start in its middle is not merged: recovery needs the file that holds the start.
std::vector<Group> group_segments(std::span<const SegmentFacts>, base::Offset start,
                                  base::Offset end, const SegmentLimits&);

}  // namespace storage::cleaner
