#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/lab/cluster/leaders.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"

namespace lab {

/// A plan that moves a partition off a broker, and then back with that broker as its leader.
struct RoundTrip {
    size_t partition = 0;
    std::vector<int32_t> away, back;  // the replicas after each move, the preferred leader first
};
/// Picks a partition that the broker leads, or else one that it has a replica of.
/// kFailedPrecondition: there is no such partition, or no other broker.
base::Result<RoundTrip> plan_round_trip(int32_t broker, const std::vector<int32_t>& all,
                                        const std::vector<PartitionState>& partitions);
/// Whether the partition has exactly these replicas, all in sync.
bool has_settled_on(const PartitionState&, std::vector<int32_t> replicas);

/// Request a reassignment, and an election of the preferred leader.
base::Status move_partition(const cli::Common&, const std::string& topic, size_t partition,
                            const std::vector<int32_t>& replicas);
base::Status elect_preferred(const cli::Common&, const std::string& topic, size_t partition);

}  // namespace lab
