#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/config/dynamic_configs.h"
#include "common/kafka/messages/degradation.h"

namespace broker {

/// The values that a node with this memory limit uses for the options that size its memory. Only
/// those are returned that `configured` lacks, and whose defaults are too large for the limit.
config::Configs defaults_for_memory_limit(uint64_t limit_bytes, const config::Configs& configured);

/// Returns the options that are set to over four times what the limit would give them.
std::vector<std::string> options_beyond_memory_limit(uint64_t limit_bytes,
                                                     const config::Configs& configured);

/// Reports a node whose heap nears its limit, which is 0 if it has none. Replicas, groups and
/// producer ids are in no share, so nothing else bounds them.
std::optional<kafka::Degradation> memory_shortage(uint64_t used_bytes, uint64_t limit_bytes);

}  // namespace broker
