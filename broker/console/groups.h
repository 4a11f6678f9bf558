#pragma once
#include <map>
#include <optional>
#include <string>

#include "base/function.h"
#include "broker/console/offsets.h"
#include "broker/console/session.h"
#include "kafka/messages/describe_groups.h"

namespace broker::console {

/// A group as its coordinator has it.
struct GroupState {
    struct Partition {
        std::optional<base::Offset> committed;
        std::string member;  // empty: not assigned
    };
    kafka::DescribeGroupsResponse::DescribedGroup description;
    std::map<Place, Partition> partitions;  // assigned, or of a topic with a committed offset
};

/// kNotFound if there is no such group.
void load_group(const Session&, const std::string& name,
                base::Function<void(base::Result<GroupState>)> done);

/// `lag` is null if the end of a partition with a committed offset is unknown; `known_lag` is the
/// sum of the others. `ends` has all partitions of the group.
Json group_json(const GroupState&, const BoundsByPlace& ends);

/// Groups in the order of their names, with `next` if there are more: `after` takes it. `find`: a
/// part of the name, in any letter case; `limit`: 25 by default, up to 500. `incomplete`: a
/// coordinator is unavailable, so groups may be missing.
void tell_groups(const Session&, const Query&, Reply);
/// The group `group`: members, and how far each partition is read.
void tell_group(const Session&, const Query&, Reply);

}  // namespace broker::console
