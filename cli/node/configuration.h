#pragma once
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/config/environment.h"
#include "common/config/server_properties.h"

namespace cli {

/// This process's variables, except those that only the client commands read.
config::Environment environment_variables();

/// The key and the value of `--set KEY=VALUE`, with a unit converted. The error never contains the
/// value.
base::Result<std::pair<std::string, std::string>> parse_set_argument(const std::string& argument);

/// How a node is configured: by a file, if one is named, the environment, and --set.
struct Configuration {
    std::string file;              // --config; empty: by the environment alone
    std::vector<std::string> set;  // --set KEY=VALUE
    std::string set_from{};        // --set-from: a properties file, over `set`; empty: none

    /// With all that the file and the environment name read. kNotFound: the file can't be.
    base::Result<config::ConfigSources> sources() const;
    /// Checked, as `serve` takes it.
    base::Result<config::ServerProperties> read() const;
};

}  // namespace cli
