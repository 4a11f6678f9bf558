#pragma once
#include <cstdint>
#include <vector>

#include "cli/lab/checker/history.h"

namespace lab::sim {

inline constexpr uint32_t queue_members = 3;  // processes 1 to 3; 0 produces, 4 is the last reader
inline constexpr int32_t queue_delivery_limit = 3;

/// The history of a correct share group on one partition. Locks expire, the leader changes, and
/// responses are late or lost.
std::vector<Event> fake_queue(uint64_t seed);

}  // namespace lab::sim
