#pragma once
#include <optional>
#include <string>

#include "services/share/sim/network.h"

namespace share::sim {

/// Simulates workers whose sessions have many partitions on several shards, some with a backlog.
/// Between two fetches they acknowledge and renew, in a fixed rhythm or at random, and now and then
/// their assignment changes. Every partition with a backlog must get its turn: it waits for at most
/// one fetch of each other partition that has records. Returns the first violation, or nullopt.
std::optional<std::string> simulate_turns(World&);

}  // namespace share::sim
