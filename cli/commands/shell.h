#pragma once
#include <string>
#include <vector>

#include "cli/help/tree.h"
#include "cli/terminal/command.h"

// What concerns the command line as a whole.
namespace cli {

/// The command that was named last.
const CLI::App& innermost(const CLI::App& app);
/// With all commands below it.
help::Command describe_command(const CLI::App& command);
/// Prints the help, the version or what is wrong with the command line. Returns the exit code.
int report_parse_error(const CLI::App& app, const CLI::ParseError& error);

void add_profile(CLI::App& app, Chosen& chosen);
/// After parsing: sets -b and --command-config of the chosen command from the profile that applies.
base::Status apply_profile(CLI::App& app);

void add_completion(CLI::App& app, Chosen& chosen);
/// Answers a completion script; see help::completion_script.
/// `scenarios` are the candidates for a SCENARIO argument.
void print_completions(const CLI::App& app, const std::vector<std::string>& words,
                       const std::vector<std::string>& scenarios);

}  // namespace cli
