#pragma once
#include <vector>

#include "common/config/view.h"

/// Config entries as Kafka 4.4 shows them to clients. The values are those of ConfigView; sources
/// and synonyms differ for options that are not set.
namespace config {

ConfigEntry described_for_topic(ConfigEntry);
ConfigEntry described_for_broker(ConfigEntry);
/// False for a broker's throttle that is not set, which Kafka leaves out.
bool is_listed(const ConfigEntry&);
/// The cluster-wide defaults, which always include min.insync.replicas.
std::vector<ConfigEntry> described_for_cluster(const ConfigView&);

}  // namespace config
