#pragma once
#include <functional>
#include <optional>
#include <vector>

#include "controller/balancer/plan.h"
#include "controller/balancer/schedule.h"

// The goals, the most urgent first. Each adds moves that improve its own measure without worsening
// that of a goal above it, which is why the balancer comes to rest.
namespace balancer {

/// Whether a replica's log has been offline for so long that it is to be replaced.
using IsLost = std::function<bool(const Partition&, BrokerIndex)>;

/// The balancer's own moves that have lost their target or their purpose. Marks none as cancelled
/// in the model: the next run sees the result.
std::vector<Cancellation> obsolete_moves(const Model&, const Settings&);

/// Replaces lost replicas and those on dead and leaving brokers, the partitions with the fewest
/// copies first.
void plan_repairs(Schedule&, const IsLost&);

/// Moves replicas off disks that are above balancer.max.disk.usage.percent.
void plan_disk_relief(Schedule&);

/// Spreads each partition over as many racks as possible.
void plan_racks(Schedule&);

/// Evens out the number of replicas of each topic, and then of all topics.
void plan_replica_counts(Schedule&);

/// Evens out the number of preferred leaders of all topics, and then of each topic. Moves a
/// partition with traffic only where idle ones can't do that.
void plan_leader_counts(Schedule&);

/// Swaps leaders to even out client traffic. If there is nothing to swap, swaps replicas to even
/// out stored bytes and replication traffic.
void plan_load_swaps(Schedule&);

/// The best broker for the replica on `from` among those that `accepts`: in a rack that the
/// partition lacks, then with the fewest replicas of its topic, then of all topics.
std::optional<BrokerIndex> best_target(const Model&, const Partition&, BrokerIndex from,
                                       const std::function<bool(BrokerIndex)>& accepts);

}  // namespace balancer
