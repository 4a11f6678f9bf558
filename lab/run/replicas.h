#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/status.h"
#include "base/uuid.h"

namespace lab {

/// Writes a history with the hashes of all partitions in one log directory of a stopped node, so
/// that the checker can compare replicas. Returns the number of partitions. The cluster itself
/// deletes the oldest records of `pruned_topics` from its disks.
base::Result<uint32_t> hash_replicas(const std::string& directory, uint32_t node,
                                     uint64_t run_number, const std::string& history,
                                     const std::vector<base::Uuid>& pruned_topics,
                                     base::Offset block_offsets);

}  // namespace lab
