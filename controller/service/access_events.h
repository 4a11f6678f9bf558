#pragma once
#include "controller/decisions/decision.h"
#include "controller/decisions/requester.h"
#include "controller/service/events.h"

namespace controller {

/// Changes of users, tokens, ACLs and quotas, without secrets. `before`: the state that the records
/// change; `cause`: who asked for it, empty if nobody is known.
Events access_events(const Records&, const metadata::Image& before, const std::string& cause);

/// For the log: "requested by User:ann from 10.0.0.7"; empty where nobody is known.
std::string requested_by(const Requester&);

}  // namespace controller
