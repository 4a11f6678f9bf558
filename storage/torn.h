#pragma once
#include <cstdint>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/disk.h"

namespace storage {

/// The smallest unit that a disk writes atomically.
inline constexpr uint64_t sector_bytes = 512;

/// Whether a crash or a power loss can explain the bad batch at `position` of a segment, which
/// should have begun at `offset`. They leave a file that ends early, or sectors that are zero from
/// an earlier end of the file on (compare etcd's isTornEntry). Anything else is corruption.
base::Result<bool> is_torn(const io::File& segment, uint64_t position, base::Offset offset);

}  // namespace storage
