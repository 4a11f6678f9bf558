#pragma once
#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"

/// The shell around the pure schema registry of services/registry/. See decision 41.
namespace broker::schemas {

/// The partition in which the registry stores its records, wherever its leader is. Until its topic
/// exists, it is empty. Used on one shard, where each callback runs at most once, and never inline.
/// kUnavailable is worth a retry; kFailedPrecondition needs an operator, and says why.
class Log {
  public:
    virtual ~Log() = default;

    struct Chunk {
        base::Bytes batches;  // committed; the first may begin before the requested offset
        base::Offset high_watermark = 0;
        /// The epoch of the last election that may have lost records; -1 if there was none.
        base::LeaderEpoch generation = -1;
    };
    /// Waits for records, but may deliver none. kOutOfRange if the records below `from`, which were
    /// read in `generation`, may have been lost.
    virtual void read(base::Offset from, base::LeaderEpoch generation,
                      base::Function<void(base::Result<Chunk>)> done) = 0;
    /// Delivers an offset past all records that were committed before this call.
    virtual void find_end(base::Function<void(base::Result<base::Offset>)> done) = 0;
    /// Appends the batch if the log ends at its base offset and, unless that is 0, its leader epoch
    /// is the log's generation. Succeeds once it is committed; kAborted if the condition fails.
    /// After kUnavailable, the batch may be in the log. kPermissionDenied while a link copies it.
    virtual void append(base::Bytes batch, base::Function<void(base::Status)> done) = 0;
};

}  // namespace broker::schemas
