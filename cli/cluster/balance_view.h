#pragma once
#include <string>

#include "cli/cluster/balance.h"
#include "cli/terminal/output.h"

// The balancer's status as `moldau balance` prints it.
namespace cli {

/// The state and its detail: "moving: …".
std::string balance_headline(const BalanceStatus&);
/// The moves in progress and the planned ones: "12 moves left, 1.5 GiB to copy".
std::string remaining_moves_text(const BalanceStatus&);
/// "orders-3 on broker 1 (no-room): …"
std::string stall_text(const BalanceStatus::Stall&);

/// The headline, the load by broker, the moves in progress, and the stalls.
std::string balance_status_text(const BalanceStatus&, bool colour);
/// The headline, the planned moves, and the stalls.
std::string balance_plan_text(const BalanceStatus&, bool colour);
/// Keys are the names of the fields. Unknown sizes and rates are null.
Json balance_json(const BalanceStatus&);

}  // namespace cli
