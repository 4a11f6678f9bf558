#pragma once
#include <map>
#include <optional>
#include <string>

#include "base/function.h"
#include "broker/console/offsets.h"
#include "broker/console/session.h"
#include "kafka/group_description.h"

namespace broker::console {

/// A group as its coordinator reports it.
struct GroupState {
    struct Partition {
        std::optional<base::Offset> committed;  // of a share group: its start offset
        std::optional<int64_t> share_lag;       // as the coordinator computed it
        base::Status error;                     // why a share group's start offset is unknown
        std::string member;                     // empty: not assigned, or shared
        size_t member_count = 0;
        std::string blocked_by = {};  // of a share group; empty: nothing
    };
    kafka::GroupDescription description;
    /// Those that are assigned, and those of topics in which the group has an offset.
    std::map<NamedPartition, Partition> partitions;

    bool is_shared() const { return description.type == kafka::GroupType::share; }
};

/// No broker lists the groups of a leaderless offsets partition, or reports an error for them.
bool has_offline_coordinator(const metadata::Image&);

/// Finds a group of any type. Fails with kNotFound if there is no such group.
void load_group(const Session&, const std::string& name,
                base::Function<void(base::Result<GroupState>)> done);

/// `lag` is null if that of a partition with a committed offset is unknown; `known_lag` is the
/// sum of the others. `ends` has all partitions of the group.
Json group_json(const GroupState&, const BoundsByPartition& ends);

/// Lists groups in name order. If there are more, the response has `next`, to pass as `after`.
/// `find` is a case-insensitive substring of the name; `limit` is 25 by default, and at most 500.
/// `incomplete` means that a coordinator is unavailable, so groups may be missing.
void list_groups(const Session&, const Query&, Reply);
/// Describes `group`: its members, and the committed offset and lag of each partition.
void describe_group(const Session&, const Query&, Reply);

}  // namespace broker::console
