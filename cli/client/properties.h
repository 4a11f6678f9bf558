#pragma once
#include <functional>
#include <map>
#include <string>

#include "base/status.h"

namespace cli {

using ClientProperties = std::map<std::string, std::string, std::less<>>;

/// Reads a --command-config file. Values are trimmed, as in Kafka's clients.
base::Result<ClientProperties> read_client_properties(const std::string& file);

}  // namespace cli
