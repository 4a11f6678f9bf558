#pragma once
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "replication/partition.h"

/// KIP-392: the leader directs a consumer that reports its rack to a replica in that rack.
namespace broker {

/// The in-sync replicas in that rack that are in service; empty if `self` is one of them.
std::vector<base::BrokerId> replicas_in_rack(const std::string& rack, const metadata::Image&,
                                             const metadata::Partition&, base::BrokerId self);
/// The replica that is known to have the longest log, if that reaches the offset; otherwise -1.
base::BrokerId preferred_read_replica(const std::vector<base::BrokerId>& replicas,
                                      const replication::Partition&, base::Offset);

}  // namespace broker
