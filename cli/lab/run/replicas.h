#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/terminal/common.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/uuid.h"

namespace lab {

using HashLimits = std::map<std::string, base::Offset>;  // by the name of a partition's directory

struct HashOptions {
    base::Offset block_offsets = 1000;
    /// The cluster itself deletes their oldest records from its disks.
    std::vector<base::Uuid> pruned_topics{};
    HashLimits limits{};  // other partitions are hashed to their end
};

struct HashCounts {
    uint32_t partitions = 0;
    int64_t skipped_offsets = 0;  // at or above the limits
};

/// Limits the internal topics to their high watermarks. Brokers write to these without any client,
/// for example when a session expires, and may do so after a follower has shut down. Also marks the
/// share state topic as pruned.
base::Status add_internal_topics(const cli::Common& cluster, HashOptions&);

/// Writes a history with the hashes of all partitions in one log directory of a stopped node, so
/// that the checker can compare replicas.
base::Result<HashCounts> hash_replicas(const std::string& directory, uint32_t node,
                                       uint64_t run_number, const std::string& history,
                                       const HashOptions&);

}  // namespace lab
