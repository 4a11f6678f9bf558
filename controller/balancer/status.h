#pragma once
#include "common/kafka/messages/balance.h"
#include "controller/balancer/model.h"
#include "controller/balancer/schedule.h"

namespace balancer {

/// The brokers and the moves in progress, from a model to which no move has been applied yet.
kafka::BalanceStatus describe_cluster(const metadata::Image&, const Model&, const Loads&);

/// Adds the planned moves and the stalls.
void describe_schedule(const metadata::Image&, const Schedule&, kafka::BalanceStatus&);

}  // namespace balancer
