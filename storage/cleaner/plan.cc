#include "storage/cleaner/plan.h"

#include <algorithm>

namespace storage::cleaner {

namespace {

/// A file this small needs no index entries, so its offsets may be any distance apart. The few
/// bytes left of 2^31 removed records should not need a separate file.
constexpr uint64_t needs_no_index_bytes = 4096;
/// The sources of a copy stay open while it replaces them. Later passes merge further.
constexpr size_t max_merged_segments = 64;
constexpr base::Offset max_indexed_offsets = std::numeric_limits<int32_t>::max();

base::Offset first_uncleanable(const LogFacts& log, const Config& config, base::TimestampMs now) {
    for (size_t i = 0; i < log.segments.size(); ++i) {
        const SegmentFacts& s = log.segments[i];
        const bool active = i + 1 == log.segments.size();
        const bool young =
            config.min_compaction_lag_ms > 0 && s.newest > now - config.min_compaction_lag_ms;
        if (active || young || s.end > std::min(log.stable, log.high_watermark)) return s.base;
    }
    return log.start;
}

}  // namespace

Dirty find_dirty(const LogFacts& log, const Config& config, base::TimestampMs now) {
    Dirty out;
    const base::Offset end = log.segments.empty() ? log.start : log.segments.back().end;
    out.from = log.cleaned >= log.start && log.cleaned <= end ? log.cleaned : log.start;
    out.to = std::max(out.from, first_uncleanable(log, config, now));
    bool overdue = false;
    for (const SegmentFacts& s : log.segments) {
        if (s.base >= out.to || s.end <= log.start) continue;
        if (s.end <= out.from) {
            out.clean_bytes += s.bytes;
            continue;
        }
        // The segment is partly clean, and its rest is not cleanable yet.
        if (s.end > out.to) continue;
        out.dirty_bytes += s.bytes;
        overdue |= s.first_timestamp >= 0 && now - s.first_timestamp > config.max_compaction_lag_ms;
    }
    out.due = out.dirty_bytes > 0 && (overdue || out.ratio() > config.min_dirty_ratio);
    return out;
}

std::vector<Group> group_segments(std::span<const SegmentFacts> segments, base::Offset start,
                                  base::Offset end, const SegmentLimits& limits) {
    std::vector<Group> out;
    SegmentFacts merged;
    for (size_t i = 0; i < segments.size() && segments[i].base < end; ++i) {
        const SegmentFacts& s = segments[i];
        const uint64_t bytes = merged.bytes + s.bytes;
        const uint64_t index_bytes = merged.index_bytes + s.index_bytes;
        const bool near =
            s.end - merged.base <= max_indexed_offsets || bytes <= needs_no_index_bytes;
        const bool has_room = !out.empty() && out.back().count < max_merged_segments;
        if (has_room && merged.base >= start && bytes <= limits.bytes &&
            index_bytes <= limits.index_bytes && near) {
            merged.bytes = bytes;
            merged.index_bytes = index_bytes;
            ++out.back().count;
            continue;
        }
        merged = s;
        out.push_back({i, 1});
    }
    return out;
}

}  // namespace storage::cleaner
