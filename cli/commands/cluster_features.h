#pragma once
#include "cli/terminal/command.h"

namespace cli {

/// `moldau cluster features` and its subcommands upgrade and downgrade.
void add_cluster_features(CLI::App& cluster, Chosen& chosen);

}  // namespace cli
