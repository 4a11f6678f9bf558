#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "common/io/disk.h"

namespace io {

/// The file system of this machine. Directories are locked by flock on a file `.lock` in them,
/// which `list` leaves out. Files are created with mode 0644, directories with 0755.
std::unique_ptr<Disk> posix_disk();

/// Why syncfs would succeed although something could not be written, by the kernel's release (of
/// uname) and the type of the file system (of statfs). Empty: it tells.
std::string why_syncfs_is_silent(const std::string& release, int64_t file_system);

}  // namespace io
