#pragma once
#include <string>
#include <vector>

#include "cli/help/tree.h"

namespace cli::help {

/// Suggests command paths for the unknown `word`: a similar subcommand of `parent`, or else the
/// commands with that name anywhere below `root`.
std::vector<std::string> similar_commands(const Command& root, const Command& parent,
                                          const std::string& word);

/// Suggests an option of `command` for the unknown `word`; empty if none is similar.
std::string similar_option(const Command& command, const std::string& word);

}  // namespace cli::help
