#pragma once
#include <cstdint>

#include "common/base/time.h"
#include "controller/decisions/decision.h"

namespace balancer {

/// Repairs may fill a disk up to this share.
inline constexpr double max_repair_usage = 0.95;

/// Moves that only even out the load stay this far below balancer.max.disk.usage.percent, so that
/// the disk does not need relief soon after.
inline constexpr double spare_room_margin = 0.10;

/// The balancer.* options in force.
struct Settings {
    explicit Settings(const controller::State&);

    bool enabled;
    base::InstantMs settle_ms;
    base::InstantMs failure_timeout_ms;  // negative: never
    int32_t max_moves;
    double max_disk_usage;  // 0 to 1

    /// How long nothing must have moved before sizes and traffic count as representative.
    base::InstantMs load_window_ms() const;
    /// How long a partition with a new leader is not moved only to even out the load.
    base::InstantMs leader_rest_ms() const;
};

}  // namespace balancer
