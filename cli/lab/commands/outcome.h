#pragma once
#include <cstdint>
#include <string>

#include "cli/lab/run/runner.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"

// `lab run` and `lab test` share these functions.
namespace lab {

/// A random seed that is short enough to type.
uint64_t draw_seed();

/// Carries out the run, writes its report and prints its verdict, which sets the exit code. A run
/// that can't be carried out is inconclusive. An empty `directory` means lab-report/SCENARIO-SEED.
base::Status run_and_report(const base::Result<Settings>&, std::string directory, cli::Format);

}  // namespace lab
