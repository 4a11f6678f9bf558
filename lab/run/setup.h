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

/// The setup that a scenario requires.

/// The brokers, if the lab starts them.
LocalCluster::Setup brokers_for(const lab::Scenario&, uint64_t seed);

/// The topics of the load. The lab watches the first one, whose name is the prefix of the others.
/// `is_external` overrides cluster defaults that could delete records.
std::vector<NewTopic> topics_for(const lab::Scenario&, const std::string& first, bool is_foreign);

/// The client options that the scenario specifies.
load::Options load_for(const lab::Scenario&, const std::string& first_topic);

/// Returns kInvalidArgument, with the reason, if the run can't use Moldau's own client.
base::Status can_be_native(const lab::Scenario&, bool starts_brokers);

}  // namespace cli::trial
