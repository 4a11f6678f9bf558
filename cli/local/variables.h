#pragma once
#include <string>
#include <vector>

#include "cli/local/folder.h"
#include "common/config/environment.h"

namespace cli::local {

/// The names of the variables that this broker must not inherit, as they set what its cluster
/// decides: ids, roles, directories, listeners, voters and, if it is secured, its keys and users.
/// They are meant for another broker, such as one in a container.
std::vector<std::string> ignored_variables(const BrokerFolder&, const config::Environment&);

/// Names those of this process on standard error, if there are any.
void note_ignored_variables(const BrokerFolder&);

}  // namespace cli::local
