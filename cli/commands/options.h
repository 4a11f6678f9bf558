#pragma once
#include "cli/terminal/command.h"

// Options shared by several commands.
namespace cli {

struct Configuration;
struct Pace;

/// --config and --set.
void add_configuration_options(CLI::App& command, Configuration& to);
/// --throttle, --wait and --within.
void add_pace_options(CLI::App& command, Pace& to);

}  // namespace cli
