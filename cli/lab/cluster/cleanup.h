#pragma once
#include <string>

#include "cli/client/kafka_client.h"
#include "common/base/function.h"

namespace lab {

/// The resources that the lab creates in an external cluster.
struct CreatedResources {
    std::string topic;
    std::string group;  // empty: none yet
};

/// Deletes the topic, and the group once it has no members. `warn` receives a line for each one
/// that remains.
void clean_up(const CreatedResources&, const cli::Common& clients,
              base::Function<void(const std::string& line)> warn);

}  // namespace lab
