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

/// Gets each chunk that is missing or damaged, maybe more than once, and on any thread. Unless it
/// returns an error, the reader goes on without that chunk's records.
using OnGap = std::function<base::Status(const Chunk&, const base::Status& cause)>;

/// Follows the error of a missing or damaged object.
inline constexpr const char* accept_gaps_advice =
    "\nPut that object back. Or, to restore all other records and have the gaps named, repeat the "
    "command with --accept-gaps";

/// Names a gap, unless the object is missing because the whole backup has gone meanwhile.
base::Result<std::string> describe_gap(Objects&, const Manifest&, const std::string& partition,
                                       const Chunk&, const base::Status& cause);

/// Reads one partition of a backup. All calls block.
class PartitionReader {
  public:
    using OnBatches = std::function<base::Status(base::View)>;
    using OnRecord = std::function<base::Status(const kafka::Record&)>;

    /// Other threads download `read_ahead` chunks in advance.
    PartitionReader(Objects& objects, const Partition& partition, OnBytes on_bytes,
                    OnGap on_gap = nullptr, size_t read_ahead = 2)
        : objects_(objects),
          partition_(partition),
          on_bytes_(std::move(on_bytes)),
          on_gap_(std::move(on_gap)),
          read_ahead_(read_ahead) {}

    const Partition& partition() const { return partition_; }

    /// Passes on the batches with offsets in [from, to), some at a time, as a log has them: empty
    /// batches fill the gaps.
    base::Status read_batches(base::Offset from, base::Offset to, const OnBatches&) const;
    /// Including those that are open at the end. Sorted by first offset. Reports no bytes.
    base::Result<std::vector<storage::AbortedTransaction>> aborted_transactions() const;
    /// The records that a consumer with read_committed gets after a restore.
    base::Status read_committed(const OnRecord&) const;

  private:
    using OnChunk = std::function<base::Status(const Chunk&, base::View batches)>;

    base::Result<base::Bytes> read_or_give_up(const Chunk&) const;
    base::Status read_chunks(const std::vector<const Chunk*>&, const OnChunk&) const;

    Objects& objects_;
    const Partition& partition_;
    const OnBytes on_bytes_;
    const OnGap on_gap_;
    const size_t read_ahead_;
};

}  // namespace backup
