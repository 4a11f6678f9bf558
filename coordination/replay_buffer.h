#pragma once
#include <cstddef>

#include "base/ids.h"
#include "base/status.h"
#include "kafka/records/batch.h"
#include "kafka/records/records.h"
#include "storage/log.h"

namespace coordination {

/// What a range of the log says: taken down on a pool thread, then replayed on the coordinator's
/// shard. It is destroyed on either.
class Excerpt {
  public:
    virtual ~Excerpt() = default;
    /// The record has a key, and is used only during the call. An error, with what is wrong with
    /// it, if it is none of the topic's: whoever went on without it would forget silently.
    virtual base::Status take(const kafka::BatchView&, const kafka::Record&) = 0;
    /// A control batch, such as the marker of a transaction.
    virtual base::Status take_control(const kafka::BatchView&) { return base::ok(); }
    /// The next `max_records` of it, in order. Returns whether there are more.
    virtual bool replay(size_t max_records) = 0;
};

struct Extent {
    size_t bytes = 0;
    base::LeaderEpoch epoch = -1;  // of the last batch; -1: there was none
};

/// Reads and checks the batches of a range. Blocks; on a pool thread. kDataLoss for a batch that
/// fails its checksum or can't be decompressed, and for a record that is refused. A record that
/// another one of the same key follows in the range may be left out, as compaction leaves it out.
base::Result<Extent> read(const storage::LogRead&, Excerpt& to);

}  // namespace coordination
