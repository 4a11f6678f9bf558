#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/disk.h"

namespace lab {

/// The log of a partition as it lies in its directory.
struct ReplicaSummary {
    base::Offset start = 0;  // where the first segment begins
    base::Offset end = 0;    // after the last record
    uint64_t batches = 0;
    int64_t skipped_offsets = 0;  // at or above the limit
    bool compacted = false;       // a batch is not any more as it came
};

/// Reads a partition's whole log from its directory, and calls `block` for each run of
/// `block_offsets` offsets (by the first offset of batches) with where that begins and a hash of
/// all its batches' bytes. No process may write to it meanwhile. With a `limit`, the log is hashed
/// as if it ended there; later batches are only checked for damage.
/// kDataLoss: a batch fails its checksum, or the segments don't follow on; it names the file.
base::Result<ReplicaSummary> hash_replica(
    io::Disk& disk, const std::string& directory, base::Offset block_offsets,
    base::Function<void(base::Offset begin, uint64_t hash)> block,
    std::optional<base::Offset> limit = std::nullopt);

}  // namespace lab
