#pragma once
#include "cli/terminal/command.h"

namespace lab {

void add_lab(CLI::App& app, cli::Chosen& chosen);
/// To the commands of `lab`.
void add_lab_load(CLI::App& lab, cli::Chosen& chosen);
void add_lab_run(CLI::App& lab, cli::Chosen& chosen);
void add_lab_test(CLI::App& lab, cli::Chosen& chosen);
void add_steady(CLI::App& lab, cli::Chosen& chosen);
void add_lab_compare(CLI::App& lab, cli::Chosen& chosen);

}  // namespace lab
