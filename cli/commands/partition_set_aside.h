#pragma once
#include "cli/terminal/command.h"

namespace cli {

/// `moldau partition set-aside` with list, show and delete.
void add_partition_set_aside(CLI::App& partition, Chosen& chosen);

}  // namespace cli
