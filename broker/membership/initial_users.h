#pragma once
#include <map>
#include <string>

#include "broker/settings.h"
#include "common/base/status.h"

namespace broker {

/// Reads initial.users.file and initial.users into a map from name to password. A password is the
/// rest of its line, trimmed and without escape processing. The file may be missing unless the node
/// is `new_to_its_cluster`. Errors give line numbers, never the lines' content.
base::Result<std::map<std::string, std::string>> read_initial_users(const Settings& settings,
                                                                    bool new_to_its_cluster);

}  // namespace broker
