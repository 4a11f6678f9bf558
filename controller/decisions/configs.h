#pragma once
#include <optional>
#include <string>

#include "common/kafka/errors.h"
#include "common/kafka/messages/alter_configs.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Replaces all dynamic configs of each resource.
Decision<kafka::AlterConfigsResponse> alter_configs(const State&,
                                                    const kafka::AlterConfigsRequest&);

/// Sets (0), deletes (1), appends to (2) and subtracts from (3) single configs of each resource.
Decision<kafka::IncrementalAlterConfigsResponse> incremental_alter_configs(
    const State&, const kafka::IncrementalAlterConfigsRequest&);
// Both take topics (3 if unknown), brokers ("": all of them; 102 if unknown) and groups, known or
// not (35 below metadata.version 6, 44 for more than max_changes); anything else is 42, as are a
// resource or a config twice, a value that is null, and what only a restart can change. 40: no such
// config, or a value that is refused. What Kafka knows is taken even where it has no effect, and so
// is the removal of whatever is not there. A resource is changed whole or not at all.

/// Configs for a new topic as they are to be stored, in the form that Kafka has; or why not.
kafka::Outcome<config::Configs> new_topic_configs(config::Configs);

}  // namespace controller
