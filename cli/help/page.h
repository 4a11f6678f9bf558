#pragma once
#include <string>

#include "cli/help/tree.h"

namespace cli::help {

/// What `--help` prints, with the command's entries of examples.txt.
std::string page(const Command& command);

}  // namespace cli::help
