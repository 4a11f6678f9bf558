#pragma once
#include <cstdint>

#include "common/config/dynamic_configs.h"

namespace broker {

/// The values that a node with this memory limit uses for the options that size its memory. Only
/// those are returned that `configured` lacks, and whose defaults are too large for the limit.
config::Configs defaults_for_memory_limit(uint64_t limit_bytes, const config::Configs& configured);

}  // namespace broker
