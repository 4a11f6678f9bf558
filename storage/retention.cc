#include "storage/retention.h"

namespace storage {

namespace {

template <class Unwanted>
size_t leading(std::span<const SegmentFacts> segments, base::Offset limit, Unwanted unwanted) {
    size_t count = 0;
    for (const auto& s : segments) {
        const bool last = count + 1 == segments.size();
        if (s.end > limit || (last && s.bytes == 0) || !unwanted(s, last)) break;
        ++count;
    }
    return count;
}

}  // namespace

Retention decide_deleted(std::span<const SegmentFacts> segments, base::Offset start,
                         base::Offset limit) {
    return {.remove = leading(segments, limit, [&](const SegmentFacts& s, bool last) {
                return !last && s.end <= start;
            })};
}

Retention decide_retention(std::span<const SegmentFacts> segments, base::Offset start,
                           base::Offset limit, const LogConfig& config, base::TimestampMs now) {
    Retention out = decide_deleted(segments, start, limit);
    const auto also = [&out](size_t remove, Retention::Reason reason) {
        if (remove <= out.remove) return;
        out.remove = remove;
        out.reason = reason;
    };
    if (config.cleanup_delete && config.retention_bytes >= 0) {
        uint64_t total = 0;
        for (const auto& s : segments) total += s.bytes;
        const auto wanted = static_cast<uint64_t>(config.retention_bytes);
        uint64_t excess = total > wanted ? total - wanted : 0;
        also(leading(segments, limit,
                     [&](const SegmentFacts& s, bool) {
                         if (excess < s.bytes || excess == 0) return false;
                         excess -= s.bytes;
                         return true;
                     }),
             Retention::size);
    }
    if (config.cleanup_delete && config.retention_ms >= 0) {
        now = config.retention_pause.clock(now, config.retention_ms);
        also(leading(
                 segments, limit,
                 [&](const SegmentFacts& s, bool) { return now - s.newest > config.retention_ms; }),
             Retention::age);
    }
    out.roll_first = out.remove > 0 && out.remove == segments.size();
    return out;
}

}  // namespace storage
