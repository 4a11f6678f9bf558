#pragma once
#include <cstddef>
#include <functional>

#include "common/base/status.h"

namespace backup {

/// Runs `work` for 0 to `count` - 1 on up to `threads` threads, the caller's among them. After an
/// error no more is begun, and the first error is returned.
base::Status for_each_parallel(size_t count, size_t threads,
                               const std::function<base::Status(size_t)>& work);

}  // namespace backup
