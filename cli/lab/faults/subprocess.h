#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace lab {

struct SubprocessResult {
    std::optional<int> exit_code;  // unset if it timed out, or a signal ended it
    std::string output;            // standard output and error
};

/// Runs a program to its end, or kills it after `timeout`. The first argument is its path. Its
/// output replaces the file `log_path`.
base::Result<SubprocessResult> run_subprocess(std::vector<std::string> arguments,
                                              const std::string& log_path,
                                              std::chrono::seconds timeout);

}  // namespace lab
