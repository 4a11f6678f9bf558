#pragma once
#include <map>
#include <string>

#include "base/status.h"
#include "broker/settings.h"

namespace broker {

/// The users of initial.users.file and initial.users with their passwords, by name. A password is
/// the rest of its line as an editor shows it: trimmed, and without escapes. A node that is not
/// `new_to_its_cluster` may have lost the file. Errors name lines, never what is in them.
base::Result<std::map<std::string, std::string>> read_initial_users(const Settings& settings,
                                                                    bool new_to_its_cluster);

}  // namespace broker
