#pragma once
#include <string>
#include <vector>

#include "cli/cluster/describe.h"
#include "kafka/messages/metadata.h"

namespace cli::trial {

/// What the topics of others suffer while one broker is out, though all is well now: a line each,
/// with the first few topics that are concerned.
std::vector<std::string> risks_of(const kafka::MetadataResponse&, const MinIsr&);

/// The same of all topics there, and what the lab can't see of the cluster.
std::vector<std::string> risks_of(KafkaClient&, const kafka::MetadataResponse&);

}  // namespace cli::trial
