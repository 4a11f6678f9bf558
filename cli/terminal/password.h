#pragma once
#include <string>

#include "common/base/status.h"

namespace cli {

/// Reads a password from the first line of `file`, or else from standard input. A terminal is
/// prompted twice, without echo. Returns kInvalidArgument if the password is empty.
base::Result<std::string> read_password(const std::string& file, const std::string& prompt);

}  // namespace cli
