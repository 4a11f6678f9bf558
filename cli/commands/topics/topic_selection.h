#pragma once
#include <string>
#include <vector>

#include "cli/cluster/offsets.h"
#include "cli/terminal/command.h"

namespace cli {

/// The topics on a command line: names, or with --regex, patterns.
struct TopicSelection {
    std::vector<std::string> names;
    bool are_patterns = false;

    /// Adds TOPIC and --regex, and returns the former.
    CLI::Option* add_options(CLI::App& command);
    /// Sorted by name. kNotFound: a named topic doesn't exist, or no pattern matches.
    base::Result<std::vector<Topic>> find(KafkaClient&, bool match_internal = false) const;
    /// The matches of the patterns, or else the names as given, whether or not they exist.
    base::Result<std::vector<std::string>> expand(KafkaClient&) const;
};

}  // namespace cli
