#pragma once
#include <vector>

#include "broker/console/session.h"
#include "broker/settings.h"

namespace broker::console {

/// The quorum of controllers: who leads it, who votes, and how far each is.
void tell_controllers(const Session&, Reply);
/// In its place while no controller is active, where a request would wait for its timeout.
http::Response no_quorum(const std::vector<VoterSettings>& voters);

}  // namespace broker::console
