#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace config {

/// How many replicas must be in sync for acks=all, by min.insync.replicas as it is configured: no
/// more than the partition has.
constexpr int64_t min_isr_in_force(int64_t configured, size_t replicas) {
    return std::clamp<int64_t>(configured, 1, std::max<int64_t>(1, static_cast<int64_t>(replicas)));
}

}  // namespace config
