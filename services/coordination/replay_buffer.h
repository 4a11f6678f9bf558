#pragma once
#include <cstddef>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/records.h"
#include "storage/log.h"

namespace coordination {

/// The parsed records of a range of the log: filled on a pool thread, then replayed on the
/// coordinator's shard. It may be destroyed on either.
class ReplayBuffer {
  public:
    virtual ~ReplayBuffer() = default;
    /// Whether a record still matters when a later one has the same key.
    virtual bool needs_every_record() const { return false; }
    /// Adds a record, which has a key and is valid only during the call. Returns an error if the
    /// record does not belong in the topic, because skipping it would silently lose state.
    virtual base::Status add(const kafka::BatchView&, const kafka::Record&) = 0;
    /// Adds a control batch, such as a transaction marker.
    virtual base::Status add_control(const kafka::BatchView&) { return base::ok(); }
    /// Replays up to `max_records` records in order. Returns whether any remain.
    virtual bool replay(size_t max_records) = 0;
};

struct Extent {
    size_t bytes = 0;
    base::LeaderEpoch epoch = -1;  // of the last batch; -1: there was none
};

/// Reads and validates the batches of a range. Blocks, so call it on a pool thread. Returns
/// kDataLoss for a batch that fails its checksum or can't be decompressed, and for a rejected
/// record. As in compaction, a record may be omitted if a later one in the range has the same key,
/// unless the buffer needs every record.
base::Result<Extent> read(const storage::LogRead&, ReplayBuffer& buffer);

}  // namespace coordination
