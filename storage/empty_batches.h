#pragma once
#include "storage/log.h"

namespace storage {

/// Leaves the batches without records out of a read, and updates its size; `next` stays. The rest
/// of a slice whose headers can't be read is kept as it is. Reads all batch headers, so it blocks.
void drop_empty_batches(LogRead&);

}  // namespace storage
