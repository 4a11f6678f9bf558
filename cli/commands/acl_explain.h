#pragma once
#include "cli/terminal/command.h"

namespace cli {

/// `moldau acl explain`
void add_acl_explain(CLI::App& acl, Chosen& chosen);

}  // namespace cli
