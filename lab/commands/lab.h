#pragma once
#include "cli/terminal/command.h"

namespace cli {

void add_lab(CLI::App& app, Chosen& chosen);
/// To the commands of `lab`.
void add_lab_load(CLI::App& lab, Chosen& chosen);
void add_lab_run(CLI::App& lab, Chosen& chosen);
void add_steady(CLI::App& lab, Chosen& chosen);
void add_lab_compare(CLI::App& lab, Chosen& chosen);

}  // namespace cli
