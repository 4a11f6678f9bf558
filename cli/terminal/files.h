#pragma once
#include <sys/types.h>

#include <string>

#include "common/base/status.h"

namespace cli {

/// For passwords and keys: only the owner may read them.
inline constexpr mode_t secret_mode = 0600;
/// Replaces a file so that a reader sees the old or the new content. The mode is narrowed by umask.
base::Status write_file(const std::string& path, const std::string& text, mode_t mode = 0666);

}  // namespace cli
