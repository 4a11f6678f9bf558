#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace cli::local {

struct SubprocessResult {
    std::optional<int> exit_code;  // unset if it timed out, or a signal ended it
    std::string output;            // standard output and error
};

/// Runs a program to its end, or kills it after `timeout` or once `is_cancelled`. The first
/// argument is its path. Its output replaces the file `log_path`.
base::Result<SubprocessResult> run_subprocess(std::vector<std::string> arguments,
                                              const std::string& log_path,
                                              std::chrono::seconds timeout,
                                              const std::function<bool()>& is_cancelled = {});

/// The path of this program's file.
base::Result<std::string> own_program();

/// Finds the "disk", "clock" or "dns" shim: next to this program in a build tree, or else in the
/// installation. Returns its entry for a broker's LD_PRELOAD, or kNotFound.
base::Result<std::string> find_shim(const std::string& kind);

}  // namespace cli::local
