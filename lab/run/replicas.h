#pragma once
#include <cstdint>
#include <string>

#include "base/ids.h"
#include "base/status.h"

namespace cli::trial {

/// Writes a history with hashes of all partitions in one of a stopped node's log.dirs, for who
/// compares replicas; how many partitions there were.
base::Result<uint32_t> hash_replicas(const std::string& directory, uint32_t node,
                                     uint64_t run_number, const std::string& history,
                                     base::Offset block_offsets = 1000);

}  // namespace cli::trial
