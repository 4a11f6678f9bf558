#pragma once
#include <vector>

#include "services/registry/remote/diff.h"

namespace cli {

/// The changed lines with three lines around each; "..." stands for the others.
void print_changed_lines(const std::vector<registry::remote::DiffLine>& lines,
                         const char* indent = "");

}  // namespace cli
