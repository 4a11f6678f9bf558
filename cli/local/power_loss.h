#pragma once
#include <cstdint>
#include <string>

#include "common/base/status.h"

namespace cli::local {

/// The folder in a data directory where disk_shim.cc keeps removed files.
inline constexpr const char* kept_folder = ".kept";

/// How much of a broker's files a power loss destroyed.
struct PowerLoss {
    uint64_t bytes = 0;
    uint64_t entries = 0;  // directory entries
};

/// Simulates a power loss for the files under a directory whose process was killed, using the notes
/// of disk_shim.cc. A file keeps its synced bytes and a random part of the rest, torn at block
/// boundaries. Directory entries that were created, renamed or removed since their directory's last
/// sync survive up to a random point. The result is then marked as durable. kNotFound: the notes or
/// the directory are missing.
base::Result<PowerLoss> lose_power(const std::string& notes_path, const std::string& directory,
                                   uint64_t seed);

/// Marks all current files as durable.
base::Status note_all_safe(const std::string& notes_path, const std::string& directory);

}  // namespace cli::local
