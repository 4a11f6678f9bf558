#pragma once
#include <string>

#include "common/base/status.h"
#include "common/kafka_client/access.h"

namespace cli {

using kafka_client::ClientProperties;

/// Reads a --command-config file. Values are trimmed, as in Kafka's clients.
base::Result<ClientProperties> read_client_properties(const std::string& file);

}  // namespace cli
