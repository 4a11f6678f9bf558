// The server-side assignors: pure functions from a group's subscriptions to its target assignment.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "services/groups/partition_set.h"

namespace groups::assignment {

struct Member {
    std::string_view id;
    std::optional<std::string_view> instance_id;
    /// Ascending, without duplicates. Each is a key of Input::partition_counts.
    std::vector<base::TopicId> topics;
    /// The previous target. It may include partitions that the member no longer subscribes to, and
    /// those of deleted topics.
    PartitionSet previous;
    /// The time until its next heartbeat, which is when it learns of a change. Among equally good
    /// assignments, an assignor takes partitions from the members that are due first.
    int64_t heartbeat_due_ms = 0;
};

struct Input {
    /// The subscribed topics that exist. Partitions 0 to count - 1 are assigned.
    std::map<base::TopicId, int32_t> partition_counts;
    std::vector<Member> members;  // ascending by id
};

/// The target of each member, in the order of Input::members.
using Output = std::vector<PartitionSet>;

/// Balances partition counts, and moves as few partitions as possible.
Output uniform(const Input&);
/// Gives a member the same partition numbers of topics with equal subscribers and sizes.
Output range(const Input&);
/// For share groups: a partition may have several members.
Output simple(const Input&);

}  // namespace groups::assignment
