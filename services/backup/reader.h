#pragma once
#include <cstdint>
#include <functional>
#include <vector>

#include "common/kafka/records/records.h"
#include "services/backup/catalog.h"
#include "storage/aborted.h"

namespace backup {

struct IntactBatches {
    base::Offset end = 0;
    bool is_followed_by_damage = false;
};
/// How far the batches have valid checksums, and ascend from `first` on.
IntactBatches check_batches(base::View, base::Offset first);

/// Downloads a chunk, and checks its batches against its entry.
base::Result<base::Bytes> read_chunk(Objects&, const Chunk&);

/// Gets the stored size of each chunk that was read. Called from any thread.
using OnBytes = std::function<void(uint64_t)>;

/// Reads one partition of a backup. All calls block.
class PartitionReader {
  public:
    using OnBatches = std::function<base::Status(base::View)>;
    using OnRecord = std::function<base::Status(const kafka::Record&)>;

    /// Other threads download `read_ahead` chunks in advance.
    PartitionReader(Objects& objects, const Partition& partition, OnBytes on_bytes,
                    size_t read_ahead = 2)
        : objects_(objects),
          partition_(partition),
          on_bytes_(std::move(on_bytes)),
          read_ahead_(read_ahead) {}

    const Partition& partition() const { return partition_; }

    /// Passes on the batches with offsets in [from, to), some at a time, as a log has them: empty
    /// batches fill the gaps. A batch that has an Outcome is the last of its call.
    base::Status read_batches(base::Offset from, base::Offset to, const OnBatches&) const;
    /// Including those that are open at the end. Sorted by first offset. Reports no bytes.
    base::Result<std::vector<storage::AbortedTransaction>> aborted_transactions() const;
    /// The records that a consumer with read_committed gets after a restore.
    base::Status read_committed(const OnRecord&) const;

  private:
    using OnChunk = std::function<base::Status(const Chunk&, base::View batches)>;

    base::Status read_chunks(const std::vector<const Chunk*>&, const OnChunk&) const;

    Objects& objects_;
    const Partition& partition_;
    const OnBytes on_bytes_;
    const size_t read_ahead_;
};

}  // namespace backup
