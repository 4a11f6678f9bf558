#pragma once
#include "cli/client/profile.h"

namespace cli::local {

/// choose_target(), or the cluster that runs in ./.moldau if nothing names another.
base::Result<ClusterTarget> find_target(const ConnectionFlags& flags);

/// For a command that falls back to localhost:9092: warns if ./.moldau has a cluster on other
/// ports.
void note_stopped_cluster();

}  // namespace cli::local
