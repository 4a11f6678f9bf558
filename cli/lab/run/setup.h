#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "cli/cluster/alter_configs.h"
#include "cli/cluster/topics.h"
#include "cli/lab/faults/local_cluster.h"
#include "cli/lab/load/load.h"
#include "cli/lab/scenario/scenario.h"
#include "common/base/status.h"

namespace lab {

/// The setup that a scenario requires.

/// The brokers, if the lab starts them.
LocalCluster::Setup brokers_for(const Scenario&, uint64_t seed);

/// The name of the load's topic in scenarios, whatever its name in the cluster.
inline constexpr const char* load_topic_alias = "lab";

/// The topics of the load. The lab watches the first one, whose name is the prefix of the others.
/// `is_external` overrides cluster defaults that could delete records.
std::vector<cli::NewTopic> topics_for(const Scenario&, const std::string& first, bool is_external);

bool is_tiered(const cli::NewTopic&);

/// The client options that the scenario specifies.
load::Options load_for(const Scenario&, const std::string& first_topic);

/// Turns the load into the input of a user's program.
void feed_program(std::shared_ptr<load::ProgramRecords>, load::Options&);

/// Returns kInvalidArgument if the scenario needs a program that the run lacks, or the reverse.
base::Status check_program_steps(const Scenario&, bool has_program);

/// The configs of the load's share group.
cli::Alteration queue_configs(const load::Options&);

/// Returns kInvalidArgument, with the reason, if the run can't use Moldau's own client.
base::Status check_native_client(const Scenario&, bool starts_brokers);

}  // namespace lab
