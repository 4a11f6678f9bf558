#pragma once
#include <cstdint>

#include "cli/lab/checker/output_checks.h"
#include "cli/lab/load/program_records.h"
#include "cli/lab/report/run.h"
#include "cli/lab/scenario/scenario.h"

namespace lab {

/// Checks the program's output, and adds its counts, findings and anomalies to `run`. The run's
/// steps, and the names and rules of its program, must already be set. `began_ns` is the origin of
/// the run's times.
void fill_program_results(const Scenario&, const load::ProgramRecords::Seen&, int64_t began_ns,
                          Run& run);

}  // namespace lab
