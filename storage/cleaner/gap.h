#pragma once
#include <array>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/kafka/records/batch.h"

namespace storage::cleaner {

/// An empty batch that stands for a run of removed batches, so that a log's offsets stay
/// contiguous. Consumers, followers and older releases find every offset, and an epoch survives the
/// removal of all its records.
class Gap {
  public:
    using Bytes = std::array<std::byte, kafka::batch_header_size>;

    Gap() = default;
    /// The offsets [from, next), at most 2^31.
    Gap(base::Offset from, base::Offset next, base::LeaderEpoch epoch)
        : from_(from), next_(next), epoch_(epoch) {}

    bool empty() const { return next_ == from_; }
    /// Whether the batch can be merged into this gap: it is adjacent, and in the same epoch.
    bool can_extend(const kafka::BatchView&) const;
    void add(const kafka::BatchView&);
    /// Whether the gap consists of exactly one empty batch from an earlier pass.
    bool is_unchanged() const { return unchanged_; }
    Bytes bytes() const;

  private:
    base::Offset from_ = 0;
    base::Offset next_ = 0;
    base::LeaderEpoch epoch_ = -1;
    bool unchanged_ = false;
};

/// A gap has no records, and unlike other empty batches no producer or control flag.
bool is_gap(const kafka::BatchView&);

/// Replicas compact independently, so another replica's gap may extend beyond the range [from, to)
/// that is needed here. Returns the part within that range. Returns nullopt for any other batch,
/// whose bounds never change.
std::optional<Gap::Bytes> part_of_gap(const kafka::BatchView&, base::Offset from, base::Offset to);

}  // namespace storage::cleaner
