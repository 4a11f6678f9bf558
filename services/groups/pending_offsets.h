#pragma once
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "services/groups/records.h"

namespace groups {

/// Offsets committed in transactions that are still open. Pure. A key may have one pending offset
/// for each of several producers.
///
/// Kafka applies a transactional offset only if its record follows that of the current offset. Here
/// a pending offset is never older than the current one: it is dropped as soon as a newer one takes
/// effect.
class PendingOffsets {
  public:
    struct Entry {
        base::ProducerId producer{-1};
        OffsetCommitValue value;

        bool operator==(const Entry&) const = default;
    };

    /// Adds the newest record for the key, replacing an earlier one of the same transaction.
    void add(base::ProducerId, const OffsetKey&, OffsetCommitValue);
    /// Drops the key's pending offsets, because a newer record or a tombstone has taken effect.
    void drop(const OffsetKey&);
    /// Ends the producer's transaction. Returns each of its keys with the offset that now takes
    /// effect, or with nullopt if the transaction was aborted.
    std::vector<std::pair<OffsetKey, std::optional<OffsetCommitValue>>> end(base::ProducerId,
                                                                            bool committed);

    /// The pending offsets of one key, oldest first.
    std::span<const Entry> of(const OffsetKey&) const;
    const std::map<OffsetKey, std::vector<Entry>>& all() const { return entries_; }
    /// The number of entries, not of keys.
    size_t size() const { return size_; }

    bool operator==(const PendingOffsets&) const = default;

  private:
    void unindex(base::ProducerId, const OffsetKey&);

    std::map<OffsetKey, std::vector<Entry>> entries_;
    // the keys that each producer has pending
    std::map<base::ProducerId, std::set<OffsetKey>> keys_by_producer_;
    size_t size_ = 0;
};

}  // namespace groups
