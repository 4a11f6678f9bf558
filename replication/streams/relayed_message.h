#pragma once
#include <cstddef>
#include <map>
#include <vector>

#include "common/base/bytes.h"
#include "replication/streams/wire.h"

namespace replication::streams {

/// A copy of the parts of a leader's message that are for one other shard.
struct RelayedMessage {
    LeaderMessage message;
    std::vector<base::Slice> batches;  // keeps those of `message` alive
    size_t memory_bytes = 0;
};

/// By shard. Omits `receiver`, which reads its parts in place.
std::map<size_t, RelayedMessage> copy_for_other_shards(const LeaderMessage&, size_t receiver,
                                                       size_t shard_count);

}  // namespace replication::streams
