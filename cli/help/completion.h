#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/help/tree.h"

namespace cli::help {

struct Candidate {
    std::string text;
    std::string description;
};

/// The possible completions of a command line's last word.
struct Completion {
    const Command* command = nullptr;          // the innermost one on the line
    std::map<std::string, std::string> given;  // the options before the cursor, by each name
    std::vector<Candidate> candidates;         // from the command tree; not filtered
    std::string value;                         // "TOPIC", "FILE": for the caller to resolve
    std::string option;                        // "--topic=", if the value is joined to its option
    std::string typed;                         // the last word, without `option`
};

/// `words` follow the program's name. The last one is at the cursor, and may be empty.
Completion complete(const Command& root, const std::vector<std::string>& words);

/// For bash, zsh or fish. Each calls `moldau __complete WORD...`, which prints "files",
/// "directories" or "words", and then a line for each candidate: its text, a tab, its description.
std::string_view completion_script(std::string_view shell);

}  // namespace cli::help
