#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/backup/open_bucket.h"
#include "broker/settings.h"
#include "services/backup/catalog.h"
#include "services/backup/restored_image.h"

namespace broker {

/// One node's part in the restore of a cluster.
struct RestorePlan {
    struct Partition {
        std::shared_ptr<const metadata::Topic> topic;
        base::PartitionIndex index = 0;
        const backup::Partition* stored = nullptr;  // in `indexes`
        uint64_t bytes = 0;
        std::string log_dir = {};  // of a replica
    };

    backup::Manifest manifest;
    backup::Target target;
    metadata::ImagePtr image;
    /// The voter with the lowest id writes the metadata, and the tiers.
    base::BrokerId founder;
    std::map<std::string, backup::TopicIndex> indexes;  // by topic
    std::vector<Partition> replicas;
    std::vector<Partition> tiers;
    std::vector<std::string> warnings;
};

uint64_t total_bytes(const std::vector<RestorePlan::Partition>&);

/// Reads the backup's metadata and indexes, and checks that this node can take its part. Without
/// `brokers` they are the backup's, or this one if it names no voters. Changes nothing. Blocks.
/// kAlreadyExists if the node can only join the `running_cluster`, which is an id or empty.
base::Result<std::unique_ptr<RestorePlan>> plan_restore(const Settings&, OpenBucket& source,
                                                        backup::Manifest,
                                                        std::vector<base::BrokerId> brokers,
                                                        const std::string& running_cluster);

}  // namespace broker
