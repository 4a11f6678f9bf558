#pragma once
#include <cstddef>
#include <cstdint>

#include "storage/log.h"

namespace storage {

/// Does what Log::read() does, but goes on where a read has ended because it has so many segments.
inline base::Result<LogRead> read_across_segments(const Log& log, base::Offset from,
                                                  base::Offset limit, uint32_t max_bytes,
                                                  bool at_least_one) {
    constexpr size_t segments_per_read = 4;
    ASSIGN_OR_RETURN(LogRead all, log.read(from, limit, max_bytes, at_least_one));
    for (size_t last = all.slices.size(); last == segments_per_read && all.bytes < max_bytes;) {
        ASSIGN_OR_RETURN(const LogRead more,
                         log.read(all.next, limit, max_bytes - all.bytes, false));
        last = more.slices.size();
        all.slices.insert(all.slices.end(), more.slices.begin(), more.slices.end());
        all.may_have_empty_batches |= more.may_have_empty_batches;
        all.bytes += more.bytes;
        all.next = more.next;
    }
    return all;
}

}  // namespace storage
