#pragma once
#include "cli/apply/plan.h"

namespace cli::apply {

/// Prints the changes as a diff, to standard output.
void print_diff(const Plan&);
/// The first `applied` changes are marked as applied.
Json plan_json(const Plan&, bool dry_run, size_t applied);

}  // namespace cli::apply
