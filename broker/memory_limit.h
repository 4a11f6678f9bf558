#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "common/config/dynamic_configs.h"
#include "common/kafka/messages/degradation.h"

namespace broker {

/// The values that a node with this memory limit uses for the options that size its memory. Only
/// those are returned that `configured` lacks, and whose defaults are too large for the limit.
config::Configs defaults_for_memory_limit(uint64_t limit_bytes, const config::Configs& configured);

/// Returns the options that are set to over four times what the limit would give them.
std::vector<std::string> options_beyond_memory_limit(uint64_t limit_bytes,
                                                     const config::Configs& configured);

/// The size of the storage::ProducerBudget under this memory limit.
uint64_t producer_bytes_for_memory_limit(uint64_t limit_bytes);

/// Reports a node whose heap nears its limit, which is 0 if it has none. Groups and transactional
/// ids are in no share, so only this bounds them.
std::optional<kafka::Degradation> memory_shortage(uint64_t used_bytes, uint64_t limit_bytes);

/// Reports a node that has forgotten a producer which may still retry. `newest_forgotten` is that
/// of the storage::ProducerBudget.
std::optional<kafka::Degradation> producer_memory_shortage(base::TimestampMs newest_forgotten,
                                                           base::TimestampMs now);

}  // namespace broker
