#pragma once
#include <cstdint>
#include <span>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "storage/log.h"
#include "storage/read_ahead.h"

namespace replication {

class LogDir;
class Partition;
class PartitionTier;

/// The uncached pages that a partition's reader needs. If there are none, as for recent records, it
/// reads at once. Otherwise it lets the log directory's threads fill the page cache first, so that
/// its shard does not wait. Records that are only in the bucket are downloaded instead. See
/// docs/decisions/0056-readers-fill-the-page-cache-first.md.
class DiskRead {
  public:
    using Extent = storage::ReadAhead::Extent;

    /// For a read from that offset. Create and start it in one turn of the partition's shard.
    DiskRead(const Partition&, base::Offset from, uint32_t max_bytes, Extent);
    /// For sending slices of a log in that directory, which may be null. Call on any thread.
    DiskRead(LogDir*, std::span<const storage::FileSlice>);

    bool is_needed() const { return tier_ != nullptr || !pages_.empty(); }
    /// Calls `done` on that shard. By then the partition may be closed, or have another role. The
    /// caller must not check again, as a failing disk or bucket never fills the cache.
    void start(io::Shard&, base::Function<void()> done) &&;

  private:
    LogDir* dir_;
    storage::ReadAhead pages_;
    const PartitionTier* tier_ = nullptr;  // set if it has to download `from_`
    base::Offset from_ = 0;
};

}  // namespace replication
