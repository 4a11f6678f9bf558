#pragma once
#include <cstdint>
#include <map>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace replication {

/// How replication with other brokers is going, as seen by the partitions of one shard.
struct PeerActivity {
    /// By leader: the bytes of records that followers here have appended.
    std::map<base::BrokerId, uint64_t> bytes_from;
    /// By follower: when a leader here last found it trailing (Replica::trailing_followers).
    std::map<base::BrokerId, base::InstantMs> trailing_at;
};

}  // namespace replication
