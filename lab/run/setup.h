#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "base/status.h"
#include "cli/cluster/topics.h"
#include "lab/faults/local_cluster.h"
#include "lab/load/load.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {

/// What a scenario needs before it begins.

/// The brokers, where the lab starts them.
LocalCluster::Setup brokers_for(const lab::Scenario&, uint64_t seed);

/// Topics for the load. The first is the one that is looked at, and the names of the others begin
/// with its own. `is_foreign`: the cluster has defaults of its own, by which records may go.
std::vector<NewTopic> topics_for(const lab::Scenario&, const std::string& first, bool is_foreign);

/// The clients, by what the scenario says of them.
load::Options load_for(const lab::Scenario&, const std::string& first_topic);

/// Whether Moldau's own client can be among them. kInvalidArgument: why not.
base::Status can_be_native(const lab::Scenario&, bool starts_brokers);

}  // namespace cli::trial
