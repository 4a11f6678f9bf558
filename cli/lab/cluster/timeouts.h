#pragma once
#include <optional>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/transactions.h"
#include "common/base/status.h"

// Does at once what a cluster would do after its clients' timeouts, which often take a minute.
// Each function makes one attempt, for KafkaClient::retry.
namespace lab {

/// Removes all members from all groups but share groups.
base::Status expire_sessions(cli::KafkaClient&);
using Transactions = std::vector<cli::DescribedTransaction>;
base::Result<Transactions> ongoing_transactions(cli::KafkaClient&);
/// Aborts ongoing transactions, and fences their producers. With `only`, spares all others.
base::Status expire_transactions(cli::KafkaClient&,
                                 const std::optional<Transactions>& only = std::nullopt);

}  // namespace lab
