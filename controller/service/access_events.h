#pragma once
#include "controller/decisions/decision.h"
#include "controller/decisions/requester.h"
#include "controller/service/events.h"

namespace controller {

/// Log lines for changes to users, tokens, ACLs and quotas, without secrets. `before` is the state
/// that the records apply to. `cause` names the requester, and is empty if that is unknown.
Events access_events(const Records&, const metadata::Image& before, const std::string& cause);

/// For the log: "requested by User:ann from 10.0.0.7". Empty if the principal is unknown.
std::string requested_by(const Requester&);

}  // namespace controller
