#pragma once
#include <string>

#include <vector>
#include "broker/console/offsets.h"
#include "broker/console/session.h"
#include "common/base/function.h"
#include "common/kafka_client/lag.h"

namespace broker::console {

using kafka_client::GroupProgress;

/// No broker lists the groups of a leaderless offsets partition, or reports an error for them.
bool has_offline_coordinator(const metadata::Image&);

/// Finds a group of any type. Fails with kNotFound if there is no such group.
void load_group(const Session&, const std::string& name,
                base::Function<void(base::Result<GroupProgress>)> done);

/// Those that are assigned, and all of the topics in which the group has an offset: the user is
/// known to be allowed to describe these.
std::vector<NamedPartition> group_partitions(const GroupProgress&, const metadata::Image&);

/// `lag` is null if that of a partition with a committed offset is unknown; `known_lag` is the
/// sum of the others. `ranges` has all partitions of the group.
Json group_json(const GroupProgress&, const kafka_client::OffsetRanges& ranges);

/// Lists groups in name order. If there are more, the response has `next`, to pass as `after`.
/// `find` is a case-insensitive substring of the name; `limit` is 25 by default, and at most 500.
/// `incomplete` means that a coordinator is unavailable, so groups may be missing.
void list_groups(const Session&, const Query&, Reply);
/// Describes `group`: its members, and the committed offset and lag of each partition.
void describe_group(const Session&, const Query&, Reply);

}  // namespace broker::console
