#pragma once
#include <cstdint>
#include <vector>

#include "cli/lab/report/run.h"
#include "common/kafka/messages/balance.h"
#include "common/kafka/messages/metadata.h"

namespace lab {

/// Counts from Metadata, independently of the balancer. `members` are the cluster's brokers;
/// replicas on any other broker count as missing.
Placement placement_of(const kafka::MetadataResponse&, const std::vector<int32_t>& members);

/// Whether the balancer has nothing left to do for a cluster of `members`. A status that predates
/// the arrival or loss of a broker does not count.
bool is_balanced(const kafka::BalanceStatus&, const std::vector<int32_t>& members);

}  // namespace lab
