#pragma once
#include <string>

#include "common/base/status.h"

namespace base {

/// Reads a whole file. Fails with kNotFound, which names the path and the reason.
Result<std::string> read_file(const std::string& path);

}  // namespace base
