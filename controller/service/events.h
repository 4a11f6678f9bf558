#pragma once
#include <string>
#include <vector>

#include "common/metadata/delta.h"
#include "controller/raft/configuration.h"

namespace controller {

/// A log line that describes a change to operators.
struct Event {
    enum Level { info, warning } level = info;
    std::string text;

    bool operator==(const Event&) const = default;
};
using Events = std::vector<Event>;

/// The events of a committed metadata entry: changes to brokers and topics, and elections. `cause`
/// is the reason for the decision, and is empty if the records speak for themselves.
Events events_of(const metadata::Delta&, const metadata::Image& after, const std::string& cause);

/// The events of a committed change to the quorum's membership.
Events events_of(const raft::Configuration& before, const raft::Configuration& after);

}  // namespace controller
