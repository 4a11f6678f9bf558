#pragma once
#include <string>
#include <vector>

#include "cli/help/tree.h"

namespace cli::help {

/// The paths of the commands that may be meant by `word`, which `parent` does not have: a similar
/// one of `parent`, or else those of that name anywhere below `root`.
std::vector<std::string> similar_commands(const Command& root, const Command& parent,
                                          const std::string& word);

/// The option of `command` that may be meant by `word`; empty if none is similar.
std::string similar_option(const Command& command, const std::string& word);

}  // namespace cli::help
