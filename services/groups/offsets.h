#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/key_range.h"
#include "services/groups/effects.h"
#include "services/groups/pending_offsets.h"
#include "services/groups/records.h"

namespace groups {

/// While a topic can be undeleted, its offsets are *parked* under a name that no topic can have, so
/// that commits to a new topic of its name don't replace them.
inline constexpr std::string_view parked_prefix = "deleted:";
inline std::string parked_name(const base::TopicId& id) {
    return std::string(parked_prefix) + id.to_string();
}
inline bool is_parked(const OffsetKey& key) { return key.topic.starts_with(parked_prefix); }

/// The committed positions of all groups of one coordinator. Pure. What is on its way to the log is
/// kept apart: it becomes visible when it is durable, in the order of the log. What a transaction
/// commits counts from its marker on.
class Offsets {
  public:
    /// A record on its way; no value: a tombstone.
    struct Change {
        OffsetKey key;
        std::optional<OffsetCommitValue> value;
    };

    /// Notes records as written by `id` but not durable yet; in a transaction of `producer` (-1: in
    /// none).
    void start(WriteId id, std::vector<Change> changes, base::ProducerId producer = {-1});
    /// They are in the log (they count from now on), or certainly are not. Unknown ids: nothing.
    void finish(WriteId id, bool durable);
    /// A record read back from the log.
    void replay(const OffsetKey&, std::optional<OffsetCommitValue>, base::ProducerId = {-1});
    /// The next marker in the log: what the producer's transaction committed counts from now on, or
    /// never. Returns whose positions these were.
    std::set<std::string> end_transaction(base::ProducerId, bool committed);

    /// The last durable position, if any.
    const OffsetCommitValue* find(const OffsetKey&) const;
    /// Whether it may become another without a further request: records of it are on their way, or
    /// a transaction that commits it is open.
    bool changing(const OffsetKey& key) const {
        return in_flight_.contains(key) || !pending_.of(key).empty();
    }
    /// Positions of a group that are durable, pending or on their way.
    std::vector<OffsetKey> keys_of(const std::string& group) const;
    bool any_of(const std::string& group) const;
    /// Calls `visit` for each durable position of the group, by topic and partition.
    void each(const std::string& group,
              const std::function<void(const OffsetKey&, const OffsetCommitValue&)>& visit) const;
    /// Which positions a question is about.
    using Which = std::function<bool(const OffsetKey&, const OffsetCommitValue&)>;
    /// Whether a transaction may yet change it (KIP-447), to one that is not `hidden`.
    bool unstable(const OffsetKey&, const Which& hidden = nullptr) const;
    /// Positions of those groups that are so whatever becomes of what is on its way: if a change of
    /// one may make it another, it is not among them.
    std::vector<OffsetKey> keys_where(const Which&, const base::KeyRange& groups) const;
    /// Ends the range earlier if its groups have more than `max` durable positions; but not before
    /// the end of the first group.
    base::KeyRange narrowed(base::KeyRange groups, size_t max) const;

    /// When a group's positions begin to age; positions for which `kept` holds don't.
    struct Expiry {
        /// Since the group became empty; none: since each commit.
        std::optional<base::TimestampMs> since;
        std::function<bool(const std::string& topic)> kept;
    };
    /// Durable positions that have outlived the retention. Those on their way to change have not.
    std::vector<OffsetKey> expired(const std::string& group, const Expiry&, base::TimestampMs now,
                                   int64_t retention_ms) const;

    const std::map<OffsetKey, OffsetCommitValue>& durable() const { return durable_; }
    const PendingOffsets& pending() const { return pending_; }

  private:
    struct Written {
        std::vector<Change> changes;
        base::ProducerId producer{-1};
    };
    struct InFlight {  // how many changes in writes_
        size_t all = 0;
        size_t of_transactions = 0;
    };

    std::map<OffsetKey, OffsetCommitValue> durable_;
    PendingOffsets pending_;
    std::map<WriteId, Written> writes_;
    std::map<OffsetKey, InFlight> in_flight_;
};

}  // namespace groups
