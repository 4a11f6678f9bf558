#pragma once
#include <cstddef>
#include <string>

#include "broker/console/session.h"
#include "common/kafka/messages/list_partition_reassignments.h"

/// The load of each broker, and the balancer's state, moves and stalls.
namespace broker::console {

inline constexpr size_t max_listed_moves = 50;

/// Requests the status from the active controller.
void describe_balance(const Session&, Reply);
/// Unknown sizes and rates are null.
http::Response balance_response(const kafka::ListPartitionReassignmentsResponse&);
/// The response when there is no status: its state is null.
http::Response unknown_balance(const std::string& reason);

}  // namespace broker::console
