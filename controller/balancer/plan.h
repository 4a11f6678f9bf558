#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/kafka/messages/balance.h"
#include "common/metadata/image.h"

namespace balancer {

/// One replica, or the preferred leadership, goes from one broker to another.
struct Move {
    base::TopicPartition partition;
    base::BrokerId from, to;
    metadata::MoveReason reason = metadata::MoveReason::none;
    bool leadership = false;
    int64_t bytes = 0;                     // to copy
    std::vector<base::BrokerId> replicas;  // afterwards
};

/// One of the balancer's own moves that is to be cancelled.
struct Cancellation {
    base::TopicPartition partition;
    std::string cause;
    base::BrokerId failed_target = metadata::kNoBroker;  // on which the new log went offline
};

/// The outcome of one run of the planner. No plan is stored: each replaces the one before.
struct Plan {
    metadata::ImagePtr image;  // from which it was made

    // To do now:
    std::vector<Cancellation> cancellations;
    std::vector<Move> starting;
    std::vector<base::BrokerId> departed;  // empty leaving brokers that have stopped

    kafka::BalanceStatus status;
};

}  // namespace balancer
