#pragma once
#include <cstdint>
#include <map>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace replication {

/// The lag of a follower that trails its leader (Replica::trailing_followers), and when it was
/// seen.
struct Trailing {
    /// Partitions check their followers every 300 ms.
    static constexpr base::InstantMs kMemoryMs = 700;

    base::InstantMs lag_ms = 0;
    base::InstantMs at = 0;

    /// Keeps the larger lag, unless that is from an earlier round of checks.
    void add(const Trailing& other) {
        const bool is_newer = other.at - at > kMemoryMs / 4;
        const bool is_older = at - other.at > kMemoryMs / 4;
        if (is_newer || (!is_older && other.lag_ms > lag_ms)) *this = other;
    }
};

/// How replication with other brokers is going, as seen by the partitions of one shard.
struct PeerActivity {
    /// By leader: the bytes of records that followers here have appended.
    std::map<base::BrokerId, uint64_t> bytes_from;
    /// By follower: the largest lag of those partitions that found it trailing lately.
    std::map<base::BrokerId, Trailing> trailing;
};

}  // namespace replication
