#pragma once
#include <cstdint>
#include <functional>
#include <vector>

#include "backup/catalog.h"
#include "kafka/records/records.h"
#include "storage/aborted.h"

namespace backup {

/// Downloads a chunk, and checks its batches against its entry.
base::Result<base::Bytes> read_chunk(Objects&, const Chunk&);

/// Gets the stored size of each chunk that was read. Called from any thread.
using OnBytes = std::function<void(uint64_t)>;

/// Reads one partition of a backup. All calls block.
class PartitionReader {
  public:
    using OnBatches = std::function<base::Status(base::View)>;
    using OnRecord = std::function<base::Status(const kafka::Record&)>;

    PartitionReader(Objects& objects, const Partition& partition, OnBytes on_bytes)
        : objects_(objects), partition_(partition), on_bytes_(std::move(on_bytes)) {}

    const Partition& partition() const { return partition_; }

    /// Passes on the batches with offsets in [from, to), some at a time, as a log has them: empty
    /// batches fill the gaps.
    base::Status read_batches(base::Offset from, base::Offset to, const OnBatches&) const;
    /// Including those that are open at the end. Sorted by first offset. Reports no bytes.
    base::Result<std::vector<storage::AbortedTransaction>> aborted_transactions() const;
    /// The records that a consumer with read_committed gets after a restore.
    base::Status read_committed(const OnRecord&) const;

  private:
    Objects& objects_;
    const Partition& partition_;
    const OnBytes on_bytes_;
};

}  // namespace backup
