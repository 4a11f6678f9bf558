#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "services/groups/groups.h"
#include "services/groups/records.h"

namespace groups::sim {

/// What the log holds: a record, or the marker that ends a transaction.
struct Entry {
    Record record;
    base::ProducerId producer{-1};       // in whose transaction the record is; -1: in none
    std::optional<bool> committed = {};  // set: a marker
    bool compacted = false;              // removed by the cleaner
};
/// As the loader reads it back; nothing if it can't be read.
std::optional<AnyRecord> read(const Entry&);

/// What the durable part of the log says, kept apart from the code under test, and the invariants
/// that tie the two together. Every check returns what is broken, or nothing.
class Ghost {
  public:
    using Broken = std::optional<std::string>;

    /// The next entry has become durable.
    Broken durable(const Entry&);

    /// OffsetFetch gives the last durable commit, always, and tells if a transaction may change it.
    Broken check_offsets(const Groups&) const;
    /// A stable group with nothing on its way is what its last record says.
    Broken check_groups(const Groups&) const;
    /// After a failover: every group of the log is there, as the log has it, and no other.
    Broken check_loaded(const Groups&) const;

    /// Whether an open transaction may change the position.
    bool unstable(const OffsetKey&) const;
    /// Whether the commit of this unique position was ever durable.
    bool committed(const OffsetKey& key, int64_t offset) const {
        return commits_.contains({key, offset});
    }
    /// Whether the log ever gave the member these bytes in that generation.
    bool assigned(const std::string& group, int32_t generation, const std::string& member,
                  const base::Bytes& assignment) const;
    /// Whether the last record of the group has this member.
    bool member(const std::string& group, const std::string& member) const;
    size_t records() const { return records_; }

  private:
    struct Pending {
        OffsetCommitValue value;
        size_t at = 0;  // offset of its record
    };

    Broken durable_group(const std::string& id, const GroupMetadataValue&);
    void durable_offset(const OffsetRecord&);
    void end_transaction(const TransactionEnd&);
    /// Kafka's rule: only if its record comes after that of the position now held.
    bool counts(const OffsetKey&, const Pending&) const;

    std::map<OffsetKey, OffsetCommitValue> offsets_;
    std::map<OffsetKey, size_t> written_at_;  // of each in offsets_, the offset of its record
    std::map<base::ProducerId, std::map<OffsetKey, Pending>> pending_;
    std::map<std::string, GroupMetadataValue> groups_;
    std::set<std::pair<OffsetKey, int64_t>> commits_;
    struct Life {  // from one tombstone of a group to the next
        int32_t generation = 0;
        std::map<std::pair<int32_t, std::string>, base::Bytes> assignments;
    };
    std::map<std::string, Life> lives_;
    size_t records_ = 0;
};

}  // namespace groups::sim
