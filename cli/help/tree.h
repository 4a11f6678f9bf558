#pragma once
#include <string>
#include <string_view>
#include <vector>

/// Help, suggestions and completion. They use this description of the commands rather than the
/// parser, whose header is slow to compile.
namespace cli::help {

/// An option or a positional argument.
struct Argument {
    std::vector<std::string> names;  // an option's names with dashes, short ones first
    std::string value;               // "FILE", or a positional's name; empty for a flag
    std::string description;
    std::vector<std::string> choices;
    std::string range;  // "1 to 65535", "at least 0"
    std::string default_value;
    std::string variable;               // environment variable
    std::vector<std::string> needs;     // other options
    std::vector<std::string> excludes;  // other options
    int count = 1;                      // number of values, unless `unlimited`
    bool unlimited = false;
    bool required = false;

    bool has_name(std::string_view name) const;
};

struct Command {
    std::string name;  // "create"
    std::string path;  // "moldau topic create"
    std::string description;
    std::vector<Argument> positionals;
    std::vector<Argument> options;
    std::vector<Command> commands;
    bool needs_command = false;

    /// These return null if there is no match.
    const Command* command(std::string_view key) const;
    const Argument* option(std::string_view key) const;
};

/// Sets `value`, `choices` and `range` from a CLI11 type name such as "INT:INT in [1 - 9]". A
/// positional argument keeps its `value`.
void apply_type(std::string_view type, Argument& to);

}  // namespace cli::help
