#pragma once
#include <string>

namespace cli {

/// Sends the broker's log to standard error, leaving standard output for the command's result.
void log_to_stderr(const std::string& level);

}  // namespace cli
