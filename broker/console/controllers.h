#pragma once
#include <vector>

#include "broker/console/session.h"
#include "broker/settings.h"

namespace broker::console {

/// Describes the controller quorum: its leader, its voters, and the lag of each member.
void describe_controllers(const Session&, Reply);
/// The response while no controller is active, when DescribeQuorum would only time out.
http::Response no_quorum(const std::vector<VoterSettings>& voters);

}  // namespace broker::console
