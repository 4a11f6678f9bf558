#pragma once
#include <string>
#include <vector>

#include "controller/balancer/plan.h"
#include "controller/decisions/decision.h"

namespace balancer {

/// Records for one entry of the metadata log, and their cause, for the controller's log.
struct Action {
    controller::Records records;
    std::string cause;
};

/// Whether the brokers and their configs are as they were when the plan was made.
bool is_current(const Plan&, const metadata::Image&);

/// Whether the topics and their configs are, too, so that the plan's verdict still holds.
bool has_current_status(const Plan&, const metadata::Image&);

/// The plan's cancellations and first moves. Each action concerns other partitions. Returns none if
/// a broker or one of those partitions has changed since the plan was made.
std::vector<Action> actions_of(const controller::State&, const Plan&);

}  // namespace balancer
