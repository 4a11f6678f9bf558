#pragma once
#include <cstdint>
#include <vector>

namespace replication {

/// How replicas move between the log directories of one broker.
struct MoveOptions {
    std::vector<bool> cordoned = {};   // by log directory; those beyond its size are not
    int64_t bytes_per_s = 0;           // 0: unlimited
    int64_t balancer_bytes_per_s = 0;  // the same for moves that no operator has requested
    bool balance = false;              // balancer.enable
    int max_usage_percent = 80;

    bool operator==(const MoveOptions&) const = default;
};

}  // namespace replication
