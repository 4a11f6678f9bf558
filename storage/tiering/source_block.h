#pragma once
#include <memory>
#include <string>

#include "storage/tiering/block.h"
#include "storage/tiering/manifest.h"

namespace tiering {

/// The block that a chunk of a backup stands for: its batches up to `end`, without gaps, and the
/// aborted transactions. An empty `chunk` gives a block without records.
base::Result<std::shared_ptr<const Block>> source_block(std::string key, base::View chunk,
                                                        const Source&, base::Offset end);

}  // namespace tiering
