#pragma once
#include <string>
#include <vector>

#include "cli/cluster/describe.h"
#include "common/kafka/messages/metadata.h"

namespace lab {

/// Describes how the cluster's healthy topics would suffer while one broker is down: one line per
/// risk, with the first few topics affected.
std::vector<std::string> risks_of(const kafka::MetadataResponse&, const cli::MinIsr&);

/// The same with min.insync.replicas read from the cluster, plus warnings about what the lab can't
/// observe.
std::vector<std::string> risks_of(cli::KafkaClient&, const kafka::MetadataResponse&);

}  // namespace lab
