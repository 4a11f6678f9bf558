#pragma once
#include <vector>

#include "config/view.h"

/// Config entries as Kafka 4.4 shows them to clients. The values are those of ConfigView; sources
/// and synonyms differ where nobody has set the option.
namespace config {

ConfigEntry described_for_topic(ConfigEntry);
ConfigEntry described_for_broker(ConfigEntry);
/// The defaults of all brokers. min.insync.replicas is always among them.
std::vector<ConfigEntry> described_for_cluster(const ConfigView&);

}  // namespace config
