#pragma once
#include "cli/client/profile.h"

namespace cli::local {

/// choose_target(), or the cluster that runs in ./.moldau if nothing names another.
base::Result<ClusterTarget> find_target(const ConnectionFlags& flags);

}  // namespace cli::local
