#pragma once
#include <vector>

#include "common/metadata/delta.h"

namespace metadata {

struct LostReplica {
    const Topic* topic = nullptr;
    const Partition* partition = nullptr;
};

/// Returns the partitions whose only replica is on a broker that the delta registers with a new
/// disk. No election shows this loss, because such a replica leads again whatever it holds.
std::vector<LostReplica> lost_sole_replicas(const Delta&, const Image& after);

}  // namespace metadata
