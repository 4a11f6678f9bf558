#pragma once
#include "cli/terminal/command.h"

namespace cli {

/// `moldau group seek`
void add_group_seek(CLI::App& group, Chosen& chosen);

}  // namespace cli
