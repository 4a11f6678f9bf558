#pragma once
#include <string>
#include <string_view>

#include "cli/lab/report/run.h"
#include "common/base/status.h"

namespace lab {

/// report.json: the whole run, with the field names of run.h as keys.
std::string run_json(const Run&);
/// Parses the output of run_json(), including that of older releases. kInvalidArgument: it is not a
/// report.
base::Result<Run> read_run(std::string_view json);

}  // namespace lab
