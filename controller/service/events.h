#pragma once
#include <string>
#include <vector>

#include "controller/raft/configuration.h"
#include "metadata/delta.h"

namespace controller {

/// What operators should know of a change: a line for the log.
struct Event {
    enum Level { info, warning } level = info;
    std::string text;

    bool operator==(const Event&) const = default;
};
using Events = std::vector<Event>;

/// Of a committed entry of the metadata log: brokers that came, went or were fenced, topics, and
/// elections. `cause`: why it was decided; empty where the records tell.
Events events_of(const metadata::Delta&, const metadata::Image& after, const std::string& cause);

/// Of a committed change of the quorum's members.
Events events_of(const raft::Configuration& before, const raft::Configuration& after);

}  // namespace controller
