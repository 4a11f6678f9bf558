// The input of an assignor with small integers for members and partitions.
#pragma once
#include <cstddef>
#include <vector>

#include "services/groups/assignment/assignor.h"

namespace groups::assignment {

/// The partitions of all topics that have the same subscribers. Any of them may go to any
/// subscriber, so the assignors need not tell these topics apart. If all members subscribe to the
/// same topics, there is one pool.
struct Pool {
    std::vector<size_t> subscribers;  // indexes of Input::members, by next heartbeat
    PartitionSet partitions;
    /// For each partition, the subscribers that had it in the previous target, by next heartbeat.
    std::vector<std::vector<size_t>> previous;
};

/// The indexes of the members, from the one whose heartbeat is due first.
std::vector<size_t> by_next_heartbeat(const Input&);

/// Ordered by their number of subscribers, ascending. Each has a subscriber and a partition.
std::vector<Pool> pools_of(const Input&);

}  // namespace groups::assignment
