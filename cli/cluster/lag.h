#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "cli/cluster/offsets.h"

// The lag of a consumer group, computed so that an incomplete sum never looks exact. Pure.
namespace cli {

struct PartitionLag {
    std::optional<base::Offset> committed{};
    std::optional<OffsetRange> range{};  // empty: see `error`
    std::string error{};

    std::optional<int64_t> lag() const;
};

struct GroupLag {
    std::map<TopicPartition, PartitionLag> partitions;
    int64_t sum = 0;  // a lower bound unless `uncounted` is 0
    /// Partitions that may add to the sum: their end is unknown, they have records but no committed
    /// offset, or the committed offset is beyond their end.
    int64_t uncounted = 0;
    bool end_unknown = false;  // for a partition with a committed offset

    /// "12", "at least 12", "unknown", or "-" for a group without partitions.
    std::string text() const;
};

/// Covers the partitions in `commits`, and all other partitions of `topics` in `listing`.
GroupLag group_lag(const TopicOffsets& commits, const std::set<std::string>& topics,
                   const OffsetListing& listing);

}  // namespace cli
