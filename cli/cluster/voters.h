#pragma once
#include <cstdint>

#include "cli/client/kafka_client.h"
#include "cli/cluster/quorum.h"
#include "common/base/status.h"

// Changes to the voters of the controller quorum. The active controller makes one at a time, and
// rejects one that would leave it without a majority.
namespace cli {

bool is_voter(const Quorum&, int32_t id);
/// kNotFound: the node is not an observer with the controller role.
base::Status add_voter(KafkaClient&, const Quorum&, int32_t id);
/// kFailedPrecondition, with a hint, unless the node is a voter.
base::Status require_voter(const Quorum&, int32_t id);
base::Status remove_voter(KafkaClient&, const Quorum&, int32_t id);

}  // namespace cli
