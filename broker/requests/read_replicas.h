#pragma once
#include <string>
#include <vector>

#include "base/ids.h"
#include "metadata/image.h"
#include "replication/partition.h"

/// KIP-392: the leader sends a consumer that says where it is to a replica there.
namespace broker {

/// The replicas in that rack that serve; none if `self` is one of them.
std::vector<base::BrokerId> replicas_in(const std::string& rack, const metadata::Image&,
                                        const metadata::Partition&, base::BrokerId self);
/// The one of them that is known to have most, if it has the offset; or -1.
base::BrokerId preferred(const std::vector<base::BrokerId>& replicas, const replication::Partition&,
                         base::Offset);

}  // namespace broker
