#pragma once
#include <string>

#include "cli/client/kafka_client.h"
#include "cli/partitions/moves.h"

namespace cli {

/// The moves that give a topic this replication factor, if the brokers have room for them.
/// kAborted until the metadata has `min_partitions` of the topic.
base::Result<Moves> plan_replication_factor(KafkaClient& client, const std::string& name,
                                            size_t replication_factor, int32_t min_partitions);

}  // namespace cli
