#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/kafka/errors.h"
#include "services/share/partition/events.h"

namespace share {

/// The figures of one shard.
struct LeaderStats {
    std::map<std::string, DeliveryCounts> counts;  // by group; see GroupCounts
    std::vector<std::pair<Key, int64_t>> lags;
    size_t sessions = 0;
    /// Numbers of blocked partitions, by group and error.
    std::map<std::pair<std::string, kafka::ErrorCode>, int64_t> blocked = {};
};

}  // namespace share
