#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/cluster/alter_configs.h"
#include "cli/cluster/partition_leaders.h"

// Estimates which records a shorter retention, another cleanup.policy or the end of tiering
// removes.
namespace cli {

/// An upper bound for one partition: retention removes only whole segments, and compaction keeps
/// the last record of each key.
struct Removal {
    int64_t records = 0;
    std::optional<int64_t> bytes = std::nullopt;  // in one replica, if the size is known
    std::string cause = {};                       // the topic option; empty if nothing is removed
};

struct RetentionPlan {
    std::map<TopicPartition, Removal> removals;  // of the topics whose policy gets stricter
    PartitionErrors errors;                      // such partitions without an estimate
    std::vector<std::string> hidden;             // topics whose configs the user may not read

    /// "up to 12 messages (about 3 KiB) in 2 partitions of 'orders'"; empty if there are none.
    std::string summary() const;
};

/// Changes nothing, and sends no request unless the change has such an option. A change of one
/// broker is planned as if no other broker had a safer value.
base::Result<RetentionPlan> plan_retention(KafkaClient&, const Alteration&);

}  // namespace cli
