#pragma once
#include <atomic>
#include <functional>

#include "services/backup/catalog.h"
#include "services/backup/cut.h"

namespace backup {

/// The sizes that chunks are cut to. Tests use small ones.
struct ChunkLimits {
    size_t chunk_bytes = size_t{16} << 20;
    /// So many chunks at the end of a partition are copied again as one, if they fit.
    int max_small_chunks = 16;
};

struct CopyContext {
    Cluster& cluster;
    ChunkLimits limits;
    /// Writes a chunk. From any thread.
    std::function<base::Result<Object>(base::Bytes)> upload;
    /// Set once a leader has returned no records for long, as when it can't read its tier. The
    /// other partitions then wait less.
    std::atomic<bool>& has_stalled;
};

/// Extends a partition's copy to `ends`, and reuses the chunks that still match its log. After an
/// error the copy may end earlier, and another call can continue it. Returns false if records were
/// deleted before they were copied; the copy then starts after them. kDeadlineExceeded if the
/// leader returns no records. Blocks.
base::Result<bool> copy_partition(const CopyContext&, const metadata::Topic&,
                                  const metadata::Partition&, const Ends&, Partition& copy);

}  // namespace backup
