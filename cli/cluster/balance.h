#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/status.h"
#include "common/kafka/messages/balance.h"

// Requests to the controller's balancer. The rows of its status may be about a second old, but its
// state is never a verdict on brokers or options that have changed since.
namespace cli {

using kafka::BalanceStatus;

/// kFailedPrecondition, with the remedy: the cluster has no balancer.
base::Result<BalanceStatus> balance_status(KafkaClient&,
                                           int8_t query = kafka::BalanceQuery::status);
/// For commands that work on any cluster: the status is empty if there is no balancer.
base::Result<BalanceStatus> balance_status_if_any(KafkaClient&);
/// For commands that only annotate their output: also empty if the request fails or is slow.
BalanceStatus balance_status_or_empty(KafkaClient&, int8_t query = kafka::BalanceQuery::status);

/// kFailedPrecondition, with the remedy: the balancer is off.
base::Status require_balancer_on(const BalanceStatus&);
base::Status enable_balancer(KafkaClient&, bool enabled);

/// The broker's BalanceStatus::Broker::state; empty if the status lacks it.
std::string balance_state_of(const BalanceStatus&, int32_t broker);
/// Whether a broker in this state is kept from getting replicas: cordoned, leaving or left.
bool is_closed_state(std::string_view state);
std::vector<int32_t> brokers_in_state(const BalanceStatus&, std::string_view state);

/// Removes the replicas that the balancer is still copying. They are extra copies, so a partition
/// is neither under-replicated nor under min ISR for lack of them. Moves that have just begun
/// are found only in a status with the plan.
void remove_pending_copies(const BalanceStatus&, kafka::MetadataResponse&);

}  // namespace cli
