#pragma once
#include <algorithm>

#include "common/base/ids.h"

namespace storage::cleaner {

/// How far a replica's log is compacted. Pure.
struct Progress {
    base::Offset start = 0;
    base::Offset cleaned = 0;  // see LogCompaction::cleaned()
    base::Offset purged = 0;   // see LogCompaction::purged()
};

/// Whether a follower may still hold values or transactions whose tombstones and markers its leader
/// no longer has, because it was not a replica when they were removed.
constexpr bool needs_purged(const Progress& follower, const Progress& leader) {
    return leader.purged > std::max({follower.purged, follower.cleaned, leader.start});
}

/// Whether a follower has removed tombstones and markers that its leader may still need. After an
/// unclean election the leader may be a replica that was away.
constexpr bool purged_too_much(const Progress& follower, const Progress& leader) {
    return follower.purged > std::max(leader.purged, leader.start);
}

}  // namespace storage::cleaner
