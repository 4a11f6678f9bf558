#pragma once
#include <string>

#include "cli/lab/report/run.h"
#include "common/base/status.h"

namespace lab {

/// Writes report.html, report.json and junit.xml into `directory`, creating it if necessary.
base::Status write_report(const Run&, const std::string& directory);
/// Call this before a run. It creates the folder, and fails if that is not writable. It removes any
/// earlier report, which could otherwise be mistaken for that of a run that fails.
base::Status prepare_report(const std::string& directory);

}  // namespace lab
