#pragma once
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace storage::cleaner {

/// The offset up to which all replicas of a partition have been compacted for at least
/// delete.retention.ms. No replica still has a removed record below it, so none can be copied back,
/// and no consumer has recently read one. Only below this offset may tombstones, markers and
/// entries of aborted transactions be removed. Pure.
class Settled {
  public:
    base::Offset offset() const { return offset_; }

    /// Call periodically with the offset that all replicas have compacted to. An offset that is
    /// withdrawn before its time is up does not count. Returns true if the state must be stored.
    bool update(base::Offset compacted, base::TimestampMs now, int64_t delete_retention_ms);
    /// Call after a truncation to `end`. Returns true if the state must be stored.
    bool truncate(base::Offset end);

    std::string serialize() const;
    /// A damaged row settles nothing, which only delays removals.
    static Settled parse(std::string_view);

    bool operator==(const Settled&) const = default;

  private:
    base::Offset offset_ = 0;
    base::Offset next_ = 0;  // settles once it has been reported for long enough
    base::TimestampMs since_ = 0;
};

}  // namespace storage::cleaner
