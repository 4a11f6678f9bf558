#pragma once
#include <algorithm>
#include <limits>

#include "common/kafka/records/batch.h"
#include "storage/cleaner/gap.h"

namespace tiering {

/// Collects batches, and fills the gaps between them. A gap gets the epoch before it, so that no
/// committed position seems to lie past the end of its epoch.
class GapFiller {
  public:
    explicit GapFiller(base::Offset from) : next_(from) {}

    void skip(base::LeaderEpoch epoch) { epoch_ = epoch; }
    void add(const kafka::BatchView& batch) {
        fill(batch.base_offset());
        append(batch.bytes());
        next_ = batch.next_offset();
        epoch_ = batch.leader_epoch();
    }
    void fill(base::Offset to) {
        while (next_ < to) {
            const base::Offset end = std::min(to, next_ + std::numeric_limits<int32_t>::max());
            append(storage::cleaner::Gap(next_, end, epoch_).bytes());
            next_ = end;
        }
    }
    /// The batches so far. The caller may take or clear them.
    base::Bytes& bytes() { return bytes_; }

  private:
    void append(base::View bytes) { bytes_.insert(bytes_.end(), bytes.begin(), bytes.end()); }

    base::Bytes bytes_;
    base::Offset next_;
    base::LeaderEpoch epoch_ = 0;
};

}  // namespace tiering
