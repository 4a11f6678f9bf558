#pragma once
#include <string>

#include "cli/help/tree.h"

namespace cli::help {

/// The `--help` text, including the command's entries in examples.txt.
std::string page(const Command& command);

}  // namespace cli::help
