#pragma once
#include <algorithm>
#include <compare>
#include <cstdint>
#include <numeric>

#include "common/base/ids.h"
#include "replication/partitions.h"

namespace replication::streams {

/// Between two brokers, in one direction, for each shard of the one that has more.
inline constexpr uint32_t kMaxStreamsPerShard = 4;

/// The stream that carries a follower's partition.
struct Route {
    base::BrokerId leader;
    uint32_t leader_shard = 0;
    uint32_t follower_shard = 0;

    auto operator<=>(const Route&) const = default;
};

/// A stream connects the partition's two shards, unless there are too many such pairs. Then each
/// shard of the leader has one stream, whose shard on the follower relays its messages.
inline Route route_of(const base::TopicPartition& id, uint32_t follower_shards,
                      base::BrokerId leader, uint32_t leader_shards) {
    const auto leader_shard = static_cast<uint32_t>(Partitions::shard_of(id, leader_shards));
    const uint32_t pairs = std::lcm(follower_shards, leader_shards);
    if (pairs > kMaxStreamsPerShard * std::max(follower_shards, leader_shards))
        return {leader, leader_shard, leader_shard % follower_shards};
    return {leader, leader_shard, static_cast<uint32_t>(Partitions::shard_of(id, follower_shards))};
}

}  // namespace replication::streams
