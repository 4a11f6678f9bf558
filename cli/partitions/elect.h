#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/kafka/messages/elect_leaders.h"

namespace cli {

/// Partitions by topic; nullopt means all partitions.
using ElectionScope = decltype(kafka::ElectLeadersRequest::topic_partitions);
enum class Election : int8_t { preferred = 0, unclean = 1 };

struct ElectedPartition {
    std::string topic;
    int32_t partition = 0;
};
/// Returns the partitions whose leader changed. Reports the broker's errors through failure().
base::Result<std::vector<ElectedPartition>> elect_leaders(KafkaClient&, const ElectionScope&,
                                                          Election);

}  // namespace cli
