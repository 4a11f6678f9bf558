#pragma once
#include "cli/terminal/command.h"

namespace cli {

void add_apply(CLI::App& app, Chosen& chosen);
void add_export(CLI::App& app, Chosen& chosen);

}  // namespace cli
