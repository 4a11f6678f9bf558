#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.h"
#include "base/status.h"
#include "base/uuid.h"

namespace lab {

/// Writes a history with the hashes of all partitions in one log directory of a stopped node, so
/// that the checker can compare replicas. Returns the number of partitions. `pruned_topic` is one
/// whose oldest records the cluster deletes by itself.
base::Result<uint32_t> hash_replicas(const std::string& directory, uint32_t node,
                                     uint64_t run_number, const std::string& history,
                                     std::optional<base::Uuid> pruned_topic,
                                     base::Offset block_offsets = 1000);

}  // namespace lab
