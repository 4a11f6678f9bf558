#pragma once
#include <string>

#include "base/function.h"
#include "cli/client/kafka_client.h"

namespace cli::trial {

/// What the lab makes in a cluster of others.
struct Traces {
    std::string topic;
    std::string group;  // empty: none yet
};

/// Deletes them, the group as soon as it has no members; `tell` hears of what stays there.
void remove_traces(const Traces&, const Common& clients,
                   base::Function<void(const std::string& line)> tell);

}  // namespace cli::trial
