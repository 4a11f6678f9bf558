#pragma once
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/metadata/image.h"

namespace backup {

/// The cluster that a backup is restored into. Each node derives the same from its arguments.
struct Target {
    std::string cluster_id;
    std::vector<base::BrokerId> brokers;  // sorted

    /// `identity` has everything that the nodes must agree on; it determines the cluster's id.
    static Target of(const std::string& identity, std::vector<base::BrokerId> brokers);
};

/// The metadata that a restored cluster starts from. It has no brokers, no tiers and no deleted
/// topics. Partitions keep their replicas where the target has those brokers, and await an election
/// by logs. Leader epochs and producer ids skip a range, and links are paused. Its metadata.version
/// is at least 14.
base::Result<metadata::ImagePtr> restored_image(const metadata::Image& backed_up, const Target&);

}  // namespace backup
