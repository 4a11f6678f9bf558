#pragma once
#include "cli/client/kafka_client.h"
#include "common/base/status.h"

// Does at once what a cluster would do after its clients' timeouts, which often take a minute.
// Each function makes one attempt, for KafkaClient::retry.
namespace lab {

/// Removes all members from all classic and consumer groups.
base::Status expire_sessions(cli::KafkaClient&);
/// Aborts all ongoing transactions, and fences their producers.
base::Status expire_transactions(cli::KafkaClient&);

}  // namespace lab
