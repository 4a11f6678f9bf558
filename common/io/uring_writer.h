#pragma once
#include <memory>
#include <string>

#include "common/io/async_writer.h"

namespace io {

/// An AsyncWriter that uses io_uring and O_DIRECT. The file must be synced, and at least two blocks
/// long. Fails if the kernel, a seccomp profile or the file system does not allow them.
base::Result<std::unique_ptr<AsyncWriter>> open_uring_writer(const std::string& path);

/// Whether an io_uring writer has the file open. A write in flight keeps it open even after its
/// process was killed.
bool has_uring_writer(int descriptor);

/// Whether a write failed in the disk, which may report that only once, rather than in io_uring,
/// for example at a limit on threads. Only the latter is repeated.
bool is_disk_error(int error);

}  // namespace io
