#pragma once
#include <cstddef>
#include <cstdint>

#include "controller/decisions/decision.h"

namespace controller {

struct Rebalanced {
    Records records;
    bool more = false;  // than one decision may change: decide again at once
};

/// Partitions that one decision gives back at most.
constexpr size_t kMostRebalancedAtOnce = 1000;

/// Gives leadership back to first replicas, as Kafka does where auto.leader.rebalance.enable is on:
/// of each broker in service for which more than `percentage` of 100 partitions that list it first
/// are led by others, those partitions where it is in sync. None that are being moved, and nothing
/// to brokers that are drained.
Rebalanced rebalance(const State&, int64_t percentage, size_t most = kMostRebalancedAtOnce);

/// For decisions that say who is drained: adds to their records that those who are lead only what
/// nobody else in sync can lead, and that those who aren't any more have back what lists them
/// first, and lose their approval to stop.
void follow_drains(const State&, Records&);

}  // namespace controller
