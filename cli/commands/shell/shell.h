#pragma once
#include <string>
#include <vector>

#include "cli/help/tree.h"
#include "cli/terminal/command.h"

// Functions that apply to the whole command line.
namespace cli {

/// The last subcommand on the command line.
const CLI::App& innermost(const CLI::App& app);
/// Describes a command and all its subcommands.
help::Command describe_command(const CLI::App& command);
/// Prints the help, the version or the usage error. Returns the exit code.
int report_parse_error(const CLI::App& app, const CLI::ParseError& error);

void add_profile(CLI::App& app, Chosen& chosen);
/// After parsing: sets -b and --command-config of the chosen command from the profile that applies.
base::Status apply_profile(CLI::App& app);

void add_completion(CLI::App& app, Chosen& chosen);
/// Prints the candidates for a completion script; see help::completion_script.
/// `scenarios` are the candidates for a SCENARIO argument.
void print_completions(const CLI::App& app, const std::vector<std::string>& words,
                       const std::vector<std::string>& scenarios);

}  // namespace cli
