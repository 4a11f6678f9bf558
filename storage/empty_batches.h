#pragma once
#include "storage/log.h"

namespace storage {

/// Removes the batches without records from a read and updates its size; `next` is unchanged. If a
/// header is unreadable, the rest of its slice is kept. Reads all batch headers, so it blocks.
void drop_empty_batches(LogRead&);

}  // namespace storage
