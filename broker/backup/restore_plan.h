#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/backup/open_bucket.h"
#include "broker/settings.h"
#include "common/config/link_options.h"
#include "services/backup/catalog.h"
#include "services/backup/restored_image.h"

namespace broker {

/// The operator's choices. `brokers` and `topics` must be the same on all nodes.
struct RestoreChoices {
    /// Empty: the backup's, or this node if it names no voters.
    std::vector<base::BrokerId> brokers;
    config::NameFilter topics = {{"*"}, {}};  // the others are restored without records
    bool accepts_gaps = false;
    bool copies_first = false;  // no tier is read from the backup
};

/// One node's part in the restore of a cluster.
struct RestorePlan {
    struct Partition {
        std::shared_ptr<const metadata::Topic> topic;
        base::PartitionIndex index = 0;
        const backup::Partition* stored = nullptr;  // in `indexes`
        uint64_t bytes = 0;
        std::string log_dir = {};  // of a replica
    };

    RestoreChoices choices;
    backup::Manifest manifest;
    backup::Target target;
    metadata::ImagePtr image;
    /// The voter with the lowest id writes the metadata, and the tiers.
    base::BrokerId founder;
    std::map<std::string, backup::TopicIndex> indexes;  // by topic
    std::vector<Partition> replicas;
    std::vector<Partition> tiers;  // that the restore copies
    std::vector<Partition>
        source_tiers;  // that the cluster reads from the backup, and copies later
    std::vector<std::string> empty_topics;  // which are excluded
    std::vector<std::string> gaps;          // topics whose index is lost
    std::vector<std::string> warnings;
};

uint64_t total_bytes(const std::vector<RestorePlan::Partition>&);

/// Reads the backup's metadata and indexes, and checks that this node can take its part.
/// Changes nothing. Blocks.
/// kAlreadyExists if the node can only join the `running_cluster`, which is an id or empty.
base::Result<std::unique_ptr<RestorePlan>> plan_restore(const Settings&, OpenBucket& source,
                                                        backup::Manifest, RestoreChoices,
                                                        const std::string& running_cluster);

}  // namespace broker
