#pragma once
#include <string>
#include <vector>

#include "common/config/server_properties.h"

namespace config {

/// Why no node can be started from a configuration.
struct ConfigProblem {
    std::string from;  // where the option at fault is set, as Setting has it; empty: nowhere
    std::string what;

    std::string text() const { return from.empty() ? what : from + ": " + what; }
};
/// All that read_server_properties() refuses. Whether values go together is looked at once each is
/// good.
std::vector<ConfigProblem> config_problems(const ConfigSources&);

}  // namespace config
