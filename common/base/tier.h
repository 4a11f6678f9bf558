#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/ids.h"
#include "common/base/retention_pause.h"
#include "common/base/time.h"

namespace base {

/// The part of a partition that is in the bucket, as the controller has committed it.
/// See docs/decisions/0061-the-tier-lies-in-front-of-the-log.md.
struct Tier {
    /// Counts the manifests. A proposal with 0 only raises `start`.
    int64_t version = 0;
    Offset start = 0;  // the partition's log start offset is at least this
    Offset end = 0;
    LeaderEpoch last_epoch = -1;  // of the batch that ends at `end`
    int64_t bucket_id = 0;        // of the bucket that has the manifest
    std::string manifest = {};    // the object's name; empty: there are no objects
    int64_t source_bytes = 0;     // of its records that are still only in a backup

    bool has_records() const { return start < end; }
    /// Offsets below this are in the bucket, or deleted.
    Offset covered_end() const { return std::max(start, end); }
    bool operator==(const Tier&) const = default;
};

/// The tier after a leader's proposal; nullopt if another manifest was committed first.
inline std::optional<Tier> accept_proposal(const Tier& current, const Tier& proposed) {
    const bool keeps_manifest = proposed.version == 0 || (proposed.version == current.version &&
                                                          proposed.manifest == current.manifest);
    if (!keeps_manifest && proposed.version != current.version + 1) return std::nullopt;
    Tier next = keeps_manifest ? current : proposed;
    next.start = std::max(current.start, proposed.start);
    return next;
}

/// The options that a leader manages its tier by.
struct TierConfig {
    bool enabled = false;       // remote.storage.enable
    bool uploads = false;       // enabled, and not remote.log.copy.disable
    int64_t retention_ms = -1;  // these two count the bucket and the disk together; -1: no limit
    int64_t retention_bytes = -1;
    InstantMs fetch_wait_ms = 500;         // remote.fetch.max.wait.ms
    InstantMs search_timeout_ms = 30'000;  // remote.list.offsets.request.timeout.ms
    RetentionPause retention_pause = {};
    bool accepts_gaps = false;  // restore.accept.gaps
};

}  // namespace base
