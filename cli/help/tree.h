#pragma once
#include <string>
#include <string_view>
#include <vector>

/// Help, suggestions and completion. They work on this description of the commands, so that they
/// need not include the parser, which takes long to compile.
namespace cli::help {

/// An option or a positional argument.
struct Argument {
    std::vector<std::string> names;  // of an option, with dashes, the short ones first
    std::string value;               // "FILE", or a positional's name; empty for a flag
    std::string description;
    std::vector<std::string> choices;
    std::string range;  // "1 to 65535", "at least 0"
    std::string default_value;
    std::string variable;               // of the environment
    std::vector<std::string> needs;     // other options
    std::vector<std::string> excludes;  // other options
    int count = 1;                      // of values, if not `unlimited`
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

    /// Null if there is none.
    const Command* command(std::string_view wanted) const;
    const Argument* option(std::string_view wanted) const;
};

/// Sets `value`, `choices` and `range` from CLI11's name of a type, such as "INT:INT in [1 - 9]".
/// The `value` of a positional argument stays.
void apply_type(std::string_view type, Argument& to);

}  // namespace cli::help
