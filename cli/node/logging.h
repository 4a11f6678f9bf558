#pragma once
#include <string>

namespace cli {

/// Sends the broker's log to standard error, so that standard output has the command's result
/// alone.
void log_to_stderr(const std::string& level);

}  // namespace cli
